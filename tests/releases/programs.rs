//! Programs that were written against the releases compile and run unchanged.

#[path = "../fixtures/07a06158/mod.rs"]
mod release_07a06158;
#[path = "../fixtures/bdc3949/mod.rs"]
mod release_bdc3949;

use super::ONE_NODE;
use crate::common::{Cluster, http, until};

#[tokio::test]
async fn the_client_of_bdc3949() {
    let cluster = Cluster::start(1, ONE_NODE);
    release_bdc3949::client::run(cluster.grpc(1)).await;
}

#[test]
fn the_engines_of_bdc3949() {
    release_bdc3949::engine::run(tempfile::tempdir().unwrap().path());
}

#[tokio::test]
async fn the_client_of_07a06158() {
    let cluster = Cluster::start(1, ONE_NODE);
    release_07a06158::client::run(cluster.grpc(1)).await;
}

#[test]
fn the_engines_of_07a06158() {
    release_07a06158::engine::run(tempfile::tempdir().unwrap().path());
}

#[test]
fn the_tools_of_bdc3949() {
    release_bdc3949::tools::run();
}

#[test]
fn the_embedded_node_of_bdc3949() {
    let cluster = Cluster::prepare(1, ONE_NODE);
    let (file, (stop, stopped)) = (cluster.config_path(1), tokio::sync::oneshot::channel());
    let node = std::thread::spawn(move || {
        release_bdc3949::tools::serve(&file, async { stopped.await.unwrap() })
    });
    until("the node takes a write", || {
        http::try_request(cluster.http(1), "PUT", "/v1/kv/k", &[], b"v")
            .is_ok_and(|it| it.status == 200)
    });
    stop.send(()).unwrap();
    node.join().unwrap();
}
