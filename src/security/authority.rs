//! A cluster's own certificate authority, with ECDSA P-256 keys.

use crate::credentials::invalid;
use crate::{ANY_NODE, Credentials, Secret, SecurityError, Subject, UserName, read_text};
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose,
};
use rustls::pki_types::{ServerName, UnixTime};
use sha2::{Digest, Sha256};
use std::path::Path;
use std::time::Duration;

const DAY_S: i64 = 86_400;

/// Issues the certificates of nodes and users.
#[derive(Debug)]
pub struct Authority {
    certificate: String,
    key: KeyPair,
}

impl Authority {
    /// Lifetime of the CA certificate.
    pub const DAYS: i16 = 3_650;

    /// # Errors
    /// If no key can be generated.
    pub fn generate() -> Result<Authority, SecurityError> {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).map_err(invalid)?;
        let certificate = own_parameters(&key).self_signed(&key).map_err(invalid)?.pem();
        Ok(Authority { certificate, key })
    }

    /// Opens an authority that [`Authority::generate`] made.
    ///
    /// # Errors
    /// If a file cannot be read, or belongs to another authority.
    pub fn load(certificate: &Path, key: &Path) -> Result<Authority, SecurityError> {
        let foreign = || {
            let why =
                format!("not the key that `quorate certs` made for {}", certificate.display());
            SecurityError::at(key.display(), why)
        };
        let key = KeyPair::from_pem(&read_text(key)?).map_err(|_| foreign())?;
        let authority = Authority { certificate: Credentials::load(certificate)?.ca, key };
        let sample = Subject::User(UserName::admin());
        authority.issue(&sample, &[], 1)?.verify(&sample).map_err(|_| foreign())?;
        Ok(authority)
    }

    /// In PEM.
    pub fn certificate(&self) -> &str {
        &self.certificate
    }

    /// In PEM.
    pub fn key(&self) -> Secret {
        Secret::new(self.key.serialize_pem())
    }

    /// A new key with a certificate that expires `days` from now. That of a node is also valid for
    /// `hosts`, which are DNS names or IP addresses.
    ///
    /// # Errors
    /// If a host is neither.
    pub fn issue(
        &self,
        subject: &Subject,
        hosts: &[String],
        days: i16,
    ) -> Result<Credentials, SecurityError> {
        let mut names = vec![subject.dns_name()];
        let mut usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        if let Subject::Node(_) = subject {
            hosts.iter().try_for_each(|host| check_host(host))?;
            names.push(ANY_NODE.to_string());
            names.extend_from_slice(hosts);
            usages.push(ExtendedKeyUsagePurpose::ServerAuth);
        }
        let mut parameters = CertificateParams::new(names).map_err(invalid)?;
        describe(&mut parameters, subject.to_string(), days);
        parameters.is_ca = IsCa::ExplicitNoCa;
        parameters.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        parameters.extended_key_usages = usages;
        parameters.use_authority_key_identifier_extension = true;
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).map_err(invalid)?;
        let issuer = Issuer::new(own_parameters(&self.key), &self.key);
        let pem = parameters.signed_by(&key, &issuer).map_err(invalid)?.pem();
        let certificate = Some((pem, Secret::new(key.serialize_pem())));
        Ok(Credentials { certificate, ..Credentials::new(&self.certificate) })
    }
}

fn check_host(host: &str) -> Result<(), SecurityError> {
    let is_reserved = host.to_ascii_lowercase().ends_with(".quorate.internal");
    if is_reserved || ServerName::try_from(host.strip_prefix("*.").unwrap_or(host)).is_err() {
        return Err(invalid(format!(
            "found the host {host:?}; allowed: an IP address or a DNS name outside \
             quorate.internal, without a port"
        )));
    }
    Ok(())
}

/// The name derives from the key, so two authorities in one bundle never share it.
fn own_parameters(key: &KeyPair) -> CertificateParams {
    let name = format!("quorate CA {}", hex::encode(&Sha256::digest(key.public_key_raw())[..8]));
    let mut parameters = CertificateParams::default();
    describe(&mut parameters, name, Authority::DAYS);
    parameters.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    parameters.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    parameters
}

/// Validity starts a day early, for machines whose clocks are behind.
fn describe(parameters: &mut CertificateParams, name: String, days: i16) {
    let after = |days: i64| {
        let seconds = UnixTime::now().as_secs().saturating_add_signed(days * DAY_S);
        rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(seconds)
    };
    parameters.distinguished_name.push(DnType::CommonName, name);
    parameters.not_before = after(i64::from(days).min(0) - 1);
    parameters.not_after = after(days.into());
}
