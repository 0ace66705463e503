//! Which build of the program this is.

/// What the program was made of, as its build script recorded it.
#[derive(Clone, Copy, Debug)]
pub struct Build {
    /// Twelve digits, `-dirty` where the sources differed from it; `unknown` outside a repository.
    pub commit: &'static str,
    pub compiler: &'static str,
    /// `debug` or `release`.
    pub profile: &'static str,
}

/// What stands for anything that cannot be told of a build or a machine.
pub fn unknown() -> String {
    "unknown".to_string()
}
