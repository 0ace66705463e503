//! Certificates, keys and tokens as text, and their conversion for rustls.

use crate::{Secret, SecurityError, Subject, read_cas, read_text};
use rustls::client::verify_server_name;
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::danger::ClientCertVerifier;
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::sign::CertifiedKey;
use rustls::{CipherSuite, RootCertStore};
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::sync::Arc;

/// What one end of a connection trusts and presents. Serializing it writes its secrets.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Credentials {
    /// The trusted CA certificates, in PEM.
    pub ca: String,
    /// Its own certificate chain and private key, in PEM.
    pub certificate: Option<(String, Secret)>,
    pub token: Option<Secret>,
}

/// The cryptography for rustls. Prefers AES-128-GCM, the fastest suite with AES instructions.
#[allow(deprecated, reason = "ring lacks post-quantum key exchange, but needs only a C compiler")]
pub fn provider() -> Arc<CryptoProvider> {
    let mut provider = ring::default_provider();
    provider.cipher_suites.sort_by_key(|it| it.suite() != CipherSuite::TLS13_AES_128_GCM_SHA256);
    // The default, P-384, takes milliseconds for each handshake.
    provider.kx_groups.sort_by_key(|it| it.name() != rustls::NamedGroup::X25519);
    Arc::new(provider)
}

pub(crate) fn invalid(cause: impl ToString) -> SecurityError {
    SecurityError(cause.to_string())
}

// The PEM parser's errors can quote a private key, so they are not passed on.
pub(crate) fn certificates(pem: &str) -> Result<Vec<CertificateDer<'static>>, SecurityError> {
    let all = CertificateDer::pem_slice_iter(pem.as_bytes()).collect::<Result<Vec<_>, _>>();
    let all = all.ok().filter(|all| !all.is_empty());
    all.ok_or_else(|| invalid("found no certificate; allowed: PEM with `BEGIN CERTIFICATE`"))
}

impl Subject {
    /// The owner of the first certificate in a PEM file. Does not verify it.
    pub fn in_file(path: &Path) -> Option<Subject> {
        Subject::of(certificates(&read_text(path).ok()?).ok()?.first()?)
    }
}

impl Credentials {
    /// Trusts these CA certificates, in PEM, and presents nothing.
    pub fn new(ca: impl Into<String>) -> Credentials {
        Credentials { ca: ca.into(), certificate: None, token: None }
    }

    /// Like [`Credentials::new`], from a file, or from the files `*.ca.crt` of a folder.
    ///
    /// # Errors
    /// If the file cannot be read or has no certificate.
    pub fn load(ca: &Path) -> Result<Credentials, SecurityError> {
        let credentials = Credentials::new(read_cas(ca)?);
        credentials.roots().map_err(|it| SecurityError::at(ca.display(), it))?;
        Ok(credentials)
    }

    /// Adds a certificate and its key from PEM files.
    ///
    /// # Errors
    /// If a file cannot be read, or the two do not belong together.
    pub fn with_certificate(mut self, chain: &Path, key: &Path) -> Result<Self, SecurityError> {
        let pem = read_text(chain)?;
        certificates(&pem).map_err(|it| SecurityError::at(chain.display(), it))?;
        self.certificate = Some((pem, Secret::new(read_text(key)?)));
        self.certified_key().map_err(|it| SecurityError::at(key.display(), it))?;
        Ok(self)
    }

    /// Adds a token. Surrounding whitespace is ignored.
    pub fn with_token(self, token: &str) -> Credentials {
        Credentials { token: Some(Secret::new(token.trim())), ..self }
    }

    /// Checks that a node with the same CAs would accept the certificate as that of `subject`.
    ///
    /// # Errors
    /// If it has expired, is from another CA, or has the wrong names or usages.
    pub fn verify(&self, subject: &Subject) -> Result<(), SecurityError> {
        let (chain, now) = (self.certified_key()?.cert, UnixTime::now());
        let (own, issuers) = (&chain[0], &chain[1..]);
        let found = Subject::of(own);
        if found.as_ref() != Some(subject) {
            let found = found.map_or("no single node or user".to_string(), |it| it.to_string());
            return Err(invalid(format!(
                "the certificate names {found}; allowed: one with the DNS name {}",
                subject.dns_name()
            )));
        }
        self.client_verifier()?.verify_client_cert(own, issuers, now).map_err(invalid)?;
        if let Subject::Node(_) = subject {
            let (own, roots) = (ParsedCertificate::try_from(own).map_err(invalid)?, self.roots()?);
            let algorithms = provider().signature_verification_algorithms.all;
            let verify = rustls::client::verify_server_cert_signed_by_trust_anchor;
            verify(&own, &roots, issuers, now, algorithms).map_err(invalid)?;
            let name = ServerName::try_from(crate::ANY_NODE).map_err(invalid)?;
            verify_server_name(&own, &name).map_err(invalid)?;
        }
        Ok(())
    }

    pub(crate) fn roots(&self) -> Result<Arc<RootCertStore>, SecurityError> {
        let mut roots = RootCertStore::empty();
        certificates(&self.ca)?.into_iter().try_for_each(|it| roots.add(it)).map_err(invalid)?;
        Ok(Arc::new(roots))
    }

    /// A client may present no certificate, but not an invalid one.
    pub(crate) fn client_verifier(&self) -> Result<Arc<dyn ClientCertVerifier>, SecurityError> {
        let builder = WebPkiClientVerifier::builder_with_provider(self.roots()?, provider());
        builder.allow_unauthenticated().build().map_err(invalid)
    }

    pub(crate) fn certified_key(&self) -> Result<CertifiedKey, SecurityError> {
        let (chain, key) = self.certificate.as_ref().ok_or_else(|| invalid("no certificate"))?;
        let key = PrivateKeyDer::from_pem_slice(key.expose().as_bytes());
        let key = key.map_err(|_| invalid("found no private key; allowed: unencrypted PEM"))?;
        CertifiedKey::from_der(certificates(chain)?, key, &provider()).map_err(|it| match it {
            rustls::Error::InconsistentKeys(_) => invalid("the key does not match the certificate"),
            other => invalid(other),
        })
    }
}
