//! Makes a call over each API, and classifies the answer.

use super::Node;
use crate::net::ask::receive;
use http_body_util::BodyExt;
use quorate_api::factor::Factor;
use quorate_api::order::Order;
use quorate_api::{Header, Operation, Reply, Request};
use quorate_security::{Connector, Credentials, Stream};
use quorate_strategies::NodeId;
use quorate_wire::frame::{Batch, Frame, Frames, Kind, single};
use quorate_wire::{Ask, ClientBatch, ReplyBatch, Told, decode_reply, encode_request};
use std::time::Duration;
use tokio::io::AsyncReadExt;
use tonic::Code;
use tonic::transport::Channel;
use tower::ServiceExt;

const LIMIT: Duration = Duration::from_secs(60);

/// None: plaintext.
pub type Who = Option<Credentials>;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Outcome {
    /// It has passed access control, whatever became of it then.
    Served,
    Unauthenticated,
    Forbidden,
    NoRule,
    Disconnected,
}

pub enum Call {
    /// Method, path and an optional JSON body.
    Http(String),
    /// A method and its encoded request.
    Rpc(&'static str, Vec<u8>),
    RpcSession(Operation),
    Ping,
    Requests(Operation),
    Ask(Ask),
    /// The order to go on without n9.
    Recover,
    /// From n2.
    Messages,
}

impl From<std::io::Error> for Outcome {
    fn from(_: std::io::Error) -> Outcome {
        Outcome::Disconnected
    }
}

impl From<tonic::Status> for Outcome {
    fn from(status: tonic::Status) -> Outcome {
        match status.code() {
            _ if std::error::Error::source(&status).is_some() => Outcome::Disconnected,
            Code::Unauthenticated => Outcome::Unauthenticated,
            Code::PermissionDenied => Outcome::Forbidden,
            Code::Unimplemented => Outcome::NoRule,
            _ => Outcome::Served,
        }
    }
}

fn of_text(text: &str) -> Outcome {
    match () {
        () if text.contains("not authenticated: ") => Outcome::Unauthenticated,
        () if text.contains("permission denied: ") => Outcome::Forbidden,
        () => Outcome::Served,
    }
}

fn of_reply(reply: Reply) -> Outcome {
    if let Reply::Failed(why) = reply { of_text(&why.to_string()) } else { Outcome::Served }
}

pub fn request(operation: &Operation) -> Request {
    let (key, operation) = ("app-key".into(), operation.clone());
    // A condition without a version is malformed.
    let context = matches!(operation, Operation::Guarded(_)).then(Default::default);
    Request { key, operation, level: None, context, timeout_ms: None, sloppy: None }
}

fn connector(who: &Who) -> Connector {
    who.as_ref().map(|it| Connector::new(it).unwrap()).unwrap_or_default()
}

fn authorization(who: &Who) -> Option<String> {
    // Even a valid token must not work in plaintext.
    let Some(who) = who else { return Some("Bearer admin".into()) };
    who.token.as_ref().map(|token| format!("Bearer {}", token.expose()))
}

pub struct Link(Stream, Frames);

impl Link {
    async fn exchange(&mut self, frame: &[u8]) -> Result<Frame, Outcome> {
        self.0.send(frame).await?;
        match receive(&mut self.0, &mut self.1, None).await? {
            end if end.kind == Kind::End => Err(of_text(&end.open::<String>().unwrap().0)),
            answer => Ok(answer),
        }
    }

    pub async fn request(&mut self, operation: &Operation) -> Result<Outcome, Outcome> {
        let mut batch = Batch::new(Kind::Requests);
        batch.push(&(1_u64, request(operation)));
        let ((), mut items) = self.exchange(batch.seal(&0_u64)).await?.open().unwrap();
        assert!(items.next_item().unwrap());
        Ok(of_reply(items.rest::<(u64, Reply)>().unwrap().1))
    }
}

/// Sends bytes that are already encoded.
struct Encoded(Vec<u8>);

impl prost::Message for Encoded {
    fn encode_raw(&self, to: &mut impl bytes::BufMut) {
        to.put_slice(&self.0);
    }
    fn merge_field(
        &mut self,
        tag: u32,
        kind: prost::encoding::WireType,
        from: &mut impl bytes::Buf,
        context: prost::encoding::DecodeContext,
    ) -> Result<(), prost::DecodeError> {
        prost::encoding::skip_field(kind, tag, from, context)
    }
    fn encoded_len(&self) -> usize {
        self.0.len()
    }
    fn clear(&mut self) {
        self.0.clear();
    }
}

impl Node {
    pub async fn call(&self, who: &Who, call: &Call) -> Outcome {
        let outcome = tokio::time::timeout(LIMIT, self.try_call(who, call)).await.unwrap();
        outcome.unwrap_or_else(|early| early)
    }

