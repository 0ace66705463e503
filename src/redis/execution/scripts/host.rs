//! The prelude, and the Rust functions that it builds on.
//!
//! An error that one of them raises ends the script. One that the script may catch is returned as
//! a second result instead, so that a script never holds a Rust value.

use super::random::Random;
use super::{digest, json};
use crate::execution::time_limit::Limit;
use mlua::chunk::ChunkMode;
use mlua::debug::Debug;
use mlua::{Error, Function, Lua, LuaString, Result, Table, Value};
use std::rc::Rc;
use std::sync::OnceLock;

const PRELUDE: &str = "=(prelude)";

/// It is compiled once, which saves a third of a short script's time.
pub fn prelude(lua: &Lua) -> Result<Function> {
    static COMPILED: OnceLock<Vec<u8>> = OnceLock::new();
    if let Some(compiled) = COMPILED.get() {
        return lua.load(&compiled[..]).set_mode(ChunkMode::Binary).into_function();
    }
    let function = lua.load(include_str!("prelude.lua")).set_name(PRELUDE).into_function()?;
    COMPILED.get_or_init(|| function.dump(false));
    Ok(function)
}

/// Every loop that makes or visits Lua values calls this at each step. Lua hashes only a part of a
/// long string, so the time to make one can grow with the number of similar ones.
pub fn in_time(limit: &Limit) -> Result<()> {
    limit.check().map_err(Error::external)
}

pub fn functions(lua: &Lua, limit: &Limit, most_bytes: usize) -> Result<Table> {
    let host = lua.create_table_from([("null", Value::NULL)])?;
    let own = limit.clone();
    host.raw_set("check_time", lua.create_function(move |_, ()| in_time(&own))?)?;
    let out_of_memory = |_: &Lua, ()| Err::<(), _>(Error::MemoryError(String::new()));
    host.raw_set("out_of_memory", lua.create_function(out_of_memory)?)?;
    host.raw_set("position", lua.create_function(|lua, ()| Ok(position(lua)))?)?;
    host.raw_set("sha1hex", lua.create_function(|_, it: LuaString| Ok(digest(&it.as_bytes())))?)?;
    let find = |_: &Lua, (text, wanted, from): (LuaString, LuaString, usize)| {
        Ok(text.as_bytes().get(from..).and_then(|it| memchr::memmem::find(it, &wanted.as_bytes())))
    };
    host.raw_set("find", lua.create_function(find)?)?;

    let random = Rc::new(Random::default());
    let own = Rc::clone(&random);
    host.raw_set("random", lua.create_function(move |_, ()| Ok(own.fraction()))?)?;
    let seed = move |_: &Lua, seed: f64| {
        random.seed(seed);
        Ok(())
    };
    host.raw_set("seed", lua.create_function(seed)?)?;

    let bounds = json::Bounds { limit: limit.clone(), text_bytes: most_bytes / 16 };
    let own = bounds.clone();
    let encode = move |lua: &Lua, value: Value| catchable(json::encode(lua, &own, value));
    let decode =
        move |lua: &Lua, text: LuaString| catchable(json::decode(lua, &bounds, &text.as_bytes()));
    host.raw_set("encode", lua.create_function(encode)?)?;
    host.raw_set("decode", lua.create_function(decode)?)?;
    Ok(host)
}

fn catchable(result: Result<Value>) -> Result<(Value, Option<String>)> {
    match result {
        Err(Error::RuntimeError(why)) => Ok((Value::Nil, Some(why))),
        other => other.map(|it| (it, None)),
    }
}

/// Where the prelude was called from, as the start of an error message. It is empty if that was a
/// C function or a tail call.
fn position(lua: &Lua) -> String {
    let outside = |frame: &Debug| {
        (frame.source().source.as_deref() != Some(PRELUDE)).then(|| frame.current_line())
    };
    // Levels 0 to 2 are this function, the error handler, and the function that has failed.
    let line = (3..).map_while(|level| lua.inspect_stack(level, outside)).flatten().next();
    line.flatten().map(|line| format!("user_script:{line}: ")).unwrap_or_default()
}
