//! The frame in which an operator asks a node, or gives it an order: an [`Ask`], and a hello.

use crate::frame::{Frame, Kind, single};
use crate::{Ask, Codec, Input, Malformed};
use bytes::Bytes;
use quorate_api::cluster::Hello;
use quorate_api::order::Order;

/// The first frame of an operator's connection.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    pub ask: Ask,
    pub hello: Hello,
}

impl Question {
    pub fn encode(self) -> Vec<u8> {
        single(Kind::Ask, &(self.ask, self.hello))
    }

    /// # Errors
    /// If the frame is malformed, or has an order of a later release.
    pub fn decode(frame: Frame) -> Result<Question, Malformed> {
        let (ask, mut hello) = frame.open::<(Ask, Hello)>()?.0;
        let order = hello.order.take().filter(|_| ask == Ask::Status);
        Ok(Question { ask: order.map_or(ask, Ask::Order), hello })
    }
}

/// As JSON.
impl Codec for Order {
    fn put(&self, out: &mut Vec<u8>) {
        Bytes::from(serde_json::to_vec(self).unwrap_or_default()).put(out);
    }
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let order = serde_json::from_slice(&Bytes::take(input)?);
        order.map_err(|error| Malformed::new("command", error.to_string()))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    const HEADER_BYTES: usize = 16;

    fn order() -> Box<Order> {
        Order::NameDataCenter { name: "east".into() }.into()
    }

    fn command() -> Question {
        Question { ask: Ask::Order(order()), hello: Hello::new(None) }
    }

    fn body(question: Question) -> Bytes {
        Bytes::from(question.encode()).slice(HEADER_BYTES..)
    }

    fn decode(body: Bytes) -> Result<Question, Malformed> {
        Question::decode(Frame { kind: Kind::Ask, body })
    }

    #[test]
    fn an_order_is_read_from_its_own_frame_and_from_a_hello() {
        assert!(body(command()).starts_with(b"\xc8"));
        assert!(body(command())[5..].starts_with(br#"{"name_data_center":{"name":"east"}}"#));
        let hello = Hello { order: Some(order()), ..Hello::new(None) };
        for question in [command(), Question { ask: Ask::Status, hello }] {
            assert_eq!(decode(body(question)).unwrap(), command());
        }
    }

    #[test]
    fn an_order_that_is_cut_short_or_unknown_is_refused() {
        assert!((0..40).all(|bytes| decode(body(command()).slice(..bytes)).is_err()));
        let mut later = body(command()).to_vec();
        later[7] = b'g';
        assert!(decode(later.into()).unwrap_err().to_string().contains("game_data_center"));
    }
}
