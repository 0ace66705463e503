//! All that can refuse a restore, checked before it creates a keyspace or writes a key.

use super::{Options, databases};
use crate::archive::Archive;
use crate::error::{ClusterError, During, RestoreError, Result, Step};
use crate::observer::{Observer, Pass};
use crate::transfer::key::fresh_stamp;
use crate::transfer::schema::{Description, Kind};
use crate::transfer::{PAGE_KEYS, Schema, Session};
use bytes::Bytes;
use quorate_api::atomic::{Atomic, Condition, Expiry, Update};
use quorate_api::cluster::CLUSTER_STATE;
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::{Detail, Scan};
use quorate_api::{Failure, Operation, Request};
use quorate_client::Route;
use std::sync::Arc;

pub struct Plan {
    /// The cluster, with the keyspaces that it is to get.
    pub target: Description,
    /// The backup's keyspaces that can have selected keys.
    pub needed: Vec<Keyspace>,
    /// Those of them that the cluster lacks.
    pub missing: Vec<Keyspace>,
}

/// The selected keys that come closest to the limits of a node.
#[derive(Default)]
struct Extremes {
    longest_key: Bytes,
    /// The longest one that is not linearizable at present, and so takes a level.
    with_level: Bytes,
    /// The key with the latest timestamp if that is in the future, and a context that has it.
    latest: Option<(Bytes, Bytes)>,
    /// The largest linearizable value that a rollback puts, with its key.
    largest_put: Option<(Bytes, Bytes)>,
}

pub fn plan(session: &Arc<Session>, archive: &Archive, options: &Options) -> Result<Plan> {
    let (mut target, manifest) = (Description::of(session)?, &archive.manifest);
    if options.overwrite || options.dry_run {
        target.default_conflict()?;
    }
    let mut needed = manifest.schema.keyspaces.clone();
    needed.retain(|it| options.selection.reaches(it, &manifest.source.prefix));
    let present = target.schema.clone();
    let needed =
        Vec::from_iter(needed.into_iter().map(|it| databases::suited(session, &present, it)));
    let missing = target.schema.adopt(&needed)?;
    options.bump.check(&target.schema.keyspaces)?;
    options.bump.prefixes().try_for_each(|prefix| check_role(&target, prefix))?;
    let extremes = check_records(archive, options, &present, &target, &*session.observer)?;
    session.runtime.block_on(probe(session, extremes))?;
    if !missing.is_empty() {
        check_creation(session, &target, &missing)?;
    }
    Ok(Plan { target, needed, missing })
}

fn check_role(target: &Description, key: &[u8]) -> Result<()> {
    match target.is_admin_of(key) {
        true => Ok(()),
        false => Err(RestoreError::NoAdmin(Bytes::copy_from_slice(key)).into()),
    }
}

/// Checks every part, and that each selected record will mean the same in the target.
fn check_records(
    archive: &Archive,
    options: &Options,
    present: &Schema,
    target: &Description,
    observer: &dyn Observer,
) -> Result<Extremes> {
    let (mut unmatched, mut found) = (options.selection.clone(), Extremes::default());
    let (kinds, mut latest) = (target.kinds(), fresh_stamp().time);
    let mut databases = databases::Check::new(&archive.manifest.schema, &target.schema);
    super::read(archive, observer, Pass::Check, |key, record| {
        if !options.selection.has(&key) {
            return Ok(());
        }
        unmatched.remove_matching(&key);
        check_role(target, &key)?;
        databases.key(&key, observer)?;
        let (was, is) = (archive.manifest.schema.describe(&key), target.schema.describe(&key));
        if was != is {
            let (was, is) = (was.into_owned(), is.into_owned());
            return Err(RestoreError::OtherStrategy { key, was, is }.into());
        }
        if key.len() > found.longest_key.len() {
            found.longest_key = key.clone();
        }
        if key.len() > found.with_level.len() && !present.is_linearizable(&key) {
            found.with_level = key.clone();
        }
        match kinds.of(&key) {
            Kind::Merged(resolver) => {
                let context = resolver.answer(&record, u64::MAX).context;
                if resolver.latest(&context) > latest && present.describe(&key) == is {
                    latest = resolver.latest(&context);
                    found.latest = Some((key, context));
                }
            }
            Kind::Linearizable if options.overwrite && present.is_linearizable(&key) => {
                let value = record.first().and_then(|it| it.payload).unwrap_or_default().value;
                if found.largest_put.as_ref().is_none_or(|(_, it)| value.len() > it.len()) {
                    found.largest_put = Some((key, record.share(value)));
                }
            }
            _ => {}
        }
        Ok(())
    })?;
    let unmatched = unmatched.options();
    if unmatched.is_empty() { Ok(found) } else { Err(RestoreError::Unmatched(unmatched).into()) }
}

