//! How a user is written in the users file. A token's expiry stands beside its hash, so that
//! removing one line revokes the token.

use crate::{Grant, Timestamp, TokenHash, User};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use std::fmt;

#[derive(Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct UserEntry {
    grants: Vec<Grant>,
    tokens: Vec<Token>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Token {
    Lasting(TokenHash),
    Expiring(Expiring),
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Expiring {
    hash: TokenHash,
    expires: Timestamp,
}

/// The derived code of an untagged enum would not say what is wrong.
struct TokenVisitor;

impl<'a> Visitor<'a> for TokenVisitor {
    type Value = Token;

    fn expecting(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str("a token's hash, or `hash` with `expires`")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Token, E> {
        TokenHash::try_from(text.to_string()).map(Token::Lasting).map_err(E::custom)
    }

    fn visit_map<A: MapAccess<'a>>(self, fields: A) -> Result<Token, A::Error> {
        Expiring::deserialize(MapAccessDeserializer::new(fields)).map(Token::Expiring)
    }
}

impl<'a> Deserialize<'a> for Token {
    fn deserialize<D: Deserializer<'a>>(from: D) -> Result<Token, D::Error> {
        from.deserialize_any(TokenVisitor)
    }
}

impl From<UserEntry> for User {
    fn from(UserEntry { grants, tokens }: UserEntry) -> User {
        let mut user = User { grants, ..User::default() };
        for token in tokens {
            match token {
                Token::Lasting(hash) => user.tokens.push(hash),
                Token::Expiring(Expiring { hash, expires }) => {
                    user.tokens.push(hash);
                    let earliest = user.expiries.entry(hash).or_insert(expires);
                    *earliest = expires.min(*earliest);
                }
            }
        }
        user
    }
}

impl From<User> for UserEntry {
    fn from(User { grants, tokens, expiries }: User) -> UserEntry {
        let token = |hash| match expiries.get(&hash) {
            Some(&expires) => Token::Expiring(Expiring { hash, expires }),
            None => Token::Lasting(hash),
        };
        UserEntry { grants, tokens: tokens.into_iter().map(token).collect() }
    }
}
