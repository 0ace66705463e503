//! The keyspaces that this node was asked to create, by operators or by its file.
//!
//! Only the agreement says what became of one, so a repeated or concurrent request is harmless.
//! A node remembers which of its file's met existing keys. Otherwise each start would fence those.

use super::Epochs;
use super::fence::{CANCELLED, REPEAT_US, patience_us};
use crate::cluster::storage;
use crate::health::view::View;
use crate::io::tickets::REFUSALS;
use crate::{ClientTag, Effect};
use bytes::Bytes;
use quorate_api::cluster::Agreement;
use quorate_api::keyspace::{Creation, KEYSPACE_CHANGES, Keyspace, Obstacle};
use quorate_api::{Failure, Reply};

pub(super) const MAX_WAITING: usize = 256;
/// The pause before another attempt at a keyspace of the node file.
const RETRY_US: u64 = 5_000_000;

#[derive(Default)]
pub(super) struct Creations {
    open: Vec<Requested>,
    /// Why keyspaces of the node file were refused.
    refused: Vec<String>,
    /// Those keyspaces, in the same order.
    ignored: Vec<Keyspace>,
    verdicts: Verdicts,
}

/// The keyspaces of the node file that a fence has refused, with the reasons.
#[derive(Default)]
enum Verdicts {
    #[default]
    OnDisk,
    Loading,
    Known(Vec<(Keyspace, String)>),
}

impl Creations {
    pub fn tags(&self) -> impl Iterator<Item = ClientTag> {
        self.open.iter().filter_map(|it| it.tag)
    }
}

struct Requested {
    keyspace: Keyspace,
    /// None: it is from the node file.
    tag: Option<ClientTag>,
    /// Obstacles up to this revision are those of earlier attempts.
    revision: u64,
    /// Since when it has waited for a fence.
    since_us: u64,
    propose_at_us: u64,
}

impl Epochs {
    /// Begins to create these keyspaces of the node file.
    pub fn declare_keyspaces(&mut self, now_us: u64, keyspaces: &[Keyspace]) {
        self.creations.open =
            keyspaces.iter().map(|it| self.requested(it.clone(), None, now_us)).collect();
    }

    pub fn refused_keyspaces(&self) -> &[String] {
        &self.creations.refused
    }

    /// Why a keyspace of the node file is not active.
    pub fn keyspace_problem(&self, view: &View) -> Option<String> {
        let (Creations { open, refused, ignored, .. }, agreed) =
            (&self.creations, self.shared_settings());
        let is_missing = |it: &Keyspace| {
            it.exists_in(&agreed.all_keyspaces()) != Ok(true) && !self.has_retired(it)
        };
        if let Some((_, why)) = ignored.iter().zip(refused).find(|it| is_missing(it.0)) {
            return Some(format!("ignores a keyspace of its file: {why}"));
        }
        let keyspace = &open.iter().find(|it| it.tag.is_none())?.keyspace;
        let (name, why) = (&keyspace.name, self.hindrance(view, keyspace.feature())?);
        Some(format!("waits to create keyspace `{name}` of its file: {why}"))
    }

    /// Whether the cluster has altered or dropped a keyspace with this definition.
    pub fn has_retired(&self, keyspace: &Keyspace) -> bool {
        self.agreement().is_some_and(|it| it.has_retired(keyspace))
    }

    /// If they cannot be read, the keyspaces are tried once more.
    pub fn loaded_refusals(&mut self, saved: Result<Option<Bytes>, String>) {
        let saved = saved.ok().flatten().and_then(|it| quorate_schema::json::read(&it).ok());
        self.creations.verdicts = Verdicts::Known(saved.unwrap_or_default());
    }

    /// Whether a keyspace of the node file may be tried now.
    fn may_try(&mut self, keyspace: &Keyspace, out: &mut Vec<Effect>) -> Result<bool, Failure> {
        match &self.creations.verdicts {
            Verdicts::Known(all) => match all.iter().find(|it| it.0 == *keyspace) {
                Some((_, why)) => Err(Failure::Invalid(why.clone())),
                None => Ok(true),
            },
            Verdicts::Loading => Ok(false),
            Verdicts::OnDisk => {
                self.creations.verdicts = Verdicts::Loading;
                let (key, expires_us) = (storage::REFUSED, u64::MAX);
                out.push(Effect::Load { ticket: REFUSALS, key, expires_us });
                Ok(false)
            }
        }
    }

    /// Returns the reason, with the way out.
    fn remember(&mut self, keyspace: &Keyspace, why: String, out: &mut Vec<Effect>) -> String {
        let why = format!("{why}. Only `quorate keyspace create` tries it again");
        if let Verdicts::Known(all) = &mut self.creations.verdicts {
            all.push((keyspace.clone(), why.clone()));
            let record = serde_json::to_vec(all).unwrap_or_default();
            out.push(Effect::note(storage::REFUSED, record.into()));
        }
        why
    }

    fn requested(&self, keyspace: Keyspace, tag: Option<ClientTag>, since_us: u64) -> Requested {
        let revision = self.agreement().map_or(0, |it| it.revision);
        Requested { keyspace, tag, revision, since_us, propose_at_us: since_us }
    }

