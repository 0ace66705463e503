//! Signed calls of DynamoDB's JSON protocol.
//!
//! The client contacts only its endpoint. It neither retries nor follows redirects.

use crate::tasks::Lost;
use crate::transport::{Transport, connector};
use aws_credential_types::Credentials;
use aws_sigv4::http_request::{SignableBody, SignableRequest, SigningSettings, sign};
use aws_sigv4::sign::v4::SigningParams;
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper_rustls::HttpsConnectorBuilder;
use hyper_util::client::legacy;
use hyper_util::rt::TokioExecutor;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::time::SystemTime;
use tonic::codegen::http::{Request, StatusCode, Uri};

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The service refused the request, and changed nothing.
    #[error("{code}: {message}")]
    Rejected { code: String, message: String },
    /// A server error, or a response that is not DynamoDB's.
    #[error("unexpected response with status {0}")]
    Unknown(StatusCode),
    #[error("{1}")]
    Lost(Lost, String),
}

impl Error {
    pub fn is(&self, wanted: &str) -> bool {
        matches!(self, Error::Rejected { code, .. } if code == wanted)
    }

    fn lost(lost: Lost, mut error: &dyn std::error::Error) -> Error {
        while let Some(cause) = error.source() {
            error = cause;
        }
        Error::Lost(lost, error.to_string())
    }
}

/// What requests are signed with.
#[derive(Serialize, Deserialize)]
pub struct Signer {
    pub region: String,
    pub id: String,
    pub secret: String,
    pub token: Option<String>,
}

pub struct Client {
    transport: Transport,
    endpoint: Uri,
    region: String,
    credentials: Credentials,
}

impl Client {
    pub fn new(
        endpoint: Uri,
        Signer { region, id, secret, token }: Signer,
    ) -> Result<Client, String> {
        let credentials = Credentials::new(id, secret, token, None, "environment");
        let (builder, mut tcp) = (legacy::Client::builder(TokioExecutor::new()), connector());
        let transport = if endpoint.scheme_str() == Some("https") {
            tcp.enforce_http(false);
            let tls = HttpsConnectorBuilder::new()
                .with_provider_and_native_roots(quorate_security::provider());
            let tls = tls.map_err(|error| format!("cannot load root certificates: {error}"))?;
            Transport::Tls(builder.build(tls.https_only().enable_http1().wrap_connector(tcp)))
        } else {
            Transport::Plain(builder.build(tcp))
        };
        Ok(Client { transport, endpoint, region, credentials })
    }

    pub async fn call(&self, action: &str, body: &Value) -> Result<Value, Error> {
        let request =
            self.signed(action, body.to_string()).map_err(|it| Error::lost(Lost::Unsent, &*it))?;
        let response = match &self.transport {
            Transport::Plain(client) => client.request(request),
            Transport::Tls(client) => client.request(request),
        };
        let response = response.await.map_err(|error| {
            Error::lost(if error.is_connect() { Lost::Unsent } else { Lost::Broken }, &error)
        })?;
        let (head, body) = response.into_parts();
        let body = body.collect().await.map_err(|error| Error::lost(Lost::Broken, &error))?;
        parse(head.status, &body.to_bytes())
    }

    fn signed(
        &self,
        action: &str,
        body: String,
    ) -> Result<Request<Full<Bytes>>, Box<dyn std::error::Error>> {
        let target = format!("DynamoDB_20120810.{action}");
        let headers = [
            ("host", self.endpoint.authority().map_or("", |it| it.as_str())),
            ("content-type", "application/x-amz-json-1.0"),
            ("x-amz-target", target.as_str()),
        ];
        let identity = self.credentials.clone().into();
        let parameters = SigningParams::builder()
            .identity(&identity)
            .region(&self.region)
            .name("dynamodb")
            .time(SystemTime::now())
            .settings(SigningSettings::default())
            .build()?;
        let (url, payload) = (self.endpoint.to_string(), SignableBody::Bytes(body.as_bytes()));
        let signable = SignableRequest::new("POST", url, headers.into_iter(), payload)?;
        let (signature, _) = sign(signable, &parameters.into())?.into_parts();
        let mut request = Request::post(&self.endpoint);
        for (name, value) in headers.into_iter().chain(signature.headers()) {
            request = request.header(name, value);
        }
        Ok(request.body(Full::from(body))?)
    }
}

/// Error responses carry their code in `__type`, as `namespace#Code`.
pub fn parse(status: StatusCode, body: &[u8]) -> Result<Value, Error> {
    let body: Value = serde_json::from_slice(body).unwrap_or_default();
    if status == StatusCode::OK && body.is_object() {
        return Ok(body);
    }
    let code = body["__type"].as_str().and_then(|it| it.rsplit('#').next());
    let code = code.filter(|_| status.is_client_error()).ok_or(Error::Unknown(status))?;
    let message = body["message"].as_str().or(body["Message"].as_str()).unwrap_or_default();
    Err(Error::Rejected { code: code.to_string(), message: message.to_string() })
}
