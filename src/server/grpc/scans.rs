//! The gRPC service `Scans`.

use super::deadline::Deadline;
use super::{ClientService, call, name_replicas};
use quorate_wire::scans_server::Scans;
use quorate_wire::{ScanReply, ScanRequest, decode_scan, encode_page};
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl Scans for ClientService {
    async fn scan(&self, request: Request<ScanRequest>) -> Result<Response<ScanReply>, Status> {
        let node = &self.port.node;
        if !node.shared.admits().await {
            return Err(Status::unavailable(node.shared.why_closed()));
        }
        let call = call(&request)?;
        let deadline = request.extensions().get::<Deadline>().copied();
        let mut request = decode_scan(request.into_inner())
            .map_err(|malformed| Status::invalid_argument(malformed.to_string()))?;
        if let Some(deadline) = deadline {
            deadline.limit(&mut request, &node.config.cluster.timing);
        }
        let traced = node.call(request, &call).await?;
        let (silence, mut page) = (traced.silence(), encode_page(node.page(traced.reply, &call)));
        if let Some(failure) = &mut page.failure {
            name_replicas(failure, silence);
        }
        Ok(Response::new(page))
    }
}
