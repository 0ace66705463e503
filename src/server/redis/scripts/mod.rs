//! Lua scripts.
//!
//! Each call gets a new interpreter, so nothing remains of an earlier one. `prelude.lua` removes
//! what reaches outside it, and replaces the library functions whose time has no bound.

mod cache;
mod json;
#[cfg(test)]
mod tests;
mod values;

pub use cache::{Cache, digest};

use super::arguments::shown;
use super::cell::{Cell, Replied};
use super::error::Error;
use super::reply::Value;
use super::table::Command;
use super::time_limit::Limit;
use bytes::Bytes;
use mlua::chunk::ChunkMode;
use mlua::debug::HookTriggers;
use mlua::{Function, Lua, LuaOptions, LuaString, StdLib, Variadic, VmState};
use std::borrow::Cow;
use std::sync::OnceLock;

/// The time to compile grows with the square of some scripts' length.
pub const SOURCE_BYTES: usize = 64 << 10;
/// The time limit is checked after so many instructions. Each can copy all memory of the script.
const INSTRUCTIONS: u32 = 32;

const FLAGS: [&str; 5] =
    ["no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"];

#[derive(Clone)]
pub struct Script {
    pub source: Bytes,
    /// As the client has named them. They are all the same.
    pub keys: Vec<Bytes>,
    pub arguments: Vec<Bytes>,
    pub only_reads: bool,
    /// It is compiled, but not run.
    pub only_compiles: bool,
}

impl Script {
    /// The caller must undo its writes if the reply is an error.
    pub fn run(&self, cell: &mut Cell, limit: &Limit, most_bytes: usize) -> Replied {
        let replied = self.without_shebang()?.interpret(cell, limit, most_bytes);
        limit.check()?;
        replied.map_err(|error| match error {
            mlua::Error::MemoryError(_) => Error::new(format!(
                "the script needs more memory than the limit of {} MiB",
                most_bytes >> 20
            )),
            mlua::Error::SyntaxError { message, .. } => {
                Error::new(format!("Error compiling script (new function): {message}"))
            }
            other => Error::new(values::reason(&other)),
        })
    }

    /// The first line may be `#!lua`, with flags. Only `no-writes` has a meaning here.
    fn without_shebang(&self) -> Result<Cow<'_, Script>, Error> {
        if !self.source.starts_with(b"#!") {
            return Ok(Cow::Borrowed(self));
        }
        let end = memchr::memchr(b'\n', &self.source).unwrap_or(self.source.len());
        let line = String::from_utf8_lossy(&self.source[..end]);
        let flags = match Vec::from_iter(line.split_whitespace())[..] {
            ["#!lua"] => Some(""),
            ["#!lua", option] => option.strip_prefix("flags="),
            _ => None,
        };
        let flags = flags.map(|it| Vec::from_iter(it.split_terminator(',')));
        let Some(flags) = flags.filter(|all| all.iter().all(|it| FLAGS.contains(it))) else {
            let (line, all) = (shown(line.as_bytes()), FLAGS.join(","));
            return Err(Error::new(format!(
                "the first line is `{line}`; allowed: `#!lua flags={all}`"
            )));
        };
        let only_reads = self.only_reads || flags.contains(&"no-writes");
        Ok(Cow::Owned(Script { source: self.source.slice(end..), only_reads, ..self.clone() }))
    }

    fn interpret(&self, cell: &mut Cell, limit: &Limit, most_bytes: usize) -> mlua::Result<Value> {
        let lua = Lua::new_with(StdLib::STRING | StdLib::TABLE | StdLib::MATH, LuaOptions::new())?;
        let prelude = prelude(&lua)?;
        lua.set_memory_limit(most_bytes)?;
        let chunk = lua.load(&self.source[..]).set_name("@user_script").set_mode(ChunkMode::Text);
        let main = chunk.into_function()?;
        if self.only_compiles {
            return Ok(Value::bulk(digest(&self.source)));
        }
        for (name, all) in [("KEYS", &self.keys), ("ARGV", &self.arguments)] {
            let table = lua.create_table()?;
            all.iter().try_for_each(|it| table.raw_push(lua.create_string(it)?))?;
            lua.globals().raw_set(name, table)?;
        }
        let (host, hooked) = (host(&lua, limit, most_bytes)?, limit.clone());
        lua.set_global_hook(
            HookTriggers::new().every_nth_instruction(INSTRUCTIONS),
            move |_, _| hooked.check().map(|()| VmState::Continue).map_err(mlua::Error::external),
        )?;
        lua.scope(|scope| {
            let call = scope.create_function_mut(|lua, arguments: Variadic<mlua::Value>| {
                limit.check().map_err(mlua::Error::external)?;
                let request = values::request(&arguments, most_bytes);
                let reply = request.and_then(|it| self.call(cell, &it));
                values::to_lua(lua, reply.unwrap_or_else(Value::Error))
            })?;
            host.raw_set("call", call)?;
            let (has_returned, was_raised, result) = prelude.call((host, main))?;
            match (has_returned, was_raised) {
                (true, _) => values::to_reply(&result, most_bytes),
                (_, true) => values::raised(&lua, result),
                // Lua calls no error handler when it runs out of memory.
                (false, false) => Err(mlua::Error::MemoryError(String::new())),
            }
        })
    }

    /// `redis.call`
    fn call(&self, cell: &mut Cell, request: &[Bytes]) -> Replied {
        let unknown =
            || Error::new(format!("Unknown command called from script: '{}'", shown(&request[0])));
        let command = Command::named(&request[0]).ok_or_else(unknown)?;
        if !command.takes(request.len()) {
            return Err(Error::new("Wrong number of args calling command from script"));
        } else if self.only_reads && command.writes() {
            return Err(Error::new("Write commands are not allowed from read-only scripts."));
        } else if command.cell.is_none() {
            return Err(Error::new(format!("'{}' is not allowed from a script", command.name)));
        } else if command.keys(request).any(|key| self.keys.first() != Some(key)) {
            return Err(Error::new(
                "the script has used a key that it has not declared; allowed: only KEYS[1]",
            ));
        }
        command.apply(cell, request)
    }
}

/// It is compiled once, which saves a third of a short script's time.
fn prelude(lua: &Lua) -> mlua::Result<Function> {
    static COMPILED: OnceLock<Vec<u8>> = OnceLock::new();
    if let Some(compiled) = COMPILED.get() {
        return lua.load(&compiled[..]).set_mode(ChunkMode::Binary).into_function();
    }
    let function = lua.load(include_str!("prelude.lua")).set_name("=library").into_function()?;
    COMPILED.get_or_init(|| function.dump(false));
    Ok(function)
}

/// The functions that the prelude builds on.
fn host(lua: &Lua, limit: &Limit, most_bytes: usize) -> mlua::Result<mlua::Table> {
    let (host, own) = (lua.create_table()?, limit.clone());
    let check = move |_: &Lua, ()| own.check().map_err(mlua::Error::external);
    host.raw_set("check_time", lua.create_function(check)?)?;
    host.raw_set("random", lua.create_function(|_, ()| Ok(values::random()))?)?;
    host.raw_set("sha1hex", lua.create_function(|_, it: LuaString| Ok(digest(&it.as_bytes())))?)?;
    let find = |_: &Lua, (text, wanted): (LuaString, LuaString)| {
        Ok(memchr::memmem::find(&text.as_bytes(), &wanted.as_bytes()))
    };
    host.raw_set("find", lua.create_function(find)?)?;
    host.raw_set("cjson", json::library(lua, limit, most_bytes / 16)?)?;
    Ok(host)
}
