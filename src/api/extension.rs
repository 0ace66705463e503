//! The open set of messages between nodes.
//!
//! [`Message`] is exhaustive, so a new message is a variant of [`Extension`]. It travels in the
//! envelope [`Message::Topology`], as a prefix and a body. Every release ignores a prefix that it
//! does not know.

use crate::cluster::{Features, Hello};
use crate::factor::Factor;
use crate::internal::blocks::{AskBlock, Block};
use crate::placement::PlacementState;
use crate::rebalance::{Measure, Measured};
use crate::{Ballot, Message};
use bytes::{Buf, BufMut, Bytes};
use quorate_strategies::Member;
use quorate_strategies::detection::MESSAGE_BYTES;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// Each line has a variant, its prefix, and its class. A released prefix or body never changes,
/// except that JSON may gain optional fields.
macro_rules! extensions {
    ($($(#[$about:meta])* $name:ident($body:ty) = $prefix:literal, $class:ident;)+) => {
        /// A message between nodes. `into` puts it in its envelope.
        #[derive(Clone, Debug, PartialEq)]
        #[non_exhaustive]
        pub enum Extension {
            $($(#[$about])* $name($body),)+
        }

        /// An [`Extension`] without its body.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Kind {
            $($name,)+
        }

        impl Kind {
            /// Reads only the prefix. None: no extension, or one of a later release.
            pub fn of(message: &Message) -> Option<Kind> {
                match open(message)?.0 {
                    $($prefix => Some(Kind::$name),)+
                    _ => None,
                }
            }

            fn class(self) -> Class {
                match self {
                    $(Kind::$name => Class::$class,)+
                }
            }
        }

        impl Extension {
            /// None: no extension, or one of a later release.
            ///
            /// # Errors
            /// If the body is malformed.
            pub fn decode(message: &Message) -> Result<Option<Extension>, String> {
                match open(message) {
                    $(Some(($prefix, body)) => Ok(Some(Extension::$name(Body::decode(body)?))),)+
                    _ => Ok(None),
                }
            }
        }

        impl From<Extension> for Message {
            fn from(extension: Extension) -> Message {
                let mut state = Vec::new();
                match extension {
                    $(Extension::$name(body) => {
                        state.extend_from_slice($prefix);
                        body.encode(&mut state);
                    })+
                }
                Message::Topology { state: state.into() }
            }
        }
    };
}

extensions! {
    /// Sent to a peer with an older epoch or agreement.
    Epoch(EncodedEpoch) = b"", Control;
    /// Begins a connection, in a batch of its own.
    Hello(Box<Hello>) = b"hello ", Control;
    /// Sent to all members while the sender supports a feature that is not active.
    Offer(Offer) = b"offer ", Control;
    /// Sent to all members while the prefix of a keyspace is fenced.
    Fenced(FenceProgress) = b"fenced ", Control;
    /// Sent to all survivors of a recovery.
    Vote(Vote) = b"vote ", Write;
    /// Sent to all members before a change that moves ranges is proposed.
    Intent(Intent) = b"intent ", Other;
    /// Sent to all members while a rebalance is being planned.
    Measure(Measure) = b"measure ", Control;
    /// Its answer.
    Measured(Measured) = b"measured ", Other;
    /// Stands for [`Message::Records`] where a page begins or ends among the keys of one token.
    Hashes(Hashes) = b"hashes ", Other;
    /// Precedes an answer to a read, if the selection strategy observes replicas.
    Load(Load) = b"load ", Answer;
    /// Asks for a [`Load`].
    Probe(Probe) = b"probe ", Read;
    /// From the failure detector of one node to that of another.
    Detector(Detector) = b"detector ", Control;
    /// Precedes [`Message::InEpoch`] if the sender lacks data, but its folder knows the epoch.
    Witness(Witness) = b"witness ", Control;
    /// Sent to the watchers of a node whose disk has come further.
    Mark(Mark) = b"mark ", Control;
    /// Sent to the watchers of a node whose wall clock has stepped forward.
    AskTime(AskTime) = b"ask_time ", Control;
    /// Its answer.
    Time(Time) = b"time ", Control;
    /// Asks for the records of some ranges, like [`Message::FetchMissing`].
    #[doc(hidden)]
    AskBlock(AskBlock) = b"ask_block ", Other;
    /// Its answer.
    #[doc(hidden)]
    Block(Block) = b"block ", Other;
}

/// Splits an envelope. A prefix is lower-case letters and `_`, followed by a space.
fn open(message: &Message) -> Option<(&[u8], Bytes)> {
    let Message::Topology { state } = message else { return None };
    let word = state.iter().take_while(|it| matches!(it, b'a'..=b'z' | b'_')).count();
    let end = if word == 0 { 0 } else { state.len().min(word + 1) };
    Some((&state[..end], state.slice(end..)))
}

/// JSON, unless a type implements this itself.
pub(crate) trait Body: Sized {
    fn encode(self, out: &mut Vec<u8>);
    fn decode(body: Bytes) -> Result<Self, String>;
}

impl<T: Serialize + DeserializeOwned> Body for T {
    fn encode(self, out: &mut Vec<u8>) {
        out.extend(serde_json::to_vec(&self).unwrap_or_default());
    }

    fn decode(body: Bytes) -> Result<T, String> {
        serde_json::from_slice(&body).map_err(|error| error.to_string())
    }
}

/// The members and the agreement of the sender's epoch, as the protocol's `EpochState` encodes
/// them.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct EncodedEpoch {
    pub json: Bytes,
}

impl From<Bytes> for EncodedEpoch {
    fn from(json: Bytes) -> Self {
        EncodedEpoch { json }
    }
}

impl Body for EncodedEpoch {
    fn encode(self, out: &mut Vec<u8>) {
        out.put(self.json);
    }

    fn decode(json: Bytes) -> Result<Self, String> {
        Ok(json.into())
    }
}

/// The features that a node supports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Offer {
    pub incarnation: u64,
    pub epoch: u64,
    /// Of the sender's agreement. 0: it has none.
    pub revision: u64,
    pub features: Features,
    /// It has its data and can store an agreement.
    pub is_ready: bool,
}

/// The sender is in a fenced epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FenceProgress {
    pub epoch: u64,
    /// It has searched its disk, and nothing under the prefix is an obstacle.
    pub is_clear: bool,
    /// It has records there that show no value.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_remnants: bool,
}

