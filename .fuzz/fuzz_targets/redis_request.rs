//! Any bytes, in pieces of any size, as what the Redis port receives.

#![no_main]

// Private to the server, and independent of it.
#[allow(dead_code)]
#[path = "../../src/server/redis/parser.rs"]
mod parser;

use bytes::Bytes;
use libfuzzer_sys::fuzz_target;
use parser::{Limits, Parser, ProtocolError};

/// The parser waits for the end of a header before it checks the size of the request.
const HEADER_BYTES: usize = 23;
const WIDE: Limits = Limits { arguments: 1 << 20, argument_bytes: 1 << 29, request_bytes: 1 << 30 };

/// The requests in a stream, and the error that ends it.
fn receive(
    stream: &[u8],
    piece: usize,
    limits: Limits,
) -> (Vec<Vec<Bytes>>, Option<ProtocolError>) {
    let (mut parser, mut requests, mut start, mut end) = (Parser::default(), Vec::new(), 0, 0);
    loop {
        match parser.parse(&stream[start..end], limits) {
            Ok(Some((arguments, length))) => {
                assert!(length > 0 && length <= limits.request_bytes.min(end - start));
                assert!(arguments.len() <= limits.arguments);
                assert!(arguments.iter().all(|it| it.len() <= limits.argument_bytes));
                requests.push(arguments);
                start += length;
            }
            Ok(None) => {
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

fn encode(requests: &[Vec<Bytes>]) -> Vec<u8> {
    let mut stream = Vec::new();
    for arguments in requests {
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
    for limits in [Limits { arguments, argument_bytes, request_bytes }, WIDE] {
        let whole = receive(stream, stream.len(), limits);
        assert_eq!(receive(stream, piece, limits), whole);
        assert_eq!(receive(&encode(&whole.0), piece, WIDE), (whole.0, None));
    }
});
