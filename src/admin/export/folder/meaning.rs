//! Finds out what the records in a data folder mean. The identity says so. If it is lost, the
//! node's votes on the epochs do, or its node file.

use super::contents::Contents;
use crate::error::{Error, ExportError, Result};
use crate::observer::Observer;
use crate::transfer::Schema;
use quorate_api::cluster::{Agreement, SharedSettings};
use quorate_api::keyspace::Purge;
use quorate_config::Sources;
use quorate_folder::{FolderError, Known, known_of, purged_up_to};
use quorate_protocol::Settings;
use quorate_protocol::topology::EpochState;
use quorate_strategies::conflict::Record;
use serde_json::{Value, json};
use std::convert::Infallible;
use std::path::Path;

pub struct Meaning {
    pub schema: Schema,
    /// The default strategy with all its settings. Only the node file has them.
    pub conflict_settings: Option<Value>,
    /// The drops whose records this node has yet to remove.
    pub unfinished: Vec<Purge>,
}

impl Meaning {
    pub fn of(
        data: Option<&Path>,
        config: Option<&Path>,
        engine: &Path,
        contents: &Contents,
        observer: &dyn Observer,
    ) -> Result<Meaning> {
        let file = config.map(|it| Sources::from_file(it).load()).transpose();
        let file = file.map_err(|it| Error::NodeFile(Box::new(it)))?;
        let declared = file
            .as_ref()
            .map(|it| Settings::from_config(it, 0).shared().with_keyspaces(&it.cluster.keyspaces));
        let Known { settings, agreement } = match data.map_or(Ok(None), known_of) {
            Ok(Some(known)) => known,
            Ok(None) | Err(FolderError::Damaged { .. }) => {
                without_identity(contents, declared, observer)?
            }
            Err(error) => return Err(Error::DataFolder(Box::new(error))),
        };
        let mut unfinished = agreement.map(|it| it.purges).unwrap_or_default();
        let latest = unfinished.last().map_or(0, |it| it.revision);
        let Ok(done) = purged_up_to(engine, |key| Ok::<_, Infallible>(contents.mark(key)), latest);
        unfinished.retain(|it| it.revision > done);
        let conflict = file.as_ref().map(|it| &it.cluster.strategies.conflict);
        let name = |it: &_| SharedSettings::new(1, settings.partitioning.clone(), it).conflict;
        let conflict_settings = conflict.filter(|it| name(it) == settings.conflict);
        let conflict_settings = conflict_settings.map(|it| json!(it));
        let schema = Schema { keyspaces: settings.all_keyspaces(), conflict: settings.conflict };
        Ok(Meaning { schema, conflict_settings, unfinished })
    }
}

fn without_identity(
    contents: &Contents,
    declared: Option<SharedSettings>,
    observer: &dyn Observer,
) -> Result<Known> {
    let agreement = last_vote(contents);
    let source = match agreement {
        Some(_) => "the latest ones that this node has voted for",
        None => "those of the node file",
    };
    let settings = agreement.as_ref().map(|it| it.settings.clone()).or(declared);
    let settings = settings.ok_or(ExportError::NoIdentity)?;
    observer.warn(&format!(
        "the folder has no readable identity, so the keyspaces are taken to be {source}. The \
         values of any later one are wrong"
    ));
    Ok(Known { settings, agreement })
}

fn last_vote(contents: &Contents) -> Option<Agreement> {
    let agreements = contents.votes.values().filter_map(|stored| {
        let record = Record::decode(stored.clone()).ok()?;
        quorate_schema::json::read::<EpochState>(record.first()?.payload?.value).ok()?.agreement
    });
    agreements.max_by_key(|it| it.revision)
}