impl FenceProgress {
    pub fn new(epoch: u64, is_clear: bool) -> Self {
        FenceProgress { epoch, is_clear, has_remnants: false }
    }
}

/// A Prepare or an Accept for the epoch after `epoch`, with the usual answers. Any member takes it,
/// also one outside the committee or with an empty disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Vote {
    pub id: u64,
    pub epoch: u64,
    /// Its number and its actor.
    pub ballot: (u64, u64),
    /// The encoded record to accept. None: promise the ballot.
    pub record: Option<Vec<u8>>,
}

impl Vote {
    pub fn new(id: u64, epoch: u64, ballot: Ballot, record: Option<Vec<u8>>) -> Self {
        Vote { id, epoch, ballot: (ballot.number, ballot.actor), record }
    }
}

/// The members and the replication factor of a coming epoch. The receiver may compute their
/// placement ahead.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Intent {
    pub members: Vec<Member>,
    pub factor: Factor,
    #[serde(default, skip_serializing_if = "PlacementState::is_empty")]
    pub placement: PlacementState,
}

impl Intent {
    pub fn new(members: Vec<Member>, factor: Factor) -> Self {
        Intent { members, factor, placement: PlacementState::default() }
    }
}

/// The hashes of the sender's records between two storage keys, both excluded.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Hashes {
    pub epoch: u64,
    pub after: Bytes,
    pub until: Bytes,
    /// As in [`Message::Records`].
    pub hashes: Bytes,
    pub lacks: bool,
}

impl Hashes {
    pub fn new(epoch: u64, (after, until): (Bytes, Bytes), hashes: Bytes, lacks: bool) -> Self {
        Hashes { epoch, after, until, hashes, lacks }
    }
}

/// The epoch, the flag, each key behind its length, and the hashes. Numbers are big-endian.
impl Body for Hashes {
    fn encode(self, out: &mut Vec<u8>) {
        out.put_u64(self.epoch);
        out.push(self.lacks.into());
        for key in [self.after, self.until] {
            out.put_u32(key.len() as u32);
            out.put(key);
        }
        out.put(self.hashes);
    }

    fn decode(mut body: Bytes) -> Result<Self, String> {
        let mut head = || {
            let (epoch, lacks) = (body.try_get_u64().ok()?, body.try_get_u8().ok()? != 0);
            let mut key = || {
                let length = body.try_get_u32().ok()? as usize;
                (length <= body.len()).then(|| body.split_to(length))
            };
            Some((epoch, (key()?, key()?), lacks))
        };
        let (epoch, keys, lacks) = head().ok_or("the message ends early")?;
        Ok(Hashes::new(epoch, keys, body, lacks))
    }
}

