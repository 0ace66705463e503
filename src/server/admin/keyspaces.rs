//! Creates a keyspace, and words the failures of orders, for frames and gRPC.

use crate::node::handle::NodeHandle;
use quorate_api::keyspace::Keyspace;
use quorate_api::{Failure, shortened};
use tonic::Status;

pub fn invalid(why: impl ToString) -> Status {
    Status::invalid_argument(shortened(why.to_string()))
}

pub fn status_of(failure: Failure) -> Status {
    match failure {
        Failure::Invalid(why) => invalid(why),
        other => Status::unavailable(other.to_string()),
    }
}

pub async fn create(node: &NodeHandle, given: quorate_wire::Keyspace) -> Result<(), Status> {
    node.create_keyspace(Keyspace::try_from(given).map_err(invalid)?).await.map_err(status_of)
}
