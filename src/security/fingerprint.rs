//! Tells one certificate from all others with the same name.

use crate::credentials::certificates;
use crate::{SecurityError, TokenHash};
use serde::{Deserialize, Serialize};

/// The SHA-256 of a certificate in DER. It is written like the hash of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct Fingerprint(TokenHash);

impl Fingerprint {
    pub(crate) fn of(certificate: &[u8]) -> Fingerprint {
        Fingerprint(TokenHash::of_bytes(certificate))
    }

    /// That of the first certificate of a chain in PEM.
    ///
    /// # Errors
    /// If the text has no certificate.
    pub fn of_pem(chain: &str) -> Result<Fingerprint, SecurityError> {
        Ok(Fingerprint::of(&certificates(chain)?[0]))
    }
}

impl TryFrom<String> for Fingerprint {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Fingerprint, Self::Error> {
        let refused = "not a certificate's hash; allowed: `sha256:` and 64 hexadecimal digits";
        TokenHash::try_from(text).map(Fingerprint).map_err(|_| refused)
    }
}