/// How busy the sender is with reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Load {
    /// The reads that wait for its disk, and all that waits for its CPU.
    pub queue: u32,
    /// How long the latest read took. Up to 0.4.0, that includes its wait for the disk.
    pub service_us: u64,
}

impl Load {
    pub fn new(queue: u32, service_us: u64) -> Self {
        Load { queue, service_us }
    }
}

/// The question of a selection strategy to a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Probe {}

/// Names the sender's detection strategy, and may carry a message of its monitor.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Detector {
    pub incarnation: u64,
    /// A hash of the strategy's name. 0: it has no monitor.
    pub protocol: u64,
    pub content: Content,
}

/// What a [`Detector`] message is for.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Content {
    /// Asks the receiver for its strategy.
    Question,
    Answer,
    /// At most [`MESSAGE_BYTES`], which only the monitor can read.
    Opaque(Bytes),
}

impl Detector {
    pub fn new(incarnation: u64, protocol: u64, content: Content) -> Self {
        Detector { incarnation, protocol, content }
    }
}

/// The two numbers in big-endian, a byte for the kind of content, and any bytes of the monitor.
impl Body for Detector {
    fn encode(self, out: &mut Vec<u8>) {
        let (kind, opaque) = match self.content {
            Content::Question => (0, Bytes::new()),
            Content::Answer => (1, Bytes::new()),
            Content::Opaque(bytes) => (2, bytes),
        };
        let [incarnation, protocol] = [self.incarnation, self.protocol].map(u64::to_be_bytes);
        out.extend([&incarnation[..], &protocol, &[kind], &opaque].concat());
    }

    fn decode(mut body: Bytes) -> Result<Self, String> {
        let mut head =
            || Some((body.try_get_u64().ok()?, body.try_get_u64().ok()?, body.try_get_u8().ok()?));
        let (incarnation, protocol, kind) = head().ok_or("the message ends early")?;
        let content = match (kind, body.len()) {
            (0, 0) => Content::Question,
            (1, 0) => Content::Answer,
            (2, ..=MESSAGE_BYTES) => Content::Opaque(body),
            (_, bytes) => return Err(format!("a content of kind {kind} with {bytes} bytes")),
        };
        Ok(Detector::new(incarnation, protocol, content))
    }
}

/// Names the [`Message::AskEpoch`] that it answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Witness {
    pub id: u64,
}

impl Witness {
    pub fn new(id: u64) -> Self {
        Witness { id }
    }
}

/// That of the sender's latest durable commit. The receiver echoes the highest one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub mark: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AskTime {
    /// On the sender's monotonic clock.
    pub asked_us: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Time {
    /// That of the question.
    pub asked_us: u64,
    pub wall_us: u64,
    /// How much of that is from steps that may be wrong.
    pub steps_us: u64,
}

/// Selects the queue of a message, and the injected delays and faults that apply to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Class {
    /// Small, and needed under overload: it overtakes other messages and their size limit.
    Control,
    /// The replica saves before it answers, as in both phases of Paxos.
    Write,
    /// The answer to a write.
    Ack,
    Read,
    /// The answer to a read.
    Answer,
    /// Streaming, anti-entropy, collection and refusals.
    Other,
}

