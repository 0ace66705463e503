//! What standard tools expect: OpenAPI, the Prometheus format, gRPC health and reflection.

use crate::common::Cluster;
use std::path::Path;
use syn::visit::Visit;
use tonic::transport::{Channel, Endpoint};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;
use tonic_reflection::pb::v1 as reflection;

const ONE_NODE: &str = "replication: {n: 1}";

/// The paths in all calls of `Router::route`. A router cannot list its routes.
#[derive(Default)]
struct Routes(Vec<String>);

impl Routes {
    fn read(&mut self, path: &Path) {
        if path.is_dir() {
            path.read_dir().unwrap().for_each(|entry| self.read(&entry.unwrap().path()));
        } else if path.extension().is_some_and(|it| it == "rs") {
            self.visit_file(&syn::parse_file(&std::fs::read_to_string(path).unwrap()).unwrap());
        }
    }
}

impl Visit<'_> for Routes {
    fn visit_expr_method_call(&mut self, call: &syn::ExprMethodCall) {
        if call.method == "route" {
            let syn::Expr::Lit(syn::ExprLit { lit: syn::Lit::Str(path), .. }) = &call.args[0]
            else {
                panic!("the path of a route must be a literal");
            };
            self.0.push(path.value());
        }
        syn::visit::visit_expr_method_call(self, call);
    }
}

#[test]
fn the_openapi_document_has_every_route_and_method() {
    let cluster = Cluster::start(1, ONE_NODE);
    let document = cluster.request(1, "GET", "/openapi.json", &[], b"").json();
    let mut routes = Routes::default();
    routes.read(Path::new("src/server/ports/http"));
    assert!(routes.0.iter().any(|route| route == "/metrics"));
    for path in document["paths"].as_object().unwrap().keys() {
        let route = path.trim_start_matches("/v1");
        assert!(routes.0.iter().any(|it| it == route), "{path} is documented, but not served");
    }
    // That one only reports an empty key.
    for route in routes.0.into_iter().filter(|route| route != "/kv/") {
        let mut paths = [format!("/v1{route}"), route.clone()].into_iter();
        let path = paths.find(|path| document["paths"][path].is_object());
        let path = path.unwrap_or_else(|| panic!("openapi.yaml lacks {route}"));
        let refusal = cluster.request(1, "TRACE", &path.replace("{key}", "k"), &[], b"");
        let served = refusal.header("allow").unwrap_or_else(|| panic!("{path}: {refusal:?}"));
        for method in ["GET", "PUT", "POST", "DELETE", "PATCH", "OPTIONS"] {
            let is_documented = document["paths"][&path][method.to_lowercase()].is_object();
            assert_eq!(is_documented, served.contains(method), "{method} {path}");
        }
    }
}

/// Generators of clients resolve no other references.
#[test]
fn each_reference_of_the_openapi_document_names_a_whole_component() {
    let document = Cluster::start(1, ONE_NODE).request(1, "GET", "/openapi.json", &[], b"").json();
    let text = document.to_string();
    let targets = Vec::from_iter(text.split(r##""$ref":"#"##).skip(1));
    assert!(!targets.is_empty());
    for target in targets.iter().map(|it| it.split('"').next().unwrap()) {
        assert!(
            matches!(Vec::from_iter(target.split('/'))[..], ["", "components", _, _]),
            "{target}"
        );
        assert!(document.pointer(target).is_some(), "{target}");
    }
}

#[test]
fn metrics_come_in_the_format_that_the_scraper_accepts() {
    let cluster = Cluster::start(1, ONE_NODE);
    for (accept, name) in [
        ("*/*", "quorate_hints"),
        ("application/openmetrics-text;version=1.0.0,text/plain;q=0.5", "quorate_hints"),
        ("text/plain", "quorate_hints_total"),
    ] {
        let text = cluster.request(1, "GET", "/metrics", &[("accept", accept)], b"").text();
        assert!(
            text.contains(&format!("# TYPE {name} counter\nquorate_hints_total 0\n")),
            "{text}"
        );
    }
}

async fn connect(cluster: &Cluster) -> Channel {
    Endpoint::from_shared(format!("http://{}", cluster.grpc(1))).unwrap().connect().await.unwrap()
}

#[tokio::test]
async fn grpc_health_follows_readiness() {
    let mut cluster = Cluster::prepare(2, "replication: {n: 2}");
    cluster.spawn(1);
    cluster.wait_for(1, "/health/live", 200);
    let mut health = HealthClient::new(connect(&cluster).await);
    let of = |service: &str| HealthCheckRequest { service: service.into() };
    let live = health.check(of("liveness")).await.unwrap().into_inner();
    assert_eq!(live.status(), ServingStatus::Serving);
    assert_eq!(health.check(of("other")).await.unwrap_err().code(), tonic::Code::NotFound);
    let mut changes = health.watch(of("")).await.unwrap().into_inner();
    let mut next = async || changes.message().await.unwrap().map(|it| it.status());
    assert_eq!(next().await, Some(ServingStatus::NotServing));
    let mut serving = async || health.check(of("serving")).await.unwrap().into_inner().status();
    assert_eq!(serving().await, ServingStatus::NotServing);
    cluster.spawn(2);
    assert_eq!(next().await, Some(ServingStatus::Serving));
    assert_eq!(serving().await, ServingStatus::Serving);
    cluster.signal(1, rustix::process::Signal::TERM);
    assert_eq!([next().await, next().await], [Some(ServingStatus::NotServing), None]);
}

#[tokio::test]
async fn grpc_reflection_describes_the_store() {
    use reflection::server_reflection_request::MessageRequest::FileContainingSymbol;
    use reflection::server_reflection_response::MessageResponse::FileDescriptorResponse;
    let cluster = Cluster::start(1, ONE_NODE);
    let mut client =
        reflection::server_reflection_client::ServerReflectionClient::new(connect(&cluster).await);
    let message_request = Some(FileContainingSymbol("quorate.v1.Store.Call".into()));
    let request = reflection::ServerReflectionRequest { host: String::new(), message_request };
    let answers = client.server_reflection_info(tokio_stream::once(request)).await.unwrap();
    let answer = answers.into_inner().message().await.unwrap().unwrap().message_response;
    assert!(matches!(answer, Some(FileDescriptorResponse(_))), "{answer:?}");
}
