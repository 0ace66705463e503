//! Fake nodes that reply, do not reply, reject requests, or disconnect.

use bytes::Bytes;
use parking_lot::Mutex;
use quorate_api::{Failure, Operation, Reply, Request};
use quorate_strategies::conflict::{Answer, Payload, Shown, Version};
use quorate_wire::frame::{Batch, Frame, Frames, Kind, single};
use quorate_wire::{Ask, MemberStatus, StatusReply, Told};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpStream};

#[derive(Clone, Copy, PartialEq)]
pub enum Behaviour {
    /// A get answers the key as its value; a write is done.
    Answers,
    NoReply,
    Overloaded,
    /// From its peers.
    CutOff,
    /// Ends the session as soon as a request comes.
    Disconnects,
}

struct State {
    behaviour: Behaviour,
    seen: Vec<Bytes>,
}

#[derive(Clone)]
pub struct Fake {
    pub address: SocketAddr,
    status: StatusReply,
    state: Arc<Mutex<State>>,
}

/// Starts `count` nodes that know each other, with ids from 1.
pub async fn start(count: u64) -> Vec<Fake> {
    start_with(count, |_| {}).await
}

pub async fn start_with(count: u64, change: impl Fn(&mut StatusReply)) -> Vec<Fake> {
    let mut listeners = Vec::new();
    for _ in 0..count {
        listeners.push(TcpListener::bind("127.0.0.1:0").await.unwrap());
    }
    let addresses: Vec<_> = listeners.iter().map(|l| l.local_addr().unwrap()).collect();
    let mut nodes = Vec::new();
    for (listener, id) in listeners.into_iter().zip(1..) {
        let node = Fake {
            address: addresses[id as usize - 1],
            status: status(id, &addresses),
            state: Arc::new(Mutex::new(State { behaviour: Behaviour::Answers, seen: Vec::new() })),
        };
        let node = node.with_status(&change);
        listen(node.clone(), listener);
        nodes.push(node);
    }
    nodes
}

fn listen(node: Fake, listener: TcpListener) {
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(node.clone().serve(stream));
        }
    });
}

/// A further port of a node.
pub async fn serve(node: Fake) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    listen(node, listener);
    address
}

fn status(id: u64, addresses: &[SocketAddr]) -> StatusReply {
    let members = addresses.iter().zip(1..).map(|(address, id)| MemberStatus {
        id,
        grpc: address.to_string(),
        weight: 1,
        ..MemberStatus::default()
    });
    StatusReply {
        id,
        epoch: 1,
        members: members.collect(),
        partitioning: "\"vnodes\"".to_string(),
        replicas: addresses.len().min(3) as u32,
        ..StatusReply::default()
    }
}

impl Fake {
    pub fn set(&self, behaviour: Behaviour) {
        self.state.lock().behaviour = behaviour;
    }

    pub fn seen(&self) -> usize {
        self.state.lock().seen.len()
    }

    /// The same node with a changed status, wherever it is served from now on.
    pub fn with_status(mut self, change: impl FnOnce(&mut StatusReply)) -> Self {
        change(&mut self.status);
        self
    }

    /// Until the client goes, or the node disconnects.
    async fn serve(self, mut stream: TcpStream) -> io::Result<()> {
        let mut frames = Frames::default();
        loop {
            let frame = crate::socket::receive(&mut stream, &mut frames).await?;
            let hello = quorate_api::cluster::Hello::new(None);
            let answer = match frame.kind {
                Kind::Ping => {
                    single(Kind::Pong, &((self.status.id, self.status.fingerprint), hello))
                }
                Kind::Ask => match frame.open::<Ask>()?.0 {
                    Ask::Status => single(Kind::Told, &(Told::Status(self.status.clone()), hello)),
                    _ => single(Kind::Told, &(Told::Refused("a fake".to_string()), hello)),
                },
                _ => self.replies(frame)?,
            };
            stream.write_all(&answer).await?;
        }
    }

    fn replies(&self, frame: Frame) -> io::Result<Vec<u8>> {
        let (_, mut requests) = frame.open::<u64>()?;
        let mut replies = Batch::new(Kind::Replies);
        while requests.next_item()? {
            let (tag, request) = requests.tagged()?;
            if let Some(reply) = self.reply(request?)? {
                replies.push(&(tag, reply));
            }
        }
        Ok(replies.seal(&()).to_vec())
    }

    /// None: no reply. An error: no session any more.
    fn reply(&self, request: Request) -> io::Result<Option<Reply>> {
        let mut state = self.state.lock();
        state.seen.push(request.key.clone());
        Ok(Some(match (state.behaviour, request.operation) {
            (Behaviour::NoReply, _) => return Ok(None),
            (Behaviour::Disconnects, _) => return Err(io::ErrorKind::ConnectionReset.into()),
            (Behaviour::Overloaded, _) => {
                Reply::Failed(Failure::Overloaded { what: "the fake".to_string() })
            }
            (Behaviour::CutOff, _) => {
                Reply::Failed(Failure::TooFewReplicas { needed: 2, alive: 1 })
            }
            (Behaviour::Answers, Operation::Get) => Reply::Read(echo(request.key)),
            (Behaviour::Answers, _) => {
                Reply::Written { context: Bytes::from_static(b"c"), stand_ins: 0 }
            }
        }))
    }
}

fn echo(value: Bytes) -> Answer {
    let payload = Payload { value, content_type: Bytes::new(), flags: 0, expires_at_ms: None };
    let shown = Shown { payload, version: Version(Bytes::from_static(b"v")) };
    Answer { values: vec![shown], context: Bytes::from_static(b"c") }
}
