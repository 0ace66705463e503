//! Finds where a new crate gets quorate from.

use anyhow::{Context, bail, ensure};
use serde_json::{Value, json};
use std::fmt;
use std::path::{Path, PathBuf};

const VERSION: &str = env!("CARGO_PKG_VERSION");
const COMMIT: &str = env!("QUORATE_COMMIT");

#[derive(Debug, PartialEq)]
pub enum Source {
    Path(PathBuf),
    /// Without a commit, the newest one.
    Git {
        url: String,
        commit: Option<String>,
    },
    Registry,
}

impl Source {
    /// Reads `--quorate`. A URL may end in `#COMMIT`.
    pub fn given(text: &str) -> anyhow::Result<Source> {
        if text.contains("://") {
            return Ok(git(text));
        }
        let path = Path::new(text).canonicalize().with_context(|| format!("--quorate {text}"))?;
        ensure!(
            is_checkout(&path),
            "--quorate {text}: found no sources of quorate there; allowed: their folder, or a git \
             URL such as https://… or ssh://…"
        );
        Ok(Source::Path(path))
    }

    /// As `cargo install` has recorded it beside this program, or else the folder in which this
    /// program was built.
    pub fn of_this_program() -> anyhow::Result<Source> {
        let record = std::env::current_exe()?.ancestors().nth(2).map(|it| it.join(".crates2.json"));
        let record =
            record.and_then(|it| quorate_schema::json::read(&std::fs::read(it).ok()?).ok());
        let built_in = Path::new(env!("CARGO_MANIFEST_DIR"));
        match record.and_then(|it| installed(&it, COMMIT)) {
            Some(source) => Ok(source),
            None if is_checkout(built_in) => Ok(Source::Path(built_in.into())),
            None => bail!(
                "cannot tell where the sources of this program are; give `--quorate FOLDER`, or \
                 `--quorate URL#{}`",
                COMMIT.trim_end_matches("-dirty")
            ),
        }
    }
}

fn is_checkout(path: &Path) -> bool {
    path.join("Cargo.toml").is_file() && path.join("proto/quorate.proto").is_file()
}

fn git(text: &str) -> Source {
    let (url, commit) = text.split_once('#').map_or((text, None), |it| (it.0, Some(it.1.into())));
    // The commit takes the place of `?branch=…`.
    Source::Git { url: url.split('?').next().unwrap_or(url).to_string(), commit }
}

/// The source in Cargo's record of installed programs, unless that is of another build. A path
/// installation was built in place, so it needs no record.
fn installed(record: &Value, own_commit: &str) -> Option<Source> {
    let source = |key: &String| {
        let id = key.strip_prefix(&format!("quorate {VERSION} ("))?.strip_suffix(')')?;
        match id.split_once('+')? {
            ("git", url)
                if url.contains(&format!("#{}", own_commit.trim_end_matches("-dirty"))) =>
            {
                Some(git(url))
            }
            ("registry" | "sparse", _) => Some(Source::Registry),
            _ => None,
        }
    };
    record["installs"].as_object()?.keys().find_map(source)
}

/// As the value of a dependency in Cargo.toml, whose strings have the escapes of JSON.
impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Source::Path(path) => write!(f, "{{ path = {} }}", json!(path.to_string_lossy())),
            Source::Git { url, commit: None } => write!(f, "{{ git = {} }}", json!(url)),
            Source::Git { url, commit: Some(it) } => {
                write!(f, "{{ git = {}, rev = {} }}", json!(url), json!(it))
            }
            Source::Registry => write!(f, "\"={VERSION}\""),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_installation_from_git_gives_its_url_and_commit() {
        let of = |id: &str| {
            let own = format!("quorate {VERSION} ({id})");
            let record = json!({"installs": {"other 1.0.0 (git+x://y#1)": {}, own: {}}});
            installed(&record, "0123456789ab").map(|it| it.to_string())
        };
        assert_eq!(
            of("git+https://example.org/q.git?branch=main#0123456789abcdef").as_deref(),
            Some(r#"{ git = "https://example.org/q.git", rev = "0123456789abcdef" }"#)
        );
        assert_eq!(of("git+https://example.org/q.git#ffff456789abcdef"), None);
        assert_eq!(of("path+file:///somewhere"), None);
        assert_eq!(of("registry+https://example.org/index"), Some(format!("\"={VERSION}\"")));
    }

    #[test]
    fn a_path_stays_text() {
        assert_eq!(Source::Path("/a \"b\"\\c".into()).to_string(), r#"{ path = "/a \"b\"\\c" }"#);
    }
}
