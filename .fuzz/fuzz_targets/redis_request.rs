//! Any bytes, in pieces of any size, as what the Redis port receives.

#![no_main]

// Private to its crate, and independent of the rest of it.
#[allow(dead_code)]
#[path = "../../src/redis/resp/parser.rs"]
mod parser;

use libfuzzer_sys::fuzz_target;
use parser::{Limits, Parser, ProtocolError, Received};

/// The parser waits for the end of a header before it checks the size of the request.
const HEADER_BYTES: usize = 23;
const WIDE: Limits =
    Limits { arguments: 1 << 20, argument_bytes: 1 << 29, request_bytes: 1 << 30, discards: true };

/// The requests in a stream, and the error that ends it.
fn receive(stream: &[u8], piece: usize, limits: Limits) -> (Vec<Received>, Option<ProtocolError>) {
    let (mut parser, mut requests, mut start, mut end) = (Parser::default(), Vec::new(), 0, 0);
    loop {
        let mut rest = &stream[start..end];
        let parsed = parser.parse(&mut rest, limits);
        let length = end - start - rest.len();
        start += length;
        match parsed {
            Ok(Some(Ok(arguments))) => {
                assert!(length > 0 && length <= limits.request_bytes);
                assert!(arguments.len() <= limits.arguments);
                assert!(arguments.iter().all(|it| it.len() <= limits.argument_bytes));
                requests.push(Ok(arguments));
            }
            Ok(Some(Err(excess))) => {
                assert!(length > 0 && limits.discards && excess.found > excess.allowed);
                requests.push(Err(excess));
            }
            Ok(None) => {
                assert!(length == 0 || rest.len() < HEADER_BYTES, "discarded bytes are not kept");
                assert!(end - start < limits.request_bytes + HEADER_BYTES);
                if end == stream.len() {
                    return (requests, None);
                }
                end = stream.len().min(end + piece);
            }
            Err(error) => {
                assert!(!error.to_string().contains(['\r', '\n']), "an error reply is one line");
                return (requests, Some(error));
            }
        }
    }
}

fn encode(requests: &[Received]) -> Vec<u8> {
    let mut stream = Vec::new();
    for arguments in requests.iter().flatten() {
        stream.extend(format!("*{}\r\n", arguments.len()).bytes());
        for argument in arguments {
            stream.extend(
                [format!("${}\r\n", argument.len()).as_bytes(), argument, b"\r\n"].concat(),
            );
        }
    }
    stream
}

fuzz_target!(|input: &[u8]| {
    let Some((settings, stream)) = input.split_first_chunk::<4>() else { return };
    let [piece, arguments, argument_bytes, request_bytes] = settings.map(|it| usize::from(it) + 1);
    let request_bytes = request_bytes.max(HEADER_BYTES);
    let narrow = |discards| Limits { arguments, argument_bytes, request_bytes, discards };
    let [_, some, all] = [narrow(false), narrow(true), WIDE].map(|limits| {
        let whole = receive(stream, stream.len(), limits);
        assert_eq!(receive(stream, piece, limits), whole);
        whole.0
    });
    // Discarding a request does not move the start of the next.
    assert!(some.iter().zip(&all).all(|(narrow, wide)| narrow.is_err() || narrow == wide));
    assert_eq!(receive(&encode(&all), piece, WIDE), (all, None));
});
