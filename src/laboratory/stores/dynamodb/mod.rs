//! A DynamoDB table, on AWS or on a compatible server.

mod client;

use self::client::{Client, Error, Signer};
use super::tasks::{Ask, Lost, Tasks, failed, found, unsupported, written};
use crate::settings::secrets::{Secrets, pack, unpack};
use crate::settings::spec::{ClusterSpec, Experiment, RouteSpec};
use crate::settings::target;
use crate::settings::target::{Connecting, Owners, Servers, Target, is_for_all};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use quorate_api::{Failure, Operation, Reply, Request};
use quorate_report::record::Promise;
use quorate_schema::{OutOfRange, of};
use quorate_strategies::{Entry, Invalid, read};
use quorate_workloads::Workload;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;
use tonic::codegen::http::Uri;

pub(super) const ENTRY: Entry<dyn Target> = Entry {
    name: "dynamodb",
    about: "a DynamoDB table at an explicit endpoint, with credentials from the environment",
    paper: "Amazon DynamoDB API, version 2012-08-10",
    schema: of::<Settings>,
    build: |settings| {
        let settings: Settings = read(settings)?;
        let allowed = "http://HOST[:PORT] or https://HOST[:PORT], such as http://localhost:8000";
        let (endpoint, server) = endpoint(&settings.endpoint).ok_or_else(|| {
            Invalid::setting("endpoint", format!("`{}`", settings.endpoint), allowed)
        })?;
        Ok(Box::new(DynamoDb { settings, endpoint, server }))
    },
};

const THROTTLED: [&str; 3] =
    ["ProvisionedThroughputExceededException", "ThrottlingException", "RequestLimitExceeded"];
/// The largest item, with the names and values of all its attributes.
const ITEM_BYTES: usize = 400 * 1024;
/// The records among whose keys the longest is sought.
const KEY_SAMPLE: usize = 10_000;
const TABLE_LIMIT: Duration = Duration::from_secs(60);
const POLL: Duration = Duration::from_millis(250);

#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// URL of the service. Required.
    endpoint: String,
    /// Region that requests are signed for. Default: that of an AWS endpoint, `AWS_REGION`,
    /// `AWS_DEFAULT_REGION` or `us-east-1`.
    region: String,
    /// Table name. Its only key attribute must be the binary partition key `key`.
    table: String,
    /// Create the table with on-demand billing if it is missing. It is never deleted.
    create_table: bool,
    /// Read consistency.
    reads: Reads,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Reads {
    /// Returns all acknowledged writes.
    Strong,
    /// May be stale.
    Eventual,
}

impl Default for Settings {
    fn default() -> Self {
        let [endpoint, region, table] = ["", "", "quorate"].map(str::to_string);
        Settings { endpoint, region, table, create_table: false, reads: Reads::Strong }
    }
}

/// The URL and its `host:port`. None unless it consists of a scheme, a host and perhaps a port.
fn endpoint(text: &str) -> Option<(Uri, String)> {
    let uri: Uri = text.parse().ok()?;
    let default_port = match uri.scheme_str()? {
        "http" => 80,
        "https" => 443,
        _ => return None,
    };
    let (host, authority) = (uri.host().filter(|it| !it.is_empty())?, uri.authority()?.as_str());
    let server = format!("{host}:{}", uri.port_u16().unwrap_or(default_port));
    let is_bare =
        (authority == host || authority == server) && uri.path() == "/" && uri.query().is_none();
    is_bare.then_some((uri, server))
}

/// The region in the name of a regional, FIPS, dual-stack, account or VPC endpoint of AWS.
fn region_of(host: &str) -> Option<&str> {
    let domains = [".vpce.amazonaws.com", ".amazonaws.com", ".amazonaws.com.cn", ".api.aws"];
    Some(domains.iter().find_map(|it| host.strip_suffix(it))?.rsplit_once('.')?.1)
}

struct DynamoDb {
    settings: Settings,
    endpoint: Uri,
    server: String,
}

impl Target for DynamoDb {
    fn running(&self) -> &[String] {
        std::slice::from_ref(&self.server)
    }

