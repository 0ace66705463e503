//! Agreement on the cluster id, the shared settings and the active features.
//!
//! A node that supports an inactive feature offers it to all members once a second. When the first
//! member holds a fresh offer from every other one, it proposes the features common to all.
//!
//! The first [`Agreement`] changes no behaviour, so it needs no new epoch: the committee decides it
//! in a write-once key of the present epoch. Every member has just stated, in that epoch, that it
//! knows no agreement, so none from an earlier epoch is in use. Each later revision is part of an
//! epoch, which orders it with membership changes and fences requests of nodes that missed it.

use super::Epochs;
use crate::cluster::topology::{ClusterState, EpochState};
use crate::health::view::View;
use crate::{Effect, Space};
use quorate_api::Message;
use quorate_api::cluster::{Agreement, Features, InactiveFeature, MAINTENANCE};
use quorate_api::peer::Offer;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// Between two equal offers, and between two proposals.
const REPEAT_US: u64 = 1_000_000;
/// An older offer does not count: its sender may have been rolled back.
const VALID_US: u64 = 3 * REPEAT_US;
/// Between two looks at whether the summary is too coarse.
const REFINEMENT_US: u64 = 5_000_000;

#[derive(Default)]
pub(super) struct Negotiation {
    /// Empty: this node takes no part.
    supported: Features,
    fingerprint: u64,
    agreement: Option<Agreement>,
    /// With the time of arrival.
    offers: BTreeMap<NodeId, (Offer, u64)>,
    sent: Option<(Offer, u64)>,
    next_proposal_us: u64,
    next_refinement_us: u64,
}

impl Negotiation {
    fn revision(&self) -> u64 {
        self.agreement.as_ref().map_or(0, |it| it.revision)
    }

    fn is_active(&self, feature: &str) -> bool {
        self.agreement.as_ref().is_some_and(|it| it.features.contains(feature))
    }
}

impl Epochs {
    pub fn negotiate(&mut self, supported: Features, fingerprint: u64, stored: Option<Agreement>) {
        self.negotiation =
            Negotiation { supported, fingerprint, agreement: stored, ..Negotiation::default() };
    }

    pub fn agreement(&self) -> Option<&Agreement> {
        self.negotiation.agreement.as_ref()
    }

    /// The peer may come back with another release.
    pub fn disconnected(&mut self, peer: NodeId) {
        self.negotiation.offers.remove(&peer);
    }

    /// Keeps a later revision of this cluster's agreement. Returns whether it was one.
    pub fn learn(&mut self, agreement: Agreement) -> bool {
        let is_news = agreement.revision > self.negotiation.revision()
            && agreement.unsupported(&self.negotiation.supported).is_none()
            && self.negotiation.agreement.as_ref().is_none_or(|own| own.id == agreement.id);
        if is_news {
            self.negotiation.agreement = Some(agreement);
        }
        is_news
    }

    pub fn require(&self, view: &View, feature: &str) -> Result<(), InactiveFeature> {
        if self.negotiation.is_active(feature) {
            return Ok(());
        }
        let supports = |id| self.offer_of(view, id).is_some_and(|it| it.features.contains(feature));
        let peers = view.peers().map(|id| (id, view.health(id).is_alive().then(|| supports(id))));
        let own = (view.settings.id, Some(self.negotiation.supported.contains(feature)));
        Err(InactiveFeature::new(feature, peers.chain([own])))
    }

    /// The offer of a peer's present process.
    fn offer_of(&self, view: &View, id: NodeId) -> Option<&Offer> {
        let (offer, at_us) = self.negotiation.offers.get(&id)?;
        let is_valid = view.now_us < at_us + VALID_US
            && offer.incarnation >= view.peer_clocks.heard(id, view.now_us).incarnation
            && view.health(id).is_alive();
        is_valid.then_some(offer)
    }

