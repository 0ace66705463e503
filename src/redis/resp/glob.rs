//! Redis's patterns over bytes: `*`, `?`, `[a-c]`, `[^a]` and backslash escapes. Unlike the globs
//! of file names, every pattern is valid and no byte is a separator.

use super::error::Error;

const PATTERN_BYTES: usize = 1_024;

enum Part {
    Star,
    Byte(u8),
    /// One bit for each byte value.
    Class([u8; 32]),
}

pub struct Glob(Vec<Part>);

impl Glob {
    pub fn new(mut pattern: &[u8]) -> Result<Glob, Error> {
        if pattern.len() > PATTERN_BYTES {
            let found = pattern.len();
            let message = format!("the pattern has {found} bytes; allowed: {PATTERN_BYTES}");
            return Err(Error::new(message));
        }
        let mut parts = Vec::new();
        loop {
            let (part, rest) = match pattern {
                [] => return Ok(Glob(parts)),
                [b'*', rest @ ..] => (Part::Star, rest),
                [b'?', rest @ ..] => (Part::Class([u8::MAX; 32]), rest),
                [b'[', b'^', rest @ ..] => class(rest, u8::MAX),
                [b'[', rest @ ..] => class(rest, 0),
                [b'\\', byte, rest @ ..] | [byte, rest @ ..] => (Part::Byte(*byte), rest),
            };
            parts.push(part);
            pattern = rest;
        }
    }

    /// What every match begins with.
    pub fn prefix(&self) -> impl Iterator<Item = u8> {
        self.0.iter().map_while(|it| if let Part::Byte(byte) = it { Some(*byte) } else { None })
    }

    /// Backtracks only to the latest star, so no pattern takes exponential time.
    pub fn matches(&self, text: &[u8]) -> bool {
        let (mut part, mut at, mut retry) = (0, 0, None);
        while let Some(&byte) = text.get(at) {
            let fits = match self.0.get(part) {
                Some(Part::Star) => {
                    part += 1;
                    retry = Some((part, at));
                    continue;
                }
                Some(Part::Byte(expected)) => byte == *expected,
                Some(Part::Class(bits)) => bits[usize::from(byte / 8)] & (1 << (byte % 8)) != 0,
                None => false,
            };
            (part, at) = match retry {
                _ if fits => (part + 1, at + 1),
                Some((after_star, from)) => *retry.insert((after_star, from + 1)),
                None => return false,
            };
        }
        self.0[part..].iter().all(|it| matches!(it, Part::Star))
    }
}

fn class(mut pattern: &[u8], inversion: u8) -> (Part, &[u8]) {
    let mut bits = [0; 32];
    loop {
        let (from, to, rest) = match pattern {
            rest @ [] | [b']', rest @ ..] => {
                return (Part::Class(bits.map(|it: u8| it ^ inversion)), rest);
            }
            [b'\\', byte, rest @ ..] => (*byte, *byte, rest),
            [from, b'-', to, rest @ ..] => (*from, *to, rest),
            [byte, rest @ ..] => (*byte, *byte, rest),
        };
        for byte in from.min(to)..=from.max(to) {
            bits[usize::from(byte / 8)] |= 1 << (byte % 8);
        }
        pattern = rest;
    }
}
