//! Reloads credentials whose files have changed, and warns of certificates that expire.
//!
//! It compares contents. Kubernetes replaces a link to the folder, and `cp -p` keeps the time.
//! Certificates and users are reloaded apart, so that a bad certificate delays no revocation.

use super::{Part, Security, tls_files};
use quorate_security::read_cas;
use quorate_security::{SecurityError, Timestamp};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use xxhash_rust::xxh3::xxh3_128;

/// Files count once they have stayed the same for this long. Half of a users file may be valid,
/// and grant more than the whole.
const POLL: Duration = Duration::from_secs(1);
/// So often the log repeats its warnings of expiry.
const REMINDER: Duration = Duration::from_secs(6 * 3_600);

/// The hashes of some files. None: one cannot be read.
type Contents = Vec<Option<u128>>;

struct Watched {
    part: Part,
    files: Vec<PathBuf>,
    seen: Contents,
    /// None: unknown, since they were loaded before the watching began.
    loaded: Option<Contents>,
}

/// Runs until its runtime ends.
pub(crate) async fn watch(security: Arc<Security>) {
    let mut all = Watched::all(&security);
    let (mut warned, mut warned_at) = (Vec::new(), Instant::now());
    while !all.is_empty() {
        let warnings = security.expiry_warnings(Timestamp::now());
        if warnings != warned || warned_at.elapsed() > REMINDER {
            warnings.iter().for_each(|it| tracing::warn!("this node {it}"));
            (warned, warned_at) = (warnings, Instant::now());
        }
        tokio::time::sleep(POLL).await;
        let security = Arc::clone(&security);
        let polled = tokio::task::spawn_blocking(move || {
            all.iter_mut().for_each(|it| it.poll(&security));
            all
        });
        all = polled.await.unwrap_or_default();
    }
}

impl Watched {
    fn all(security: &Security) -> Vec<Watched> {
        let tls = security.tls.iter().map(|it| (Part::Certificates, tls_files(it.0, &it.1).into()));
        let users = security.users.iter().map(|it| (Part::Users, vec![it.clone()]));
        // A pipe cannot be read twice.
        let is_stored = |it: &PathBuf| it.is_file() || it.is_dir();
        let all = tls.chain(users).filter(|(_, files)| files.iter().all(is_stored));
        let new = |(part, files): (Part, Vec<PathBuf>)| {
            let mut watched = Watched { part, files, seen: Vec::new(), loaded: None };
            watched.seen = watched.read();
            watched
        };
        all.map(new).collect()
    }

    fn read(&self) -> Contents {
        self.files.iter().map(|file| Some(xxh3_128(read_cas(file).ok()?.as_bytes()))).collect()
    }

    /// Invalid files are tried again at each poll: a certificate may not be valid yet.
    fn poll(&mut self, security: &Security) {
        let contents = self.read();
        if contents != self.seen {
            self.loaded.get_or_insert_default();
            self.seen = contents;
        } else if self.loaded.as_ref() != Some(&contents) {
            match self.load(security) {
                Ok(false) => {}
                Ok(true) => {
                    security.failures.lock().remove(&self.part);
                    if self.loaded.replace(contents).is_some() {
                        tracing::info!(files = ?self.files, "reloaded changed credentials");
                    }
                }
                Err(error) => {
                    // The files may be changed back to those in use.
                    self.loaded = Some(Vec::new());
                    let earlier = security.failures.lock().insert(self.part, error.to_string());
                    if earlier.is_none() {
                        tracing::error!("keeping the previous credentials: {error}");
                    }
                }
            }
        }
    }

    /// False: the files have changed meanwhile.
    fn load(&self, security: &Security) -> Result<bool, SecurityError> {
        let _turn = security.reloading.lock();
        let is_stable = || self.read() == self.seen;
        let stored = match self.part {
            Part::Certificates => {
                let tls = security.read_tls()?;
                is_stable().then(|| security.loaded_tls.store(Arc::new(tls)))
            }
            Part::Users => {
                let users = security.read_users()?;
                is_stable().then(|| security.loaded_users.store(Arc::new(users)))
            }
        };
        Ok(stored.is_some())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_users_file_counts_once_it_rests_and_a_bad_one_never() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let write = |text: &str| std::fs::write(file.path(), text).unwrap();
        write("users: {a: {}}");
        let security = Security { users: Some(file.path().into()), ..Security::default() };
        security.reload().unwrap();
        let mut watched = Watched::all(&security).remove(0);
        let mut after = |text| {
            write(text);
            watched.poll(&security);
            let names =
                security.with_users(|it| it.users.keys().map(|it| it.to_string()).collect());
            (names, security.warnings().len())
        };
        let texts = ["users: {b: {}}", "users: {c: {}}", "users: {c: {}}", "users: {", "users: {"];
        let expected = [("a", 0), ("a", 0), ("c", 0), ("c", 0), ("c", 1)];
        assert_eq!(texts.map(&mut after), expected.map(|(name, count)| (name.to_string(), count)));
        assert_eq!([texts[2]; 2].map(after).map(|it| it.1), [1, 0]);
    }
}
