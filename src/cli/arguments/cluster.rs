//! The options that say where a cluster is, and the connection to it.

use super::CONNECTION;
use quorate_client::{Client, ClientError, Locality, Options, Tracing};
use std::fmt::Display;
use std::net::{SocketAddr, ToSocketAddrs};

type Work<'a> = std::pin::Pin<Box<dyn Future<Output = ()> + 'a>>;

/// The first node of `quorate dev`.
pub const LOCAL: &str = "127.0.0.1:7101";

/// Where the cluster is.
#[derive(Clone, Debug, clap::Args)]
pub struct ClusterArgs {
    /// gRPC addresses of seed nodes; the other members are discovered from them
    #[arg(
        long,
        value_name = "ADDR[,ADDR]",
        env = "QUORATE_CLUSTER",
        hide_env_values = true,
        value_delimiter = ','
    )]
    #[arg(default_value = LOCAL, value_parser = host_and_port)]
    #[arg(help_heading = CONNECTION)]
    pub cluster: Vec<String>,
    /// Connect only to `--cluster`, e.g. a load balancer [default: if no member is reachable]
    #[arg(long, env = "QUORATE_SINGLE_ADDRESS")]
    #[arg(value_parser = clap::builder::FalseyValueParser::new())]
    #[arg(help_heading = CONNECTION)]
    pub single_address: bool,
    /// Send requests only to nodes in this data centre
    #[arg(long, value_name = "NAME", env = "QUORATE_LOCAL_DC", hide_env_values = true)]
    #[arg(help_heading = CONNECTION)]
    pub local_dc: Option<String>,
    /// Use another data centre while most local replicas of a key are unreachable
    #[arg(long, requires = "local_dc")]
    #[arg(help_heading = CONNECTION)]
    pub failover: bool,
    /// Timeout in milliseconds
    #[arg(long, value_name = "MS", value_parser = clap::value_parser!(u32).range(1..))]
    #[arg(help_heading = CONNECTION)]
    pub timeout_ms: Option<u32>,
    /// Print one JSON document instead of text
    #[arg(long)]
    pub json: bool,
    #[command(flatten)]
    pub credentials: super::credentials::CredentialArgs,
}

fn host_and_port(text: &str) -> Result<String, String> {
    let expected = "expected HOST:PORT, such as 127.0.0.1:7101";
    if let Some((scheme, _)) = text.split_once("://") {
        return Err(format!("{expected}, without `{scheme}://`"));
    }
    let port = text.rsplit_once(':').and_then(|(_, port)| port.trim().parse::<u16>().ok());
    port.map(|_| text.trim().to_string()).ok_or_else(|| expected.to_string())
}

impl ClusterArgs {
    /// Looks the names up. A node that is down may have none.
    pub fn seeds(&self) -> impl Iterator<Item = SocketAddr> {
        self.cluster.iter().flat_map(|it| it.to_socket_addrs().into_iter().flatten())
    }

    /// Connects and runs `ask`, on the current thread.
    pub fn with_client<T>(&self, ask: impl AsyncFnOnce(&Client) -> T) -> anyhow::Result<T> {
        self.with_options(Options::default(), ask)
    }

    /// The same for orders, which also a node takes that has no room for another client.
    pub fn as_operator<T>(&self, ask: impl AsyncFnOnce(&Client) -> T) -> anyhow::Result<T> {
        self.with_options(Options { needs_room: false, ..Options::default() }, ask)
    }

    pub fn with_options<T>(
        &self,
        options: Options,
        ask: impl AsyncFnOnce(&Client) -> T,
    ) -> anyhow::Result<T> {
        self.with_tracing(options, Tracing::Off, ask)
    }

    pub fn with_tracing<T>(
        &self,
        options: Options,
        tracing: Tracing,
        ask: impl AsyncFnOnce(&Client) -> T,
    ) -> anyhow::Result<T> {
        let mut answer = None;
        let slot = &mut answer;
        let work = |client: Client| -> Work<'_> {
            Box::pin(async move { *slot = Some(ask(&client).await) })
        };
        self.run(options, tracing, Box::new(work))?;
        Ok(answer.expect("the work has ended"))
    }

    /// Not generic, so that it is compiled once for all commands.
    fn run<'a>(
        &self,
        mut options: Options,
        tracing: Tracing,
        work: Box<dyn FnOnce(Client) -> Work<'a> + 'a>,
    ) -> anyhow::Result<()> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        if let Some(timeout_ms) = self.timeout_ms {
            options.connect_timeout_ms = options.connect_timeout_ms.min(timeout_ms);
        }
        let (seeds, names) = (Vec::from_iter(self.seeds()), self.cluster.join(", "));
        anyhow::ensure!(!seeds.is_empty(), "`--cluster`: found no address for {names}");
        let connector = self.credentials.connector()?.single_address(self.single_address);
        let answer = runtime.block_on(async {
            let client = Client::connect_with(&seeds, options, connector.tracing(tracing)).await;
            let client = client.map_err(|error| match error {
                ClientError::NoSeed { .. } if seeds.len() < self.cluster.len() => {
                    anyhow::anyhow!("{error}; found no address for the rest of {names}")
                }
                ClientError::NoSeed { .. } => anyhow::anyhow!("{error}; `--cluster` names others"),
                _ => error.into(),
            })?;
            let client = match &self.local_dc {
                Some(name) => client.located(Locality::new(name).with_failover(self.failover))?,
                None => client,
            };
            work(client).await;
            Ok(())
        });
        // The look-up of a name cannot be cancelled.
        runtime.shutdown_background();
        answer
    }

    /// Waits for something that takes long, but not for longer than `--timeout-ms`.
    pub async fn within<T>(&self, end: impl Future<Output = T>) -> Result<T, String> {
        let Some(ms) = self.timeout_ms else { return Ok(end.await) };
        let ended = tokio::time::timeout(std::time::Duration::from_millis(ms.into()), end).await;
        ended
            .map_err(|_| format!("timed out after {ms} ms; the operation continues in the cluster"))
    }

    /// The same for something that can fail.
    pub async fn try_within<T, E: Display>(
        &self,
        end: impl Future<Output = Result<T, E>>,
    ) -> Result<T, String> {
        self.within(end).await?.map_err(|error| error.to_string())
    }
}
