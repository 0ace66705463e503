//! This very program: its build, its name, and the strategies that another crate or Python adds.

pub mod breaches;
pub mod python;

use quorate_laboratory::Build;

pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (", env!("QUORATE_COMMIT"), ")");

pub const BUILD: Build = Build {
    commit: env!("QUORATE_COMMIT"),
    compiler: env!("QUORATE_COMPILER"),
    profile: env!("QUORATE_PROFILE"),
};

/// What to call this program in a command: the standard binary lacks the strategies of another
/// crate.
pub fn name() -> String {
    let own = quorate_laboratory::program::arguments().into_iter().next();
    let own = own.filter(|_| quorate_strategies::registry::has_outside());
    own.map_or("quorate".into(), |it| it.to_string_lossy().into_owned()) + &python::options()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_build_is_named() {
        assert!(BUILD.compiler.starts_with("rustc "), "{}", BUILD.compiler);
        let commit = BUILD.commit.trim_end_matches("-dirty");
        let digits = commit.len() >= 12 && commit.chars().all(|c| c.is_ascii_hexdigit());
        assert!(digits || BUILD.commit == "unknown", "{}", BUILD.commit);
    }
}
