//! Commands on hashes, which only linearizable keys can hold.

use super::numbers::{float_sum, sum};
use crate::resp::arguments::{integer, keyword};
use crate::resp::error::Error;
use crate::resp::glob::Glob;
use crate::resp::reply::{OK, Value};
use crate::value::cell::{Cell, Replied};
use crate::value::collection::Type::Hash;
use bytes::Bytes;
use quorate_api::atomic::{Status, Update};

fn field(cell: &mut Cell, name: &Bytes) -> Result<Option<Bytes>, Error> {
    Ok(cell.collection(Hash)?.entries().get(name).cloned())
}

fn put(cell: &mut Cell, name: &Bytes, value: &Bytes) -> Result<usize, Error> {
    cell.insert(Hash, [(name, value.clone())].into_iter())
}

fn put_pairs(cell: &mut Cell, arguments: &[Bytes], command: &str) -> Result<usize, Error> {
    let (pairs, []) = arguments[1..].as_chunks::<2>() else { return Err(Error::arity(command)) };
    cell.insert(Hash, pairs.iter().map(|[name, value]| (name, value.clone())))
}

pub fn hset(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    put_pairs(cell, arguments, "hset").map(Value::from)
}

pub fn hmset(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    put_pairs(cell, arguments, "hmset").map(|_| OK)
}

pub fn hsetnx(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    match field(cell, &arguments[1])? {
        Some(_) => Ok(false.into()),
        None => put(cell, &arguments[1], &arguments[2]).map(Value::from),
    }
}

pub fn hdel(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    cell.remove(Hash, &arguments[1..]).map(Value::from)
}

pub fn hincrby(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let (update, old) = (Update::Add(integer(&arguments[2])?), field(cell, &arguments[1])?);
    let new = sum(cell.update_field(old, update)?, || Error::new("hash value is not an integer"))?;
    put(cell, &arguments[1], &new)?;
    integer(&new).map(Value::Integer)
}

pub fn hincrbyfloat(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let update = Update::AddFloat(arguments[2].clone());
    match cell.update_field(None, update.clone())?.status {
        Status::Applied => {}
        Status::Overflow => return Err(Error::new("value is NaN or Infinity")),
        _ => return Err(Error::new("value is not a valid float")),
    }
    let old = field(cell, &arguments[1])?;
    let new = float_sum(cell.update_field(old, update)?, "hash value is not a float")?;
    put(cell, &arguments[1], &new).map(|_| Value::Bulk(new))
}

pub fn hget(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    field(cell, &arguments[1]).map(Value::from)
}

pub fn hmget(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let entries = cell.collection(Hash)?.entries();
    Ok(Value::Array(arguments[1..].iter().map(|it| entries.get(it).cloned().into()).collect()))
}

fn bulks<'a>(all: impl Iterator<Item = &'a Bytes>) -> Vec<Value> {
    all.cloned().map(Value::Bulk).collect()
}

pub fn hgetall(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(Value::Pairs(bulks(cell.collection(Hash)?.entries().iter().flat_map(|it| [it.0, it.1]))))
}

pub fn hkeys(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(Value::Array(bulks(cell.collection(Hash)?.entries().keys())))
}

pub fn hvals(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(Value::Array(bulks(cell.collection(Hash)?.entries().values())))
}

pub fn hlen(cell: &mut Cell, _: &[Bytes]) -> Replied {
    Ok(cell.collection(Hash)?.entries().len().into())
}

pub fn hexists(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    Ok(field(cell, &arguments[1])?.is_some().into())
}

pub fn hstrlen(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    Ok(field(cell, &arguments[1])?.unwrap_or_default().len().into())
}

pub fn hscan(cell: &mut Cell, arguments: &[Bytes]) -> Replied {
    let listing = Listing::new(&arguments[1..], true)?;
    listing.page(cell.collection(Hash)?.entries().iter().map(|it| (it.0.clone(), it.1.clone())))
}

/// `HSCAN` or `SSCAN`. The whole value is read anyway, so the first page is the only one.
pub struct Listing {
    /// The pattern, and whether values are shown. As in Redis, an absent key ignores its options.
    options: Result<(Glob, bool), Error>,
}

fn options(all: &[Bytes], is_of_hash: bool) -> Result<(Glob, bool), Error> {
    let (mut options, mut pattern, mut has_values) = (all.iter(), &b"*"[..], is_of_hash);
    while let Some(option) = options.next() {
        let mut value = || options.next().ok_or_else(Error::syntax);
        match keyword(option).as_str() {
            "match" => pattern = value()?,
            "count" if integer(value()?)? > 0 => {}
            "novalues" if is_of_hash => has_values = false,
            _ => return Err(Error::syntax()),
        }
    }
    Ok((Glob::new(pattern)?, has_values))
}

impl Listing {
    /// `arguments` begin with the cursor.
    pub fn new(arguments: &[Bytes], is_of_hash: bool) -> Result<Listing, Error> {
        keyword(&arguments[0]).parse::<u64>().map_err(|_| Error::new("invalid cursor"))?;
        Ok(Listing { options: options(&arguments[1..], is_of_hash) })
    }

    pub fn page(&self, entries: impl Iterator<Item = (Bytes, Bytes)>) -> Replied {
        let mut found = Vec::new();
        for (name, value) in entries {
            let (glob, has_values) = self.options.as_ref().map_err(Error::clone)?;
            if glob.matches(&name) {
                found.push(Value::Bulk(name));
                found.extend(has_values.then_some(Value::Bulk(value)));
            }
        }
        Ok(Value::Array(vec![Value::bulk("0"), Value::Array(found)]))
    }
}
