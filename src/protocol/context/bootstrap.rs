//! What the other parts can ask while the node still reads its data from the other owners.

use crate::Routing;
use crate::time::passed_time::Age;
use quorate_strategies::NodeId;

pub(crate) trait Bootstrapping {
    /// The disk was empty. Otherwise this node gains ranges.
    fn is_new(&self) -> bool;

    /// The disk may hold records that were deleted since: see [`crate::removal::discard`].
    fn is_old(&self) -> bool;

    /// Whether the committee has confirmed that this node's epoch is the present one.
    fn knows_epoch(&self) -> bool;

    /// Whether this node does not know yet what it should answer for a key.
    fn lacks(&self, routing: &Routing, key: &[u8]) -> bool;

    /// Whether [`Self::lacks`] may hold for some key.
    fn lacks_any(&self) -> bool;

    /// Whether each source has answered, or is gone.
    fn has_heard_all(&self) -> bool;

    /// The timestamp up to which the whole ones of these sources may have forgotten deletes. 0:
    /// they have forgotten none, or none is whole. None: some have yet to answer.
    fn horizon(&self, age: Age, is_among: &dyn Fn(&NodeId) -> bool) -> Option<u64>;
}
