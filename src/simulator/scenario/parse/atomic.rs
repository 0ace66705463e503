//! Parses the statement `atomic`.

use super::{ClientRequest, Parser, SyntaxError};
use crate::scenario::atomic::CONDITIONS;
use crate::scenario::lexer::Token;
use crate::text::{DURATION, parse_duration};
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Condition, Expiry, Update};

const UPDATES: &str = "put, delete, append, add, add_float, increment or expire";
const OPTIONS: [&str; 7] = ["ttl", "at", "if", "equals", "return", "timeout", "retries"];

impl Parser<'_> {
    pub(super) fn atomic(&mut self) -> Result<ClientRequest, SyntaxError> {
        let mut request = ClientRequest::new(self.node()?, self.bytes("a key")?, Operation::Get);
        request.operation = if self.peek().is_some_and(|token| token.is("increment")) {
            self.sum(&mut request)?
        } else {
            self.read_modify_write(&mut request)?
        };
        request.background = self.peek().is_some_and(|token| token.is("&"));
        self.at += usize::from(request.background);
        Ok(request)
    }

    fn sum(&mut self, request: &mut ClientRequest) -> Result<Operation, SyntaxError> {
        self.at += 1;
        let amount = self.amount()?;
        while let Some((name, token)) = self.pair(&["timeout", "retries"])? {
            self.option(request, &name, &token)?;
        }
        Ok(Operation::Sum(amount))
    }

    fn read_modify_write(&mut self, request: &mut ClientRequest) -> Result<Operation, SyntaxError> {
        let mut atomic = Atomic::new(self.update()?);
        while let Some((name, token)) = self.pair(&OPTIONS)? {
            match (name.as_str(), &mut atomic.update) {
                ("ttl" | "at", Update::Put { expiry, .. } | Update::Expire(expiry)) => {
                    *expiry = self.expiry(&name, &token)?;
                }
                ("ttl" | "at", _) => return Err(self.wrong(&token, "only after put or expire")),
                ("if", _) => {
                    let found = CONDITIONS.into_iter().find(|it| it.0 == token.text());
                    let allowed = CONDITIONS.map(|it| it.0).join(", ");
                    atomic.condition = found.ok_or_else(|| self.wrong(&token, &allowed))?.1;
                }
                ("equals", _) => atomic.condition = Condition::Equals(token.value.into()),
                ("return", _) if token.text() == "previous" => atomic.returns_previous = true,
                ("return", _) => return Err(self.wrong(&token, "previous")),
                _ => self.option(request, &name, &token)?,
            }
        }
        Ok(atomic.into())
    }

    fn update(&mut self) -> Result<Update, SyntaxError> {
        let token = self.plain(UPDATES)?;
        Ok(match token.text().as_str() {
            "put" => Update::Put { value: self.bytes("a value")?, expiry: Expiry::Default },
            "delete" => Update::Delete,
            "append" => Update::Append(self.bytes("a value")?),
            "add" => Update::Add(self.amount()?),
            "add_float" => Update::AddFloat(self.bytes("a number")?),
            "expire" => Update::Expire(Expiry::Default),
            _ => return Err(self.wrong(&token, UPDATES)),
        })
    }

    fn expiry(&self, name: &str, token: &Token) -> Result<Expiry, SyntaxError> {
        let text = token.text();
        match (name, text.as_str()) {
            ("at", ms) => {
                ms.parse().map(Expiry::AtMs).map_err(|_| self.wrong(token, "ms since 1970"))
            }
            (_, "never") => Ok(Expiry::Never),
            (_, "keep") => Ok(Expiry::Keep),
            (_, ttl) => parse_duration(ttl)
                .map(|us| Expiry::AfterMs(us.div_ceil(1_000)))
                .ok_or_else(|| self.wrong(token, &format!("never, keep, or {DURATION}"))),
        }
    }
}
