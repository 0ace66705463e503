//! Creates the load's keyspace and table, or checks that existing ones fit the experiment.

use super::Cassandra;
use super::client::Failed;
use crate::settings::spec::ClusterSpec;
use crate::settings::target::Servers;
use scylla::client::session::Session;
use scylla::cluster::metadata::Strategy;
use std::collections::{BTreeMap, BTreeSet};

const TABLE: &str = "quorate_records";

/// The replicas in each data centre. A plain N applies to the `only` one.
pub fn factors(cluster: &ClusterSpec, only: &str) -> BTreeMap<String, usize> {
    let it = &cluster.replication;
    let named = cluster.centers().pop().filter(|it| !it.is_empty());
    match it.is_per_center() {
        true => it.data_centers.clone(),
        false => [(named.unwrap_or(only.to_string()), it.n)].into(),
    }
}

/// Returns the table's full name.
pub async fn prepare(
    session: &Session,
    Cassandra { keyspace, .. }: &Cassandra,
    Servers { cluster, started, .. }: &Servers<'_>,
    needs_table: bool,
) -> Result<String, Failed> {
    let state = session.get_cluster_state();
    let found = state.get_keyspace(keyspace);
    let lacks_table = found.is_none_or(|it| !it.tables.contains_key(TABLE));
    if lacks_table && needs_table {
        let cure = "correct `keyspace`, or load the records first";
        return Err(format!("there is no table {keyspace}.{TABLE}; {cure}").into());
    }
    match found {
        Some(found) => check(keyspace, &found.strategy, cluster.replication.n)?,
        None => {
            let centers = state.get_nodes_info().iter().filter_map(|it| it.datacenter.as_deref());
            let replication = replication(cluster, &Vec::from_iter(centers))?;
            let create = format!("CREATE KEYSPACE IF NOT EXISTS \"{keyspace}\" WITH {replication}");
            session.query_unpaged(create, ()).await?;
        }
    }
    let table = format!("\"{keyspace}\".{TABLE}");
    if lacks_table {
        let mut create = format!("CREATE TABLE IF NOT EXISTS {table} (k blob PRIMARY KEY, v blob)");
        if !started.is_empty() {
            let repair = if cluster.replication.read_repair.blocks() { "BLOCKING" } else { "NONE" };
            create += &format!(
                " WITH compression = {{'enabled': false}} AND speculative_retry = '{}ms' AND \
                 compaction = {{'class': 'UnifiedCompactionStrategy'}} AND \
                 read_repair = '{repair}'",
                cluster.timing.hedge_ms
            );
        }
        session.query_unpaged(create, ()).await?;
    }
    Ok(table)
}

/// `centers` has the data centre of each node.
fn replication(cluster: &ClusterSpec, centers: &[&str]) -> Result<String, String> {
    let names = Vec::from_iter(BTreeSet::from_iter(centers.iter().copied()));
    if names.len() > 1 && !cluster.replication.is_per_center() {
        let names = names.join(", ");
        return Err(format!(
            "it has the data centres {names}; name them in `cluster.replication.n`"
        ));
    }
    let mut text = "replication = {'class': 'NetworkTopologyStrategy'".to_string();
    for (name, n) in factors(cluster, names.first().unwrap_or(&"")) {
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
        let on = |centers: &[&str]| replication(&ClusterSpec::default(), centers);
        assert!(on(&["o'hare"; 3]).unwrap().ends_with(", 'o''hare': 3}"));
        assert!(on(&["a"; 2]).unwrap_err().ends_with("nodes, 2"));
        assert!(on(&["a", "a", "a", "b"]).unwrap_err().contains("centres a, b;"));
    }
}
