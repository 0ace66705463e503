//! A DynamoDB table, on AWS or on a compatible server.

mod client;

pub use self::client::Signer;
pub use tonic::codegen::http::Uri;

use self::client::{Client, Error};
use crate::tasks::{Ask, Lost, Tasks, failed, found, unsupported, written};
use crate::{Connecting, Endpoints};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use quorate_api::{Failure, Operation, Reply, Request};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;

const THROTTLED: [&str; 3] =
    ["ProvisionedThroughputExceededException", "ThrottlingException", "RequestLimitExceeded"];
const TABLE_LIMIT: Duration = Duration::from_secs(60);
const POLL: Duration = Duration::from_millis(250);

pub struct Options {
    pub endpoint: Uri,
    /// Its `host:port`.
    pub server: String,
    pub table: String,
    pub create_table: bool,
    pub has_strong_reads: bool,
}

pub fn connect(settings: Options, signer: Signer, servers: Endpoints) -> Connecting<'static> {
    Box::pin(async move {
        let table = Table { client: Client::new(settings.endpoint.clone(), signer)?, settings };
        let ready = tokio::time::timeout(TABLE_LIMIT, table.prepare()).await;
        let ready = ready.unwrap_or_else(|_| Err("it did not become active".to_string()));
        let Options { table: name, server, .. } = &table.settings;
        ready.map_err(|it| format!("table `{name}` at {server}: {it}"))?;
        Ok(Tasks::store(vec![Arc::new(table)], 1, servers.timeouts_ms))
    })
}

struct Table {
    client: Client,
    settings: Options,
}

impl Table {
    async fn call(&self, action: &str, mut body: Value) -> Result<Value, Error> {
        body["TableName"] = json!(self.settings.table);
        self.client.call(action, &body).await
    }

    /// Waits until the table takes requests, and verifies its key.
    async fn prepare(&self) -> Result<(), String> {
        let schema = json!([{"AttributeName": "key", "KeyType": "HASH"}]);
        let attribute = json!({"AttributeName": "key", "AttributeType": "B"});
        loop {
            match self.call("DescribeTable", json!({})).await {
                Ok(found) if found["Table"]["TableStatus"] == "CREATING" => {}
                Ok(found) => {
                    let attributes = found["Table"]["AttributeDefinitions"].as_array();
                    let fits = found["Table"]["KeySchema"] == schema
                        && attributes.is_some_and(|it| it.contains(&attribute));
                    let problem = "it has another key; allowed: the binary partition key `key`";
                    return if fits { Ok(()) } else { Err(problem.to_string()) };
                }
                Err(error) if !error.is("ResourceNotFoundException") => {
                    return Err(error.to_string());
                }
                Err(_) if !self.settings.create_table => {
                    return Err("it does not exist; set `create_table: true`".to_string());
                }
                Err(_) => {
                    let table = json!({
                        "KeySchema": schema,
                        "AttributeDefinitions": [attribute],
                        "BillingMode": "PAY_PER_REQUEST",
                    });
                    // DescribeTable is eventually consistent, and may miss a new table.
                    let error = self.call("CreateTable", table).await.err();
                    if let Some(error) = error.filter(|it| !it.is("ResourceInUseException")) {
                        return Err(error.to_string());
                    }
                }
            }
            tokio::time::sleep(POLL).await;
        }
    }

    async fn send(&self, request: Request, strong: bool) -> Result<Reply, Lost> {
        let binary = |bytes: &[u8]| json!({"B": STANDARD.encode(bytes)});
        let key = binary(&request.key);
        let (action, body) = match &request.operation {
            Operation::Get => ("GetItem", json!({"Key": {"key": key}, "ConsistentRead": strong})),
            Operation::Put { value, .. } => {
                ("PutItem", json!({"Item": {"key": key, "value": binary(value)}}))
            }
            Operation::Delete => ("DeleteItem", json!({"Key": {"key": key}})),
            _ => return Ok(unsupported()),
        };
        reply(self.call(action, body).await, request.operation != Operation::Get)
    }
}

fn reply(response: Result<Value, Error>, writes: bool) -> Result<Reply, Lost> {
    Ok(match response {
        Ok(_) if writes => written(),
        Ok(body) if body["Item"].is_null() => found(None),
        Ok(body) => match body["Item"]["value"]["B"].as_str().map(|it| STANDARD.decode(it)) {
            Some(Ok(value)) => found(Some(value.into())),
            _ => failed("the item has no binary attribute `value`", false),
        },
        Err(Error::Rejected { code, .. }) if THROTTLED.contains(&code.as_str()) => {
            Reply::Failed(Failure::Overloaded { what: code })
        }
        Err(error @ Error::Rejected { .. }) => failed(error, false),
        Err(error @ Error::Unknown(_)) => failed(error, writes),
        Err(Error::Lost(lost, _)) => return Err(lost),
    })
}

impl Ask for Arc<Table> {
    /// There is no other server to prefer.
    async fn is_back(&self) -> bool {
        true
    }

    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        self.send(request, self.settings.has_strong_reads).await
    }

    /// A stale final read would look like a lost write.
    async fn ask_copy(&self, request: Request, _: u8) -> Result<Reply, Lost> {
        self.send(request, true).await
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::tasks::tests::failure_of;
    use quorate_api::Outcome::{NotDone, Unknown};

    #[test]
    fn throttling_is_not_done_and_a_server_error_is_unknown() {
        let write = |status: u16, body: &str| {
            reply(client::parse(status.try_into().unwrap(), body.as_bytes()), true).unwrap()
        };
        let error = |code: &str| json!({"__type": format!("namespace#{code}")}).to_string();
        for code in THROTTLED {
            let throttled = write(400, &error(code));
            assert_eq!(throttled, Reply::Failed(Failure::Overloaded { what: code.into() }));
            assert_eq!(failure_of(throttled), Some(NotDone));
        }
        assert_eq!(failure_of(write(400, &error("ValidationException"))), Some(NotDone));
        assert_eq!(failure_of(write(500, &error("InternalServerError"))), Some(Unknown));
        assert_eq!([200, 408].map(|it| failure_of(write(it, "<html>"))), [Some(Unknown); 2]);
        assert_eq!(write(200, "{}"), written());
    }
}