    fn check(&self, _: &Experiment, workload: &Workload) -> Result<(), OutOfRange> {
        let mut names = workload.key_names();
        let keys = (0..workload.record_count).rev().take(KEY_SAMPLE);
        let key = keys.map(|number| names.name(number).len()).max().unwrap_or(0);
        let (size, most) =
            (workload.record_bytes(), ITEM_BYTES - "key".len() - key - "value".len());
        if size <= most {
            return Ok(());
        }
        let allowed =
            format!("at most {most}, because a DynamoDB item with its key has at most 400 KB");
        Err(OutOfRange::new("workload", format!("{size} bytes a record"), allowed))
    }

    fn copies(&self, _: u16) -> Option<(u8, u8, u8)> {
        Some((1, 1, 1))
    }

    fn level(&self) -> Option<&'static str> {
        Some(if self.settings.reads == Reads::Strong { "strong reads" } else { "eventual reads" })
    }

    fn owners(&self, _: &ClusterSpec) -> Owners {
        Box::new(|_| Vec::new())
    }

    fn follows(&self, field: &str) -> bool {
        is_for_all(field) && field != "load.connections"
    }

    fn asks(&self, _: RouteSpec) -> &'static str {
        "the endpoint"
    }

    /// DynamoDB keeps returning expired items until it deletes them.
    fn expires(&self) -> bool {
        false
    }

    fn promise(&self, _: &ClusterSpec) -> Promise {
        let read = match self.settings.reads {
            Reads::Strong => "all acknowledged writes",
            Reads::Eventual => "may be stale",
        };
        Promise { read: read.to_string(), ..target::unknown_promise() }
    }

    fn external_promise(&self, cluster: &ClusterSpec) -> Promise {
        self.promise(cluster)
    }

    fn secrets(&self) -> Result<Secrets, String> {
        let region = Some(&self.settings.region[..]).filter(|it| !it.is_empty());
        Ok(pack(&Signer::from_environment(region.or(self.endpoint.host().and_then(region_of)))?))
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        Box::pin(async move { self.connect_with(servers, &self.secrets()?).await })
    }

    fn connect_with<'a>(&'a self, servers: &'a Servers<'a>, with: &'a Secrets) -> Connecting<'a> {
        Box::pin(async move {
            let client = Client::new(self.endpoint.clone(), unpack(with)?)?;
            let table = Table { client, settings: self.settings.clone() };
            let ready = tokio::time::timeout(TABLE_LIMIT, table.prepare()).await;
            let ready = ready.unwrap_or_else(|_| Err("it did not become active".to_string()));
            ready.map_err(|it| {
                format!("table `{}` at {}: {it}", table.settings.table, self.server)
            })?;
            Ok(Tasks::store(vec![Arc::new(table)], 1, servers.timeouts_ms()))
        })
    }
}

struct Table {
    client: Client,
    settings: Settings,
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

    async fn send(&self, request: Request, reads: Reads) -> Result<Reply, Lost> {
        let binary = |bytes: &[u8]| json!({"B": STANDARD.encode(bytes)});
        let (key, strong) = (binary(&request.key), reads == Reads::Strong);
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
        self.send(request, self.settings.reads).await
    }

    /// A stale final read would look like a lost write.
    async fn ask_copy(&self, request: Request, _: u8) -> Result<Reply, Lost> {
        self.send(request, Reads::Strong).await
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::stores::tasks::tests::failure_of;
    use quorate_api::Outcome::{NotDone, Unknown};

    #[test]
    fn an_endpoint_is_a_scheme_a_host_and_a_port() {
        assert_eq!(endpoint("https://localhost").unwrap().1, "localhost:443");
        assert_eq!(endpoint("http://[::1]:8000/").unwrap().1, "[::1]:8000");
        for bad in ["", "a:1", "ftp://a", "http://a:99999", "http://u:p@a", "http://a/table"] {
            assert_eq!(endpoint(bad), None, "{bad}");
        }
    }

    #[test]
    fn an_endpoint_of_aws_names_its_region() {
        for host in [
            "dynamodb.eu-west-1.amazonaws.com",
            "dynamodb-fips.eu-west-1.api.aws",
            "123456789012.ddb.eu-west-1.amazonaws.com",
            "vpce-1a2b.dynamodb.eu-west-1.vpce.amazonaws.com",
        ] {
            assert_eq!(region_of(host), Some("eu-west-1"));
        }
        assert_eq!(["localhost", "dynamodb.test.example"].map(region_of), [None; 2]);
    }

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
