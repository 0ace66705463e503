//! Bearer tokens and their hashes. A token has 256 random bits, so it needs no salt or slow hash.

use crate::credentials::provider;
use crate::{Secret, SecurityError};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// Creates a random token.
///
/// # Errors
/// If the operating system supplies no random numbers.
pub fn new_token() -> Result<Secret, SecurityError> {
    let mut bytes = [0; 32];
    let filled = provider().secure_random.fill(&mut bytes);
    filled.map_err(|it| SecurityError::at("cannot create a token", rustls::Error::from(it)))?;
    Ok(Secret::new(format!("quorate_{}", hex::encode(bytes))))
}

/// The SHA-256 of a token, written as `sha256:` and 64 hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct TokenHash([u8; 32]);

impl TokenHash {
    pub fn of(token: &str) -> TokenHash {
        TokenHash::of_bytes(token.as_bytes())
    }

    pub(crate) fn of_bytes(bytes: &[u8]) -> TokenHash {
        TokenHash(Sha256::digest(bytes).into())
    }

    fn parse(text: &str) -> Option<TokenHash> {
        hex::FromHex::from_hex(text.strip_prefix("sha256:")?).ok().map(TokenHash)
    }
}

impl From<TokenHash> for String {
    fn from(hash: TokenHash) -> String {
        format!("sha256:{}", hex::encode(hash.0))
    }
}

impl TryFrom<String> for TokenHash {
    type Error = &'static str;

    /// The error does not quote the text, which may be the token itself.
    fn try_from(text: String) -> Result<TokenHash, Self::Error> {
        match TokenHash::parse(&text) {
            None => Err("not a token's hash; allowed: `sha256:` and 64 hexadecimal digits"),
            Some(hash) if hash == TokenHash::of("") => Err("this is the hash of an empty token"),
            Some(hash) => Ok(hash),
        }
    }
}
