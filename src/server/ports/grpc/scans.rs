//! The gRPC services `Scans` and `BoundedScans`.

use super::{ClientService, name_replicas};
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
        let (traced, call) = self.unary(request, decode).await?;
        let (silence, mut page) = (traced.silence(), encode_page(node.page(traced.reply, &call)));
        if let Some(failure) = &mut page.failure {
            name_replicas(failure, silence);
        }
        Ok(Response::new(page))
    }
}