impl Message {
    #[inline]
    pub fn class(&self) -> Class {
        use Message::*;
        match self {
            Heartbeat { .. } | Gossip { .. } | GossipReply { .. } => Class::Control,
            Topology { .. } => Kind::of(self).map_or(Class::Other, Kind::class),
            Apply { .. } | Merge { .. } | Relay { .. } => Class::Write,
            Prepare { .. } | Accept { .. } => Class::Write,
            Applied { .. } | Stored { .. } | Relayed { .. } => Class::Ack,
            Read { .. } | ReadSynced { .. } | List(_) => Class::Read,
            Found { .. } | Listed { .. } => Class::Answer,
            _ => Class::Other,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn envelope(text: &str) -> Message {
        Message::Topology { state: text.to_string().into() }
    }

    fn released() -> [(Extension, &'static str); 3] {
        let features = ["scans".to_string()].into();
        [
            (Extension::Epoch(Bytes::from(r#"{"epoch":2}"#).into()), r#"{"epoch":2}"#),
            (
                Extension::Offer(Offer { incarnation: 1, epoch: 2, features, ..Offer::default() }),
                concat!(
                    r#"offer {"incarnation":1,"epoch":2,"revision":0,"#,
                    r#""features":["scans"],"is_ready":false}"#
                ),
            ),
            (
                Extension::Fenced(FenceProgress::new(3, true)),
                r#"fenced {"epoch":3,"is_clear":true}"#,
            ),
        ]
    }

    #[test]
    fn released_extensions_keep_their_bytes() {
        for (extension, text) in released() {
            assert_eq!(Message::from(extension.clone()), envelope(text));
            assert_eq!(Extension::decode(&envelope(text)), Ok(Some(extension)));
            assert_eq!(envelope(text).class(), Class::Control);
        }
    }

    #[test]
    fn a_vote_keeps_its_bytes() {
        let vote = Vote::new(9, 2, Ballot { number: 3, actor: 4 }, Some(vec![5]));
        let message = envelope(r#"vote {"id":9,"epoch":2,"ballot":[3,4],"record":[5]}"#);
        assert_eq!(Message::from(Extension::Vote(vote.clone())), message);
        assert_eq!(Extension::decode(&message), Ok(Some(Extension::Vote(vote))));
    }

    #[test]
    fn measurements_keep_their_bytes() {
        use crate::rebalance::Finding;
        let samples = Finding::Samples { bytes: vec![(5, 60)], requests: vec![(7, 8)] };
        let answer = |finding| Extension::Measured(Measured::new(9, finding));
        for (extension, text) in [
            (
                Extension::Measure(Measure::new(9, 2, 30)),
                r#"measure {"id":9,"epoch":2,"window_ms":30}"#,
            ),
            (answer(Finding::NotYet), r#"measured {"id":9,"finding":"not_yet"}"#),
            (
                answer(samples),
                r#"measured {"id":9,"finding":{"samples":{"bytes":[[5,60]],"requests":[[7,8]]}}}"#,
            ),
        ] {
            assert!((9..text.len()).all(|end| Extension::decode(&envelope(&text[..end])).is_err()));
            assert_eq!(Message::from(extension.clone()), envelope(text));
            assert_eq!(Extension::decode(&envelope(text)), Ok(Some(extension)));
        }
    }

    #[test]
    fn hashes_and_loads_keep_their_bytes() {
        let hashes = Hashes::new(2, ("a".into(), "bc".into()), "1234".into(), true);
        let text = "hashes \0\0\0\0\0\0\0\x02\x01\0\0\0\x01a\0\0\0\x02bc1234";
        assert!((7..text.len() - 4).all(|end| Extension::decode(&envelope(&text[..end])).is_err()));
        let load = (Extension::Load(Load::new(3, 40)), r#"load {"queue":3,"service_us":40}"#);
        for (extension, text) in [(Extension::Hashes(hashes), text), load] {
            assert_eq!(Message::from(extension.clone()), envelope(text));
            assert_eq!(Extension::decode(&envelope(text)), Ok(Some(extension)));
        }
    }

    #[test]
    fn probes_and_messages_of_detectors_keep_their_bytes() {
        let head = "detector \0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0\x09";
        let detector = |content| Extension::Detector(Detector::new(7, 9, content));
        for (extension, text) in [
            (Extension::Probe(Probe {}), "probe {}".to_string()),
            (detector(Content::Question), format!("{head}\0")),
            (detector(Content::Answer), format!("{head}\x01")),
            (detector(Content::Opaque("ab".into())), format!("{head}\x02ab")),
        ] {
            assert_eq!(Message::from(extension.clone()), envelope(&text));
            assert_eq!(Extension::decode(&envelope(&text)), Ok(Some(extension)));
        }
        assert!((9..=head.len()).all(|end| Extension::decode(&envelope(&head[..end])).is_err()));
        for (kind, bytes) in (0..5u8).flat_map(|it| [0, 1, 1_024, 1_025].map(|bytes| (it, bytes))) {
            let text = format!("{head}{}{}", char::from(kind), "x".repeat(bytes));
            let is_valid = matches!((kind, bytes), (0 | 1, 0) | (2, ..=1_024));
            assert_eq!(Extension::decode(&envelope(&text)).is_ok(), is_valid, "{kind} {bytes}");
        }
    }

    #[test]
    fn a_truncated_extension_is_never_taken() {
        for (_, text) in &released()[1..] {
            for length in 1..text.len() {
                let found = Extension::decode(&envelope(&text[..length]));
                assert!(!matches!(found, Ok(Some(_))), "{}", &text[..length]);
            }
        }
    }

    #[test]
    fn a_later_extension_is_ignored_and_counts_against_the_queue() {
        let later = envelope("offer_more {}");
        assert_eq!(Extension::decode(&later), Ok(None));
        assert_eq!((later.class(), later.data_bytes()), (Class::Other, 13));
    }
}