    async fn ask(&self, who: &Who, ask: &Ask, order: Option<Order>) -> Result<Outcome, Outcome> {
        let mut hello = connector(who).hello();
        hello.order = order.map(Box::new);
        let frame = single(Kind::Ask, &(ask.clone(), hello));
        let told: Told = self.link(who).await?.exchange(&frame).await?.open().unwrap().0;
        Ok(if let Told::Refused(why) = told { of_text(&why) } else { Outcome::Served })
    }

    async fn try_call(&self, who: &Who, call: &Call) -> Result<Outcome, Outcome> {
        match call {
            Call::Http(line) => self.http2(who, line).await,
            Call::Rpc(path, body) => {
                self.rpc::<()>(who, path, Encoded(body.clone())).await.map(|_| Outcome::Served)
            }
            Call::RpcSession(operation) => {
                let requests = vec![encode_request(1, request(operation))];
                let batch = ClientBatch { requests, sent_us: 0 };
                let answer =
                    self.rpc::<ReplyBatch>(who, "/quorate.v1.Store/Session", batch).await?;
                Ok(of_reply(decode_reply(answer.unwrap().replies.remove(0)).unwrap()))
            }
            Call::Ping => self.session(who).await.map(|_| Outcome::Served),
            Call::Requests(operation) => self.session(who).await?.request(operation).await,
            Call::Ask(ask) => self.ask(who, ask, None).await,
            Call::Recover => {
                let order = Order::Recover { lost: [NodeId(9)].into(), factor: Factor::Total(1) };
                self.ask(who, &Ask::Status, Some(order)).await
            }
            Call::Messages => {
                // A link that passes access control is then told that this node is not n9.
                let (from, to) = (NodeId(2), NodeId(9));
                let (epoch, clock, incarnation, sent_us, wall_us, sequence, heard, votes) =
                    Default::default();
                let header = Header {
                    from,
                    to,
                    epoch,
                    clock,
                    incarnation,
                    sent_us,
                    wall_us,
                    sequence,
                    heard,
                    votes,
                };
                let frame = single(Kind::Messages, &(header, 0_u64));
                Ok(self.link(who).await?.exchange(&frame).await.unwrap_err())
            }
        }
    }

    /// The replies to inline commands on a new connection.
    pub async fn redis_replies(&self, who: &Who, lines: &str) -> Result<String, Outcome> {
        let (address, mut replies) =
            (self.config.listen.redis.as_ref().unwrap().to_string(), String::new());
        let mut stream = connector(who).connect(address, None, LIMIT).await?;
        stream.send(format!("{lines}\nQUIT\n").as_bytes()).await?;
        stream.read_to_string(&mut replies).await?;
        Ok(replies.strip_suffix("+OK\r\n").ok_or(Outcome::Disconnected)?.to_string())
    }

    /// The outcome of each command. They share a connection, since handshakes are slow.
    pub async fn redis(&self, who: &Who, lines: &[&str]) -> Result<Vec<Outcome>, Outcome> {
        const MARK: &str = "-ERR wrong number of arguments for 'echo' command\r\n";
        let login = authorization(who).unwrap_or_default().replace("Bearer", "AUTH");
        let script = format!("{login}\nECHO\n{}", lines.join("\nECHO\n"));
        let replies = self.redis_replies(who, &script).await?;
        let outcomes = replies.split(MARK).skip(1).map(|it| match it.split(' ').next() {
            Some("-NOAUTH") => Outcome::Unauthenticated,
            Some("-NOPERM") => Outcome::Forbidden,
            _ => Outcome::Served,
        });
        Ok(outcomes.collect())
    }

