//! Decides from two hellos whether their nodes may exchange messages.

use quorate_api::cluster::{Hello, TooOld};
use quorate_strategies::NodeId;

/// Why two nodes do not link.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum Mismatch {
    #[error("{0}")]
    Format(String),
    #[error("{0}: {1}")]
    Release(NodeId, TooOld),
    #[error(
        "{peer} has the data of cluster {theirs}, and {own} that of cluster {ours}. Stop the node \
         with the wrong backup or volume, keep that folder, and give it its own or a new one"
    )]
    Cluster { peer: NodeId, theirs: u64, own: NodeId, ours: u64 },
    #[error(
        "{node} runs quorate {version}, which lacks the feature `{feature}` that this cluster has \
         activated; upgrade {node}"
    )]
    Feature { node: NodeId, version: String, feature: String },
}

/// This node, as far as admission depends on it.
pub struct Own<'a> {
    pub id: NodeId,
    pub hello: &'a Hello,
    pub fingerprint: u64,
    /// An empty node takes the id of whichever cluster its file leads to.
    pub has_data: bool,
}

pub fn check(own: &Own, peer: NodeId, hello: Option<&Hello>) -> Result<(), Mismatch> {
    let hello = Hello::check_release(hello).map_err(|why| Mismatch::Release(peer, why))?;
    own.hello.common_format(hello).map_err(Mismatch::Format)?;
    if let Some(theirs) = &hello.agreement {
        let (ours, is_same) = match own.hello.cluster_id() {
            Some(id) => (id, id == theirs.id),
            None => (own.fingerprint, !own.has_data || own.fingerprint == theirs.fingerprint),
        };
        if !is_same {
            return Err(Mismatch::Cluster { peer, theirs: theirs.id, own: own.id, ours });
        }
    }
    check_features(own.hello, peer, hello).and(check_features(hello, own.id, own.hello))
}

/// Whether `node` supports all features that are active at `member`.
pub fn check_features(member: &Hello, node: NodeId, hello: &Hello) -> Result<(), Mismatch> {
    let lacking = member.agreement.as_ref().and_then(|it| it.unsupported(&hello.features));
    lacking.map_or(Ok(()), |feature| {
        Err(Mismatch::Feature { node, version: hello.version.clone(), feature: feature.into() })
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_api::cluster::{Agreement, SharedSettings, supported_features};

    fn member(id: u64, fingerprint: u64) -> Hello {
        let settings = SharedSettings::new(3, Default::default(), &Default::default());
        Hello::new(Some(Agreement::new(id, fingerprint, supported_features(), settings)))
    }

    fn link(hello: &Hello, has_data: bool, peer: &Hello) -> Result<(), Mismatch> {
        check(&Own { id: NodeId(1), hello, fingerprint: 7, has_data }, NodeId(2), Some(peer))
    }

    #[test]
    fn a_release_before_0_4_0_is_refused_although_no_feature_is_active() {
        let own = Own { id: NodeId(1), hello: &Hello::new(None), fingerprint: 7, has_data: true };
        let old =
            Hello { version: "0.3.0".into(), features: Default::default(), ..Hello::new(None) };
        for hello in [None, Some(&old)] {
            let error = check(&own, NodeId(2), hello).unwrap_err().to_string();
            assert!(error.starts_with("n2: ") && error.contains("roll to 0.4.0 first"), "{error}");
        }
    }

    #[test]
    fn releases_mix_until_a_feature_is_active() {
        let mut last = Hello { version: "0.4.0".into(), ..Hello::new(None) };
        last.features.remove(quorate_api::guard::GUARDS);
        assert_eq!(link(&Hello::new(None), true, &last), Ok(()));
        let error = link(&member(1, 7), true, &last).unwrap_err().to_string();
        assert!(error.starts_with("n2 runs quorate 0.4.0, which lacks"), "{error}");

        let mut later = member(1, 7);
        later.formats.insert(10);
        later.features.insert("later".into());
        assert_eq!(link(&member(1, 7), true, &later), Ok(()));
        later.agreement.as_mut().unwrap().features.insert("later".into());
        let refused = link(&member(1, 7), true, &later);
        assert!(matches!(refused, Err(Mismatch::Feature { node: NodeId(1), .. })));
        later.formats.remove(&9);
        assert!(matches!(link(&member(1, 7), true, &later), Err(Mismatch::Format(_))));
    }

    #[test]
    fn data_without_an_id_takes_only_that_of_its_own_cluster() {
        let without = Hello::new(None);
        assert_eq!(link(&without, true, &member(1, 7)), Ok(()));
        assert_eq!(link(&without, false, &member(1, 8)), Ok(()));
        assert!(matches!(link(&without, true, &member(1, 8)), Err(Mismatch::Cluster { .. })));
        assert!(matches!(link(&member(2, 7), false, &member(1, 7)), Err(Mismatch::Cluster { .. })));
    }
}
