//! The client that the load uses. It runs on a thread of its own and retries nothing.

use crate::generator::Tokens;
use quorate_experiment::common::error::Error;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::secrets::Secrets;
use quorate_experiment::settings::target::{Member, Servers, Store};
use quorate_experiment::stores::resolve;
use std::net::SocketAddr;
use std::sync::Arc;
use std::thread::JoinHandle;
use tokio::sync::oneshot;

/// A client whose tasks run on a thread of their own until it is dropped.
pub struct Connection {
    store: Arc<dyn Store>,
    pub tokens: Tokens,
    stop: Option<oneshot::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Connection {
    /// One that can ask each owner of a key. None: the usual one can.
    pub fn to_owners_among(
        started: Vec<Member>,
        planned: &Planned,
    ) -> Result<Option<Connection>, Error> {
        // The usual one may not know the new owners yet.
        let has_moved = planned.faults.iter().any(|it| it.moves_data());
        let is_needed = has_moved || !planned.target.build().reaches_owners();
        let addresses = started.iter().map(|member| member.grpc).collect();
        is_needed.then(|| Connection::connect(started, addresses, planned, None, true)).transpose()
    }

    pub fn connect(
        started: Vec<Member>,
        addresses: Vec<SocketAddr>,
        planned: &Planned,
        secrets: Option<&Secrets>,
        to_owners: bool,
    ) -> Result<Connection, Error> {
        let target = planned.target.build();
        let addresses = match started.is_empty() {
            true => resolve(target.running()).map_err(Error::Client)?,
            false => addresses,
        };
        let servers = Servers {
            addresses,
            started,
            cluster: &planned.cluster,
            load: &planned.load,
            to_owners,
        };
        let failed = |error: std::io::Error| Error::Client(error.to_string());
        let runtime =
            tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(failed)?;
        let connecting = match secrets {
            Some(secrets) => target.connect_with(&servers, secrets),
            None => target.connect(&servers),
        };
        let store = runtime
            .block_on(connecting)
            .map_err(|error| Error::Client(format!("{}: {error}", planned.target.name())))?;
        let (stop, stopped) = oneshot::channel::<()>();
        let run = move || {
            // The sender is never used; it is dropped with the connection.
            let _ = runtime.block_on(stopped);
        };
        let thread =
            std::thread::Builder::new().name("client".into()).spawn(run).map_err(failed)?;
        let tokens = Tokens::new(planned.load.context);
        Ok(Connection { store, tokens, stop: Some(stop), thread: Some(thread) })
    }

    pub fn store(&self) -> &Arc<dyn Store> {
        &self.store
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.stop.take();
        if let Some(thread) = self.thread.take() {
            // A panic of the client's thread was already printed by the panic hook.
            let _ = thread.join();
        }
    }
}