/// Limits are settings of each node. So each gets requests that reach them, and change nothing.
async fn probe(session: &Session, extremes: Extremes) -> Result<()> {
    let Extremes { longest_key, with_level, latest, largest_put } = extremes;
    let request = |key: Bytes, operation, level, context| {
        let timeout_ms = session.options.timeout_ms;
        Request { key, operation, level, context, timeout_ms, sloppy: Some(false) }
    };
    let client = &session.client;
    let mut for_each_node = vec![(request(longest_key, Operation::Get, None, None), "key_bytes")];
    if let Some((key, value)) = largest_put {
        // No value meets this condition, since none expires later than never.
        let put = Atomic::new(Update::Put { value, expiry: Expiry::Never });
        let put = put.only_if(Condition::Shortens).into();
        for_each_node.push((request(key, put, None, None), "value_bytes"));
    }
    for node in client.members().into_iter().filter(|it| client.is_up(*it)) {
        for (request, limit) in &for_each_node {
            let refusal = refusal(session, request.clone(), Route::Node(node)).await;
            refusal.during(|| Step::CheckLimit { node, limit })?;
        }
    }
    if let Some((key, context)) = latest {
        let get = request(key, Operation::Get, None, Some(context));
        refusal(session, get, Route::Replica).await?;
    }
    let get = request(with_level, Operation::Get, session.options.level, None);
    refusal(session, get, Route::Replica).await
}

/// Fails only if the request is invalid. Other failures may pass, and the writes retry them.
async fn refusal(session: &Session, request: Request, route: Route) -> Result<()> {
    let key = request.key.clone();
    if key.is_empty() {
        return Ok(());
    }
    match session.client.call(request, route).await {
        Err(invalid @ Failure::Invalid(_)) => Err(invalid).during(|| Step::Key(key)),
        _ => Ok(()),
    }
}

fn check_creation(
    session: &Arc<Session>,
    target: &Description,
    missing: &[Keyspace],
) -> Result<()> {
    let members = session.runtime.block_on(session.client.describe_all());
    let replicas =
        members.require(CLUSTER_STATE).map_err(ClusterError::Inactive)?.settings.replicas;
    let down = members.nodes.iter().find(|(_, answer)| answer.is_err()).map(|(id, _)| id);
    let conflict = target.default_conflict().unwrap_or_default();
    for keyspace in missing {
        let checked = match (keyspace.check(replicas, &conflict), down) {
            (Err(invalid), _) => Err(RestoreError::InvalidKeyspace(invalid).into()),
            (_, Some(node)) => Err(RestoreError::MemberDown(*node).into()),
            _ => check_is_free(session, keyspace, &target.schema),
        };
        checked.during(|| Step::CheckKeyspace(keyspace.name.clone()))?;
    }
    Ok(())
}

/// Fails if the keyspace would take over a key that has a value.
fn check_is_free(session: &Arc<Session>, keyspace: &Keyspace, target: &Schema) -> Result<()> {
    let scan = Scan::new(keyspace.prefix.clone(), PAGE_KEYS, Detail::Keys);
    session.pages((Bytes::new(), scan), u64::MAX, |page| {
        let is_taken = |key: &&Bytes| Keyspace::of(key, &target.keyspaces) == Some(keyspace);
        let Some(key) = page.entries.iter().map(|it| &it.key).find(is_taken) else { return Ok(()) };
        Err(RestoreError::PrefixTaken(key.clone()).into())
    })
}
