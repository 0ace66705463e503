//! A set of tokens, such as those that one node is to send to another.

use quorate_strategies::Token;
use quorate_strategies::partitioning::TokenRange;

#[derive(Debug, Default)]
pub(crate) struct Tokens {
    /// Ascending, with gaps between them. Each has the number of tokens in the earlier ones.
    runs: Vec<(TokenRange, u128)>,
}

pub(crate) fn width(range: TokenRange) -> u128 {
    u128::from(range.end.0 - range.start.0) + 1
}

/// The ranges may overlap, and come in any order.
impl FromIterator<TokenRange> for Tokens {
    fn from_iter<I: IntoIterator<Item = TokenRange>>(ranges: I) -> Tokens {
        let (mut ranges, mut tokens) = (Vec::from_iter(ranges), Tokens::default());
        ranges.sort_by_key(|it| it.start);
        for range in ranges {
            match tokens.runs.last_mut() {
                Some((last, _)) if range.start.0 <= last.end.0.saturating_add(1) => {
                    last.end = last.end.max(range.end);
                }
                _ => tokens.runs.push((range, tokens.len())),
            }
        }
        tokens
    }
}

impl Tokens {
    pub fn len(&self) -> u128 {
        self.runs.last().map_or(0, |(run, before)| before + width(*run))
    }

    fn entry_from(&self, token: Token) -> Option<(TokenRange, u128)> {
        self.runs.get(self.runs.partition_point(|it| it.0.end < token)).copied()
    }

    /// The unbroken run that has this token, or else the next one.
    pub fn run_from(&self, token: Token) -> Option<TokenRange> {
        self.entry_from(token).map(|it| it.0)
    }

    pub fn contains(&self, token: Token) -> bool {
        self.run_from(token).is_some_and(|run| run.start <= token)
    }

    /// How many of its tokens are less than this one.
    pub fn below(&self, token: Token) -> u128 {
        self.entry_from(token).map_or(self.len(), |(run, before)| {
            before + u128::from(token.0.saturating_sub(run.start.0))
        })
    }

    /// The token that has so many below it.
    pub fn nth(&self, count: u128) -> Option<Token> {
        let (run, before) = self.runs[..self.runs.partition_point(|it| it.1 <= count)].last()?;
        (count < self.len()).then(|| Token(run.start.0 + (count - before) as u64))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_joined_and_counted() {
        let ranges = [(20, 29), (0, 4), (5, 9), (22, 23), (u64::MAX, u64::MAX)];
        let range = |(start, end)| TokenRange { start: Token(start), end: Token(end) };
        let tokens = Tokens::from_iter(ranges.map(range));
        assert_eq!((tokens.len(), tokens.run_from(Token(7))), (21, Some(range((0, 9)))));
        assert_eq!([0, 9, 15, 21, 99].map(|it| tokens.below(Token(it))), [0, 9, 10, 11, 20]);
        let nth = [9, 10, 20, 21].map(|count| tokens.nth(count).map(|it| it.0));
        assert_eq!(nth, [Some(9), Some(20), Some(u64::MAX), None]);
    }
}
