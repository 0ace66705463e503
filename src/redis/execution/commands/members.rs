//! Commands on the sets that linearizable keys hold.

use super::hashes::Listing;
use crate::resp::arguments::integer;
use crate::resp::error::Error;
use crate::resp::reply::Value;
use crate::value::cell::{Cell, Replied};
use crate::value::collection::Type::Set;
use bytes::Bytes;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::hash::{BuildHasher, RandomState};

/// The most members that are drawn with repetition.
const DRAWS: u64 = 10_000;

pub fn sadd(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    cell.insert(Set, arguments[1..].iter().map(|it| (it, Bytes::new()))).map(Value::from)
}

pub fn srem(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    cell.remove(Set, &arguments[1..]).map(Value::from)
}

pub fn smembers(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(Value::Set(cell.collection(Set)?.entries().keys().cloned().map(Value::Bulk).collect()))
}

pub fn sismember(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    Ok(cell.collection(Set)?.entries().contains_key(&arguments[1]).into())
}

pub fn smismember(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let entries = cell.collection(Set)?.entries();
    Ok(Value::Array(arguments[1..].iter().map(|it| entries.contains_key(it).into()).collect()))
}

pub fn scard(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(cell.collection(Set)?.entries().len().into())
}

pub fn sscan(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let listing = Listing::new(&arguments[1..], false)?;
    listing.page(cell.collection(Set)?.entries().keys().map(|it| (it.clone(), Bytes::new())))
}

fn count(arguments: &[Bytes]) -> Result<Option<i64>, Error> {
    match arguments {
        [_] => Ok(None),
        [_, count] => integer(count).map(Some),
        _ => Err(Error::syntax()),
    }
}

/// With a negative count, members may repeat.
fn draw(cell: &mut Cell, count: i64) -> Result<Vec<Bytes>, Error> {
    let entries = cell.collection(Set)?.entries();
    let mut random = Xoshiro256PlusPlus::seed_from_u64(RandomState::new().hash_one(()));
    if count >= 0 || entries.is_empty() {
        let count = entries.len().min(count.unsigned_abs() as usize);
        let mut all = Vec::from_iter(entries.keys());
        let mut next = || all.swap_remove(random.random_range(..all.len())).clone();
        return Ok((0..count).map(|_| next()).collect());
    } else if count.unsigned_abs() > DRAWS {
        return Err(Error::new(format!("the count is {count}; allowed: at least -{DRAWS}")));
    }
    let drawn = (count..0).filter_map(|_| entries.get_index(random.random_range(..entries.len())));
    Ok(drawn.map(|it| it.0.clone()).collect())
}

fn listed(count: Option<i64>, mut drawn: Vec<Bytes>, list: fn(Vec<Value>) -> Value) -> Value {
    match count {
        Some(_) => list(drawn.into_iter().map(Value::Bulk).collect()),
        None => drawn.pop().into(),
    }
}

pub fn spop(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let count = count(arguments)?;
    if count.is_some_and(i64::is_negative) {
        return Err(Error::new("value is out of range, must be positive"));
    }
    let drawn = draw(cell, count.unwrap_or(1))?;
    cell.remove(Set, &drawn)?;
    Ok(listed(count, drawn, Value::Set))
}

pub fn srandmember(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let count = count(arguments)?;
    Ok(listed(count, draw(cell, count.unwrap_or(1))?, Value::Array))
}
