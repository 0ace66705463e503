//! The option `--bump` of a restore and of a recovery.

use quorate_admin::fencing::Bump;

// The counters to raise. As a doc comment, this would replace the help of its command.
#[derive(Clone, Debug, Default, clap::Args)]
pub struct BumpArgs {
    /// Afterwards, add N to each linearizable counter under PREFIX, so that fencing tokens do not
    /// repeat; N must exceed the number of tokens that may be lost (repeatable)
    #[arg(long = "bump", value_name = "PREFIX=N", value_parser = prefix_and_amount)]
    bump: Vec<(String, i64)>,
}

impl From<BumpArgs> for Bump {
    fn from(args: BumpArgs) -> Bump {
        Bump(args.bump)
    }
}

fn prefix_and_amount(text: &str) -> Result<(String, i64), String> {
    let parsed = text.rsplit_once('=').and_then(|(prefix, amount)| {
        Some((prefix.to_string(), amount.parse().ok().filter(|it| *it > 0)?))
    });
    parsed.ok_or_else(|| "expected PREFIX=N with a positive N, such as lock:token=1000000".into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_may_contain_an_equals_sign_and_an_amount_is_positive() {
        assert_eq!(prefix_and_amount("a=b:=7"), Ok(("a=b:".to_string(), 7)));
        for bad in ["lock:", "lock:=", "lock:=0", "lock:=-1", "lock:=1e6"] {
            assert!(prefix_and_amount(bad).is_err(), "{bad}");
        }
    }
}
