//! Protobuf for gRPC, with a limit on the parts of a message. A part of two bytes can take a
//! hundred times as much once it is decoded, so they are counted first.

use bytes::Buf;
use prost::Message;
use prost::encoding::{DecodeContext, WireType, decode_key, skip_field};
use std::marker::PhantomData;
use tonic::Status;
use tonic::codec::{Codec, DecodeBuf, Decoder};
use tonic_prost::ProstEncoder;

/// The most requests in one batch, of gRPC or in a frame. A node does nothing else while it takes
/// them.
pub const BATCH_REQUESTS: u64 = 65_536;

/// Encodes `T` and decodes `U`.
pub struct Bounded<T, U>(PhantomData<(T, U)>);

impl<T, U> Default for Bounded<T, U> {
    fn default() -> Self {
        Bounded(PhantomData)
    }
}

impl<T: Message + 'static, U: Message + Default + 'static> Codec for Bounded<T, U> {
    type Encode = T;
    type Decode = U;
    type Encoder = ProstEncoder<T>;
    type Decoder = Self;

    fn encoder(&mut self) -> ProstEncoder<T> {
        ProstEncoder::default()
    }

    fn decoder(&mut self) -> Self {
        Self::default()
    }
}

impl<T, U: Message + Default> Decoder for Bounded<T, U> {
    type Item = U;
    type Error = Status;

    fn decode(&mut self, received: &mut DecodeBuf<'_>) -> Result<Option<U>, Status> {
        let message = received.copy_to_bytes(received.remaining());
        let malformed = |error: prost::DecodeError| Status::internal(error.to_string());
        let (mut rest, mut parts) = (&message[..], 0);
        while !rest.is_empty() {
            let (field, kind) = decode_key(&mut rest).map_err(malformed)?;
            skip_field(kind, field, &mut rest, DecodeContext::default()).map_err(malformed)?;
            parts += u64::from(kind == WireType::LengthDelimited);
            if parts > BATCH_REQUESTS {
                let why = format!("too many requests in a batch; allowed: {BATCH_REQUESTS}");
                return Err(Status::invalid_argument(why));
            }
        }
        U::decode(message).map(Some).map_err(malformed)
    }
}
