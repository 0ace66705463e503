//! The node or user that a certificate belongs to. It is encoded as a DNS name, which every
//! certificate tool can issue.

use quorate_strategies::NodeId;
use rustls::pki_types::CertificateDer;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The DNS name in every node's certificate. Clients verify it, whichever address they dial.
pub const ANY_NODE: &str = "node.quorate.internal";

const USERS: &str = "user.quorate.internal";

/// A lowercase DNS label.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub struct UserName(String);

/// The owner of a certificate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Node(NodeId),
    User(UserName),
}

impl Subject {
    /// For example `n3.node.quorate.internal` or `app.user.quorate.internal`.
    pub fn dns_name(&self) -> String {
        match self {
            Subject::Node(id) => format!("{id}.{ANY_NODE}"),
            Subject::User(name) => format!("{name}.{USERS}"),
        }
    }

    pub(crate) fn from_dns_name(name: &str) -> Option<Subject> {
        let name = name.to_ascii_lowercase();
        let subject = match name.split_once('.')? {
            (node, ANY_NODE) => Subject::Node(NodeId(node.strip_prefix('n')?.parse().ok()?)),
            (user, USERS) => Subject::User(user.parse().ok()?),
            _ => return None,
        };
        (subject.dns_name() == name).then_some(subject)
    }

    /// None unless the certificate names exactly one. Does not verify the certificate.
    pub(crate) fn of(certificate: &CertificateDer) -> Option<Subject> {
        let parsed = webpki::EndEntityCert::try_from(certificate).ok()?;
        let mut subjects = parsed.valid_dns_names().filter_map(Subject::from_dns_name);
        let first = subjects.next()?;
        subjects.all(|other| other == first).then_some(first)
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Subject::Node(id) => write!(f, "{id}"),
            Subject::User(name) => write!(f, "{name}"),
        }
    }
}

impl UserName {
    /// The first user of a new cluster.
    pub fn admin() -> UserName {
        UserName("admin".to_string())
    }
}

impl FromStr for UserName {
    type Err = String;

    fn from_str(name: &str) -> Result<UserName, String> {
        let is_label = (1..=63).contains(&name.len())
            && name.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'-'))
            && name.trim_matches('-') == name;
        // Their files and audit entries could not be told apart.
        let is_node = name.strip_prefix('n').is_some_and(|id| id.parse::<u64>().is_ok());
        if is_label && !is_node && name != "ca" {
            return Ok(UserName(name.to_string()));
        }
        Err(format!(
            "found the user name {name:?}; allowed: up to 63 lowercase letters, digits and inner \
             hyphens, except `ca` and node names such as `n1`"
        ))
    }
}

impl TryFrom<String> for UserName {
    type Error = String;

    fn try_from(name: String) -> Result<UserName, String> {
        name.parse()
    }
}

impl fmt::Display for UserName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