    /// Sends this node's offer if it is due, and proposes what all members have offered.
    pub fn offer_features(&mut self, view: &View, out: &mut Vec<Effect>) {
        let negotiation = &self.negotiation;
        if negotiation.supported.iter().all(|it| negotiation.is_active(it)) {
            return;
        }
        let mut offer = Offer::default();
        (offer.incarnation, offer.epoch) = (view.boot.incarnation, view.epoch());
        (offer.revision, offer.features) = (negotiation.revision(), negotiation.supported.clone());
        offer.is_ready = view.is_ready() && view.replica.space < Space::Critical;
        let is_due = |(sent, at_us): &(Offer, u64)| *sent != offer || view.now_us >= *at_us;
        if negotiation.sent.as_ref().is_none_or(is_due) {
            let message = Message::Offer(offer.clone());
            out.extend(view.peers().map(|to| Effect::Send { to, message: message.clone() }));
            self.negotiation.sent = Some((offer.clone(), view.now_us + REPEAT_US));
        }
        if view.now_us >= self.negotiation.next_proposal_us
            && let Some(state) = self.activation(view, &offer)
        {
            self.negotiation.next_proposal_us = view.now_us + REPEAT_US;
            self.propose(view, state, None);
        }
    }

    /// The state with more active features, if this node should propose one now.
    fn activation(&self, view: &View, own: &Offer) -> Option<EpochState> {
        let is_first = view.settings.topology.members.first()?.id == view.settings.id;
        if !is_first || !own.is_ready || self.proposed.is_some() || view.settings.next.is_some() {
            return None;
        }
        let fits =
            |it: &&Offer| it.is_ready && it.epoch == own.epoch && it.revision == own.revision;
        let mut common = own.features.clone();
        for id in view.peers() {
            common = &common & &self.offer_of(view, id).filter(fits)?.features;
        }
        if common.iter().all(|it| self.negotiation.is_active(it)) {
            return None;
        }
        let (epoch, agreement) = match self.agreement().cloned() {
            Some(mut agreement) => {
                agreement.revision += 1;
                agreement.features.extend(common);
                (own.epoch + 1, agreement)
            }
            // The actor is drawn anew at each start, even if the node file fixes the seed.
            None => {
                let (id, fingerprint) = (view.boot.actor, self.negotiation.fingerprint);
                (own.epoch, Agreement::new(id, fingerprint, common, self.shared_settings().clone()))
            }
        };
        let members = ClusterState { epoch, ..view.cluster_state() };
        Some(EpochState { members, agreement: Some(agreement) })
    }

    /// The next revision of the agreement, with a feature that some members activate without the
    /// others.
    ///
    /// # Errors
    /// Unless it is active, or they have all just offered it in this state.
    pub(super) fn agreement_among(
        &self,
        view: &View,
        members: &BTreeSet<NodeId>,
        feature: &str,
    ) -> Result<Agreement, String> {
        let (negotiation, revision) = (&self.negotiation, self.negotiation.revision());
        let mut features = Features::new();
        if !negotiation.is_active(feature) {
            features.clone_from(&negotiation.supported);
            for &id in members.iter().filter(|id| **id != view.settings.id) {
                let fits = |it: &&Offer| {
                    (it.epoch, it.revision) == (view.epoch(), revision)
                        && it.features.contains(feature)
                };
                let why = || format!("{id} has not offered the feature `{feature}`; upgrade it");
                features =
                    &features & &self.offer_of(view, id).filter(fits).ok_or_else(why)?.features;
            }
        }
        let first = || {
            let (id, settings) = (view.boot.actor, self.shared_settings().clone());
            Agreement::new(id, negotiation.fingerprint, Features::new(), settings)
        };
        let mut agreement = self.agreement().cloned().unwrap_or_else(first);
        agreement.revision = revision + 1;
        agreement.features.extend(features);
        Ok(agreement)
    }

    pub fn is_active(&self, feature: &str) -> bool {
        self.negotiation.is_active(feature)
    }

    /// Proposes finer summaries, if this node's has outgrown its records.
    pub fn refine(&mut self, view: &View, wanted: impl FnOnce() -> Option<u8>) {
        let is_calm =
            self.proposed.is_none() && view.settings.next.is_none() && self.fenced().is_none();
        if view.now_us < self.negotiation.next_refinement_us || !is_calm {
            return;
        }
        self.negotiation.next_refinement_us = view.now_us + REFINEMENT_US;
        if self.is_active(MAINTENANCE)
            && let Some(steps) = wanted().filter(|_| view.is_ready())
        {
            self.revise(view, |next| next.refinement = steps);
        }
    }

    pub fn offered(&mut self, view: &View, from: NodeId, offer: Offer, out: &mut Vec<Effect>) {
        if offer.revision < self.negotiation.revision() {
            self.tell(view, from, out);
        }
        self.negotiation.offers.insert(from, (offer, view.now_us));
    }
}