    /// Queues an operator's request for [`Self::tend_creations`].
    pub fn create_keyspace(
        &mut self,
        now_us: u64,
        tag: ClientTag,
        keyspace: Keyspace,
    ) -> Result<(), Failure> {
        if self.creations.open.len() >= MAX_WAITING {
            let what = format!("{MAX_WAITING} keyspaces are waiting to be created");
            return Err(Failure::Overloaded { what });
        }
        self.creations.open.push(self.requested(keyspace, Some(tag), now_us));
        Ok(())
    }

    /// Does what is due for all keyspaces that are being created. Returns those of the node file
    /// that are now active or refused.
    pub fn tend_creations(&mut self, view: &View, out: &mut Vec<Effect>) -> Vec<Keyspace> {
        let mut settled = Vec::new();
        for mut requested in std::mem::take(&mut self.creations.open) {
            match (self.pursue(view, &mut requested, out), requested.tag) {
                (Ok(false), _) => self.creations.open.push(requested),
                (result, Some(tag)) => {
                    let done = |_| Reply::Written { context: Bytes::new(), stand_ins: 0 };
                    out.push(Effect::Reply { tag, reply: result.map_or_else(Reply::Failed, done) });
                }
                (Err(Failure::Refused { .. }), None) => {
                    self.creations.open.push(self.requested(
                        requested.keyspace,
                        None,
                        view.now_us + RETRY_US,
                    ));
                }
                (result, None) => {
                    settled.push(requested.keyspace.clone());
                    if let Err(Failure::Invalid(why)) = result {
                        self.creations.refused.push(why);
                        self.creations.ignored.push(requested.keyspace);
                    }
                }
            }
        }
        settled
    }

    /// Takes the next step. Returns whether the keyspace is active.
    fn pursue(
        &mut self,
        view: &View,
        requested: &mut Requested,
        out: &mut Vec<Effect>,
    ) -> Result<bool, Failure> {
        let keyspace = &requested.keyspace;
        if requested.tag.is_none() && self.has_retired(keyspace) {
            return Ok(true);
        }
        let valid = keyspace.check(view.settings.replication.n, &view.settings.conflict);
        valid.map_err(|it| Failure::Invalid(it.to_string()))?;
        if keyspace.exists_in(&self.shared_settings().all_keyspaces()).map_err(Failure::Invalid)? {
            let may_purge =
                view.keyspaces.is_void(keyspace.prefix.as_bytes()) && !view.replica.read_only;
            return Ok(requested.tag.is_none() || !may_purge);
        }
        if requested.tag.is_none() && !self.may_try(keyspace, out)? {
            return Ok(false);
        }
        let failed = |why: String| format!("cannot create keyspace `{}`: {why}", keyspace.name);
        let unavailable = |why, maybe_done| Failure::Refused {
            acks: 0,
            needed: 0,
            reason: failed(why),
            maybe_done,
        };
        let creation = self.agreement().and_then(|it| it.creation.as_ref());
        let own =
            creation.filter(|it| it.keyspace == *keyspace && it.revision > requested.revision);
        match own.and_then(|it| it.obstacle.as_ref()) {
            _ if own.is_some_and(|it| it.is_cancelled) => {
                return Err(Failure::Invalid(failed(CANCELLED.to_string())));
            }
            Some(it @ Obstacle::HasKeys(_)) => {
                let old = self.require(view, KEYSPACE_CHANGES).err();
                let why = old.map_or(String::new(), |old| format!(". Tombstones count, as {old}"));
                let why = failed(format!("{it}{why}"));
                let why =
                    if requested.tag.is_none() { self.remember(keyspace, why, out) } else { why };
                return Err(Failure::Invalid(why));
            }
            Some(it @ Obstacle::NotDurable(_)) => {
                return Err(Failure::Invalid(failed(it.to_string())));
            }
            Some(passing) => return Err(unavailable(passing.to_string(), false)),
            None => {}
        }
        let hindrance = self.hindrance(view, keyspace.feature());
        if self.fenced().is_some() && hindrance.is_none() {
            requested.since_us = requested.since_us.max(view.now_us);
        } else if requested.tag.is_some() && view.now_us > requested.since_us + patience_us(view) {
            let maybe_done =
                self.fenced().is_some() || requested.propose_at_us > requested.since_us;
            let why = hindrance.unwrap_or_else(|| "the members have not decided in time".into());
            return Err(unavailable(why, maybe_done));
        } else if hindrance.is_none()
            && self.proposed.is_none()
            && view.now_us >= requested.propose_at_us
        {
            requested.propose_at_us = view.now_us + REPEAT_US;
            let fence = |it: &mut Agreement| {
                it.creation = Some(Creation::new(keyspace.clone(), it.revision, None).into());
            };
            self.revise(view, fence);
        }
        Ok(false)
    }

    /// Why a change that needs all members and this feature would be in vain now.
    pub(super) fn hindrance(&self, view: &View, feature: &str) -> Option<String> {
        let is_unfit = |id| !view.health(id).is_alive() || view.peer_reports.is_rebuilding(id);
        let down = view.peers().find(|id| is_unfit(*id)).map(Obstacle::Unavailable);
        let obstacle = down.or(view.settings.next.as_ref().map(|_| Obstacle::Moving));
        let inactive = self.require(view, feature).err().map(|it| it.to_string());
        let unready = || view.why_not_ready().map(str::to_string);
        inactive.or(obstacle.map(|it| it.to_string())).or_else(unready)
    }
}