    async fn channel(&self, who: &Who, address: String) -> Result<Channel, Outcome> {
        let mut all = self.channels.lock().await;
        if let Some(known) = all.iter().find(|it| it.0 == *who && it.1 == address) {
            return Ok(known.2.clone());
        }
        let new = crate::net::ask::channel(&connector(who), &address, LIMIT).await;
        let new = new.or(Err(Outcome::Disconnected))?;
        all.push((who.clone(), address, new.clone()));
        Ok(new)
    }

    async fn http2(&self, who: &Who, line: &str) -> Result<Outcome, Outcome> {
        let mut parts = line.splitn(3, ' ');
        let [method, path, body] = [(); 3].map(|()| parts.next().unwrap_or_default());
        let request = axum::http::Request::builder().method(method).uri(path);
        let mut request = request.header("content-type", "application/json");
        if let Some(value) = authorization(who) {
            request = request.header("authorization", value);
        }
        let request = request.body(tonic::body::Body::new(body.to_string())).unwrap();
        let channel = self.channel(who, self.config.members[0].http.to_string()).await?;
        let (head, body) =
            channel.oneshot(request).await.or(Err(Outcome::Disconnected))?.into_parts();
        let body = body.collect().await.map(|it| it.to_bytes()).unwrap_or_default();
        Ok(match head.status.as_u16() {
            401 if head.headers.contains_key("www-authenticate") => Outcome::Unauthenticated,
            403 => Outcome::Forbidden,
            // An item of a batch.
            200 if String::from_utf8_lossy(&body).contains("\"status\":403") => Outcome::Forbidden,
            405 => Outcome::NoRule,
            _ => Outcome::Served,
        })
    }

    /// The whole response, over a new HTTP/1 connection.
    pub async fn http(&self, who: &Who, line: &str) -> Result<String, Outcome> {
        let token = authorization(who).map(|it| format!("authorization: {it}\r\n"));
        let token = token.unwrap_or_default();
        let request = format!("{line} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n{token}\r\n");
        let (address, mut answer) = (self.config.members[0].http.to_string(), Vec::new());
        let mut stream = connector(who).connect(address, None, LIMIT).await?;
        stream.send(request.as_bytes()).await?;
        let _ = stream.read_to_end(&mut answer).await;
        let answer = String::from_utf8_lossy(&answer).into_owned();
        if answer.is_empty() { Err(Outcome::Disconnected) } else { Ok(answer) }
    }

    /// The first response. On the wire, every kind of RPC looks like a server stream.
    async fn rpc<R: prost::Message + Default + 'static>(
        &self,
        who: &Who,
        path: &str,
        message: impl prost::Message + 'static,
    ) -> Result<Option<R>, Outcome> {
        let channel = self.channel(who, self.config.members[0].grpc.to_string()).await?;
        let mut client = tonic::client::Grpc::new(channel);
        client.ready().await.or(Err(Outcome::Disconnected))?;
        let mut request = tonic::Request::new(message);
        if let Some(value) = authorization(who) {
            request.metadata_mut().insert("authorization", value.parse().unwrap());
        }
        let codec = tonic_prost::ProstCodec::default();
        let response = client.server_streaming(request, path.parse().unwrap(), codec).await?;
        Ok(response.into_inner().message().await?)
    }

    async fn link(&self, who: &Who) -> Result<Link, Outcome> {
        let address = self.config.members[0].grpc.to_string();
        Ok(Link(connector(who).connect(address, None, LIMIT).await?, Frames::default()))
    }

    pub async fn session(&self, who: &Who) -> Result<Link, Outcome> {
        let mut link = self.link(who).await?;
        link.exchange(&single(Kind::Ping, &connector(who).hello())).await?;
        Ok(link)
    }

    /// Whether the node ends a connection that begins with this kind of frame.
    pub async fn refuses(&self, who: &Who, kind: Kind) -> bool {
        self.link(who).await.unwrap().exchange(&single(kind, &0_u64)).await.is_err()
    }
}
