//! The gRPC services `Scans` and `BoundedScans`.

use super::deadline::Deadline;
use super::{ClientService, call, name_replicas};
use quorate_wire::bounded_scans_server::BoundedScans;
use quorate_wire::scans_server::Scans;
use quorate_wire::{BoundedScanRequest, Malformed, ScanReply, ScanRequest};
use quorate_wire::{decode_bounded_scan, decode_scan, encode_page};
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl Scans for ClientService {
    async fn scan(&self, request: Request<ScanRequest>) -> Result<Response<ScanReply>, Status> {
        self.page(request, decode_scan).await
    }
}

#[tonic::async_trait]
impl BoundedScans for ClientService {
    async fn scan(
        &self,
        request: Request<BoundedScanRequest>,
    ) -> Result<Response<ScanReply>, Status> {
        self.page(request, decode_bounded_scan).await
    }
}

impl ClientService {
    async fn page<T>(
        &self,
        request: Request<T>,
        decode: fn(T) -> Result<quorate_api::Request, Malformed>,
    ) -> Result<Response<ScanReply>, Status> {
        let node = &self.port.node;
        if !node.shared.admits().await {
            return Err(Status::unavailable(node.shared.why_closed()));
        }
        let call = call(&request)?;
        let deadline = request.extensions().get::<Deadline>().copied();
        let mut request = decode(request.into_inner())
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
