//! The users file: who may do what with which keys.

use crate::user_entry::UserEntry;
use crate::{
    Fingerprint, Secret, SecurityError, Timestamp, TokenHash, UserName, new_token, read_text,
};
use quorate_schema::yaml::{self, Malformed};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::Path;

/// Each role includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    Read,
    Write,
    Admin,
}

/// A role for all keys that start with a prefix.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Grant {
    pub role: Role,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub prefix: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(from = "UserEntry", into = "UserEntry")]
pub struct User {
    pub grants: Vec<Grant>,
    pub tokens: Vec<TokenHash>,
    /// When some of the tokens stop working.
    pub expiries: BTreeMap<TokenHash, Timestamp>,
}

/// The contents of a users file.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Users {
    pub users: BTreeMap<UserName, User>,
    /// For these names, only the listed certificates count. An entry outlasts its user. It has no
    /// date, because a CA may give a certificate any start.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub allowed_certificates: BTreeMap<UserName, BTreeSet<Fingerprint>>,
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Role::Read => "read",
            Role::Write => "write",
            Role::Admin => "admin",
        })
    }
}

impl Grant {
    pub fn new(role: Role, prefix: impl Into<String>) -> Grant {
        Grant { role, prefix: prefix.into() }
    }
}

impl User {
    /// Whether the user has `role` for `key`, and therefore for every key that starts with it.
    pub fn has(&self, role: Role, key: &[u8]) -> bool {
        self.grants.iter().any(|it| it.role >= role && key.starts_with(it.prefix.as_bytes()))
    }

    #[inline]
    pub fn has_expired(&self, token: &TokenHash) -> bool {
        self.expiries.get(token).is_some_and(|expiry| *expiry <= Timestamp::now())
    }

    /// Creates a further token and keeps its hash.
    ///
    /// # Errors
    /// See [`new_token`].
    pub fn add_token(&mut self) -> Result<Secret, SecurityError> {
        new_token().inspect(|token| self.tokens.push(TokenHash::of(token.expose())))
    }
}

impl Users {
    /// # Errors
    /// If the file cannot be read or is invalid.
    pub fn load(path: &Path) -> Result<Users, SecurityError> {
        Users::parse(&read_text(path)?).map_err(|it| SecurityError::at(path.display(), it))
    }

    pub(crate) fn parse(text: &str) -> Result<Users, String> {
        // The parser's errors quote the input, so a pasted token must not reach it.
        if let Some(index) = text.lines().position(has_token) {
            return Err(format!("line {}: found a token; allowed: only its hash", index + 1));
        }
        let parsed: Users = yaml::read(text).map_err(|error| {
            let Malformed { line, message, .. } = Malformed::new(text, &error);
            format!("line {}: {message}", line.unwrap_or(1))
        })?;
        let mut owners = BTreeMap::new();
        for (name, user) in &parsed.users {
            for hash in &user.tokens {
                if let Some(other) = owners.insert(hash, name).filter(|other| *other != name) {
                    return Err(format!("{other} and {name} share a token; allowed: one user"));
                }
            }
        }
        Ok(parsed)
    }

    /// Adds or replaces a user, and returns its first token.
    ///
    /// # Errors
    /// See [`new_token`].
    pub fn add(&mut self, name: UserName, grants: Vec<Grant>) -> Result<Secret, SecurityError> {
        let mut user = User { grants, ..User::default() };
        let token = user.add_token()?;
        self.users.insert(name, user);
        Ok(token)
    }

    /// Revokes a user's tokens and certificates, even if the name is used again.
    pub fn remove(&mut self, name: &UserName) -> Option<User> {
        let user = self.users.remove(name)?;
        self.allowed_certificates.insert(name.clone(), BTreeSet::new());
        Some(user)
    }

    /// Lets a certificate count for its name. Returns false if it did already.
    pub fn allow(&mut self, name: &UserName, certificate: Fingerprint) -> bool {
        self.allowed_certificates.get_mut(name).is_some_and(|it| it.insert(certificate))
    }

    /// Whether a verified certificate with this name has not been revoked.
    pub fn allows(&self, name: &UserName, certificate: &Fingerprint) -> bool {
        self.allowed_certificates.get(name).is_none_or(|it| it.contains(certificate))
    }

    /// Also if the token has expired.
    pub fn owner_of(&self, token: &TokenHash) -> Option<&UserName> {
        self.users.iter().find(|(_, user)| user.tokens.contains(token)).map(|(name, _)| name)
    }

    pub fn to_yaml(&self) -> String {
        serde_yaml::to_string(self).expect("maps with string keys are always YAML")
    }
}

fn has_token(line: &str) -> bool {
    let digits = |rest: &str| rest.bytes().take_while(u8::is_ascii_hexdigit).count();
    line.split("quorate_").skip(1).any(|rest| digits(rest) == 64)
}
