//! Version tokens as text: in HTTP headers, in JSON and on the command line.
//!
//! Only the conflict resolver understands a token's bytes. As text a token is URL-safe base64
//! without padding, so it needs no quoting in a shell, a header or a query.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;

/// Text that is not a version token.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid version token `{0}`: expected the context from an earlier response")]
pub struct BadToken(pub String);

pub fn encode(token: &[u8]) -> String {
    URL_SAFE_NO_PAD.encode(token)
}

/// # Errors
/// If the text is not base64. Whether the bytes are a valid token, only the resolver can tell.
pub fn decode(text: &str) -> Result<Bytes, BadToken> {
    URL_SAFE_NO_PAD.decode(text).map(Bytes::from).map_err(|_| BadToken(text.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_survive_as_text_and_other_text_is_refused() {
        let token = Bytes::from_static(&[0, 255, 62, 63, 7]);
        assert_eq!(decode(&encode(&token)), Ok(token));
        assert_eq!(decode("a b"), Err(BadToken("a b".to_string())));
    }
}
