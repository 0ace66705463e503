//! The gRPC service `Counters`.

use super::{ClientService, encode};
use quorate_wire::counters_server::Counters;
use quorate_wire::reply::Outcome;
use quorate_wire::{Increment, IncrementReply, IncrementRequest, Malformed};
use tonic::{Request, Response, Status};

#[tonic::async_trait]
impl Counters for ClientService {
    async fn increment(
        &self,
        request: Request<IncrementRequest>,
    ) -> Result<Response<IncrementReply>, Status> {
        let (mut traced, _call) = self.unary(request, decode).await?;
        let mut reply = IncrementReply::default();
        (traced.reply, reply.value) = traced.reply.split_sum();
        match encode(0, traced).outcome {
            Some(Outcome::Written(written)) => reply.written = Some(written),
            Some(Outcome::Failure(failure)) => reply.failure = Some(failure),
            _ => return Err(Status::internal("the node's reply does not fit the request")),
        }
        Ok(Response::new(reply))
    }
}

fn decode(request: IncrementRequest) -> Result<quorate_api::Request, Malformed> {
    let IncrementRequest { key, by, level, context, timeout_ms, sloppy } = request;
    let operation = Some(quorate_wire::request::Operation::Increment(Increment { by }));
    let plain =
        quorate_wire::Request { tag: 0, key, operation, level, context, timeout_ms, sloppy };
    let decoded = quorate_wire::decode_request(plain)?;
    Ok(quorate_api::Request { operation: quorate_api::Operation::Sum(by), ..decoded })
}
