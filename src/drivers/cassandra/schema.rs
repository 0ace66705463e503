//! Creates the load's keyspace and table, or checks that existing ones fit the experiment.

use super::Options;
use super::client::Failed;
use crate::Endpoints;
use scylla::client::session::Session;
use scylla::cluster::metadata::Strategy;
use std::collections::{BTreeMap, BTreeSet};

const TABLE: &str = "quorate_records";

/// The replication factor that an experiment asks for.
pub struct Replicas {
    pub n: usize,
    /// If it names a number for each data centre.
    pub per_center: Option<BTreeMap<String, usize>>,
    /// The experiment's name for the data centre of a plain N.
    pub center: Option<String>,
}

impl Replicas {
    /// The replicas in each data centre. A plain N applies to the `only` one.
    pub fn factors(&self, only: &str) -> BTreeMap<String, usize> {
        let plain = || [(self.center.as_deref().unwrap_or(only).to_string(), self.n)].into();
        self.per_center.clone().unwrap_or_else(plain)
    }
}

/// Returns the table's full name.
pub async fn prepare(
    session: &Session,
    it @ Options { keyspace, replicas, .. }: &Options,
    Endpoints { started, .. }: &Endpoints,
) -> Result<String, Failed> {
    let state = session.get_cluster_state();
    let found = state.get_keyspace(keyspace);
    let lacks_table = found.is_none_or(|it| !it.tables.contains_key(TABLE));
    if lacks_table && it.needs_table {
        let cure = "correct `keyspace`, or load the records first";
        return Err(format!("there is no table {keyspace}.{TABLE}; {cure}").into());
    }
    match found {
        Some(found) => check(keyspace, &found.strategy, replicas.n)?,
        None => {
            let centers = state.get_nodes_info().iter().filter_map(|it| it.datacenter.as_deref());
            let replication = replication(replicas, &Vec::from_iter(centers))?;
            let create = format!("CREATE KEYSPACE IF NOT EXISTS \"{keyspace}\" WITH {replication}");
            session.query_unpaged(create, ()).await?;
        }
    }
    let table = format!("\"{keyspace}\".{TABLE}");
    if lacks_table {
        let mut create = format!("CREATE TABLE IF NOT EXISTS {table} (k blob PRIMARY KEY, v blob)");
        if !started.is_empty() {
            let repair = if it.has_blocking_repair { "BLOCKING" } else { "NONE" };
            create += &format!(
                " WITH compression = {{'enabled': false}} AND speculative_retry = '{}ms' AND \
                 compaction = {{'class': 'UnifiedCompactionStrategy'}} AND \
                 read_repair = '{repair}'",
                it.hedge_ms
            );
        }
        session.query_unpaged(create, ()).await?;
    }
    Ok(table)
}

/// `centers` has the data centre of each node.
fn replication(replicas: &Replicas, centers: &[&str]) -> Result<String, String> {
    let names = Vec::from_iter(BTreeSet::from_iter(centers.iter().copied()));
    if names.len() > 1 && replicas.per_center.is_none() {
        let names = names.join(", ");
        return Err(format!(
            "it has the data centres {names}; name them in `cluster.replication.n`"
        ));
    }
    let mut text = "replication = {'class': 'NetworkTopologyStrategy'".to_string();
    for (name, n) in replicas.factors(names.first().unwrap_or(&"")) {
        let nodes = centers.iter().filter(|it| **it == name).count();
        if nodes < n {
            return Err(format!(
                "`cluster.replication.n` is {n} in the data centre {name}; allowed: at most its \
                 number of nodes, {nodes}"
            ));
        }
        text += &format!(", '{}': {n}", name.replace('\'', "''"));
    }
    Ok(text + "}")
}

/// Levels, checks and the report rest on N.
fn check(keyspace: &str, strategy: &Strategy, n: usize) -> Result<(), String> {
    let found = match strategy {
        Strategy::SimpleStrategy { replication_factor } => *replication_factor,
        Strategy::NetworkTopologyStrategy { datacenter_repfactors: it } => it.values().sum(),
        _ => return Err(format!("the keyspace `{keyspace}` is not replicated; choose another")),
    };
    (found == n).then_some(()).ok_or(format!(
        "the keyspace `{keyspace}` has N={found}, and `cluster.replication.n` is {n}; change that, \
         or choose another `keyspace`"
    ))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_keyspace_is_created_only_where_its_replicas_fit() {
        let three = Replicas { n: 3, per_center: None, center: None };
        let on = |centers: &[&str]| replication(&three, centers);
        assert!(on(&["o'hare"; 3]).unwrap().ends_with(", 'o''hare': 3}"));
        assert!(on(&["a"; 2]).unwrap_err().ends_with("nodes, 2"));
        assert!(on(&["a", "a", "a", "b"]).unwrap_err().contains("centres a, b;"));
    }
}
