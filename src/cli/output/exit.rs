//! How a command ends: its exit code, and its error in one line.

/// The exit code if a command ran and failed, or found nothing.
pub const FAILED: u8 = 1;
/// The exit code if a command could not run.
pub const COULD_NOT_RUN: u8 = 2;
/// The exit code if a backup or an export has gaps.
pub const PARTIAL: u8 = 4;

/// An error and its causes in one line. Leaves out causes that the text contains already.
pub fn sentence(error: &anyhow::Error) -> String {
    let mut sentence = String::new();
    for cause in error.chain().map(ToString::to_string) {
        match () {
            () if sentence.is_empty() => sentence = cause,
            () if sentence.contains(&cause) => {}
            () => sentence = format!("{sentence}: {cause}"),
        }
    }
    sentence.split_inclusive('\n').map(abridged).collect()
}

/// A very long line repeats its input. Its start has the place, and its end what is allowed.
fn abridged(line: &str) -> String {
    if line.len() <= 4_000 {
        return line.to_string();
    }
    let [start, end] = [300, line.len() - 500].map(|at| line.floor_char_boundary(at));
    format!("{}…{}", &line[..start], &line[end..])
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::ErrorKind;

    #[test]
    fn a_cause_that_is_said_already_is_not_said_again() {
        let gone = || std::io::Error::from(ErrorKind::NotFound);
        let error = quorate_config::ConfigError::Read { path: "x".to_string(), source: gone() };
        assert_eq!(sentence(&error.into()), "x: entity not found");
        let error = anyhow::Error::from(gone()).context("cannot read x");
        assert_eq!(sentence(&error), "cannot read x: entity not found");
    }
}
