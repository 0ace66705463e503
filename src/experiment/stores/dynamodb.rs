//! A DynamoDB table, on AWS or on a compatible server.

use crate::settings::secrets::{Secrets, pack, unpack, variable};
use crate::settings::spec::{ClusterSpec, Experiment, RouteSpec};
use crate::settings::target;
use crate::settings::target::{Connecting, Owners, Servers, Target, is_for_all};
use quorate_drivers::dynamodb::{self, Options, Signer, Uri};
use quorate_report::record::Promise;
use quorate_schema::{OutOfRange, of};
use quorate_strategies::{Entry, Invalid, read};
use quorate_workloads::Workload;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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

/// The largest item, with the names and values of all its attributes.
const ITEM_BYTES: usize = 400 * 1024;
/// The records among whose keys the longest is sought.
const KEY_SAMPLE: usize = 10_000;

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
        Ok(pack(&signer(region.or(self.endpoint.host().and_then(region_of)))?))
    }

    fn connect<'a>(&'a self, servers: &'a Servers<'a>) -> Connecting<'a> {
        Box::pin(async move { self.connect_with(servers, &self.secrets()?).await })
    }

    fn connect_with<'a>(&'a self, servers: &'a Servers<'a>, with: &'a Secrets) -> Connecting<'a> {
        Box::pin(async move {
            let options = Options {
                endpoint: self.endpoint.clone(),
                server: self.server.clone(),
                table: self.settings.table.clone(),
                create_table: self.settings.create_table,
                has_strong_reads: self.settings.reads == Reads::Strong,
            };
            dynamodb::connect(options, unpack(with)?, servers.endpoints()).await
        })
    }
}

/// Credentials come from the environment alone.
fn signer(region: Option<&str>) -> Result<Signer, String> {
    let required = |name: &str| {
        variable(name).ok_or(format!("set {name}; credentials come only from the environment"))
    };
    let (id, secret) = (required("AWS_ACCESS_KEY_ID")?, required("AWS_SECRET_ACCESS_KEY")?);
    let usual = variable("AWS_REGION").or(variable("AWS_DEFAULT_REGION"));
    let region = region.or(usual.as_deref()).unwrap_or("us-east-1").to_string();
    Ok(Signer { region, id, secret, token: variable("AWS_SESSION_TOKEN") })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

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
}
