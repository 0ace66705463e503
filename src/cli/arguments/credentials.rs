//! The options with which a command authenticates to a cluster.

use super::CONNECTION;
use anyhow::ensure;
use quorate_security::{Connector, Credentials, read_text};
use std::path::PathBuf;

/// A node takes no longer first frame.
const TOKEN_BYTES: usize = 64 << 10;

#[derive(Clone, Debug, Default, clap::Args)]
pub struct CredentialArgs {
    /// Connect with TLS, and trust the CA certificates in this file, or in a folder's `*.ca.crt`
    #[arg(long, value_name = "FILE", env = "QUORATE_TLS_CA", hide_env_values = true)]
    #[arg(help_heading = CONNECTION)]
    tls_ca: Option<PathBuf>,
    /// Authenticate with this client certificate
    #[arg(long, value_name = "FILE", env = "QUORATE_TLS_CERT", hide_env_values = true)]
    #[arg(help_heading = CONNECTION, requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// Private key of the client certificate
    #[arg(long, value_name = "FILE", env = "QUORATE_TLS_KEY", hide_env_values = true)]
    #[arg(help_heading = CONNECTION, requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// Authenticate with the token in this file [default: the value of QUORATE_TOKEN]
    #[arg(long, value_name = "FILE", env = "QUORATE_TOKEN_FILE", hide_env_values = true)]
    #[arg(help_heading = CONNECTION)]
    token_file: Option<PathBuf>,
}

impl CredentialArgs {
    pub fn connector(&self) -> anyhow::Result<Connector> {
        let token = self.token()?;
        let Some(ca) = &self.tls_ca else {
            ensure!(
                token.is_none() && self.tls_cert.is_none(),
                "credentials are only sent over TLS; set `--tls-ca` or QUORATE_TLS_CA"
            );
            return Ok(Connector::default());
        };
        let mut credentials = Credentials::load(ca)?;
        if let (Some(chain), Some(key)) = (&self.tls_cert, &self.tls_key) {
            credentials = credentials.with_certificate(chain, key)?;
        }
        if let Some(token) = token {
            credentials = credentials.with_token(&token);
        }
        Ok(Connector::new(&credentials)?)
    }

    /// There is no flag for the token itself, because other users can see a process's arguments.
    fn token(&self) -> anyhow::Result<Option<String>> {
        let Some(file) = &self.token_file else {
            return Ok(std::env::var("QUORATE_TOKEN").ok().filter(|token| !token.is_empty()));
        };
        let text = read_text(file)?;
        let words = text.split_whitespace().count();
        ensure!(words == 1, "{}: found {words} words; allowed: one token", file.display());
        let bytes = text.trim().len();
        ensure!(
            bytes <= TOKEN_BYTES,
            "{}: found a token of {bytes} bytes; allowed: at most {TOKEN_BYTES}",
            file.display()
        );
        Ok(Some(text))
    }
}
