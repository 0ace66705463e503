-- Sets up the libraries that a script sees, and runs it.
--
-- The time limit interrupts only Lua code. So each C function that remains takes a time that the
-- memory limit bounds, and the others are written again in Lua. Calls within this file are not tail
-- calls if they can fail, because a tail call would lose the line of the script.

local host, main = ...
local _G, error, next, rawget, rawset, select = _G, error, next, rawget, rawset, select
local tonumber, tostring, type, unpack, xpcall = tonumber, tostring, type, unpack, xpcall
local ceil, floor, max, min = math.ceil, math.floor, math.max, math.min
local find, match, rep = string.find, string.match, string.rep
local concat, maxn, sort = table.concat, table.maxn, table.sort

local function keep(library, names)
  for name in next, library do
    if not names[name] then library[name] = nil end
  end
end

keep(_G, {
  _G = 1, _VERSION = 1, ARGV = 1, KEYS = 1, assert = 1, error = 1, getmetatable = 1, ipairs = 1,
  math = 1, next = 1, pairs = 1, rawequal = 1, rawget = 1, rawset = 1, select = 1, setmetatable = 1,
  string = 1, table = 1, tonumber = 1, tostring = 1, type = 1,
})
keep(string, { byte = 1, char = 1, format = 1, len = 1, lower = 1, reverse = 1, sub = 1, upper = 1 })
keep(table, { getn = 1 })

-- Arguments

local function bad(name, at, why)
  error("bad argument #" .. at .. " to '" .. name .. "' (" .. why .. ")")
end

local function expect(kind, name, at, value)
  if type(value) ~= kind then bad(name, at, kind .. " expected, got " .. type(value)) end
  return value
end

local function as_text(value)
  local kind = type(value)
  return kind == "string" and value or kind == "number" and value .. "" or nil
end

local function text(name, at, value)
  return as_text(value) or expect("string", name, at, value)
end

local function number(name, at, value)
  return value ~= nil and tonumber(value) or expect("number", name, at, value)
end

-- The result is never so large that adding 1 leaves it as it is.
local function integer(name, at, value, default)
  if value == nil and default then return default end
  value = number(name, at, value)
  return value > 0 and floor(min(value, 2 ^ 53 - 1)) or value < 0 and ceil(max(value, 1 - 2 ^ 53)) or 0
end

-- Errors

-- An error from this file gets the line of the script that called it, like one from C.
local function boxed(what)
  local message = type(what) == "string" and match(what, "^%(prelude%):%d+: (.*)")
  return { message and host.position() .. message or what }
end

-- Takes the results of `xpcall` with `boxed`. A script cannot catch the end of its time or memory:
-- a failed allocation can leave a table broken, so that a walk through it never ends.
local function within_limits(ok, ...)
  if ok then return ok, ... end
  -- Lua calls no handler after a failed allocation.
  if type((...)) ~= "table" then host.out_of_memory() end
  local what = (...)[1]
  if type(what) == "userdata" and what ~= host.null then error(what) end
  return ok, what
end

local function protected(...)
  local call, count = { ... }, select("#", ...)
  return within_limits(xpcall(function() return call[1](unpack(call, 2, count)) end, boxed))
end

-- As in Redis, `pcall` returns an error reply as its text.
local function with_text(ok, ...)
  if ok then return ok, ... end
  return ok, type((...)) == "table" and as_text(rawget((...), "err")) or (...)
end

local function handled(handler, ok, ...)
  if ok then return ok, ... end
  return ok, (select(2, protected(handler, (...))))
end

function _G.pcall(...) return with_text(protected(...)) end
function _G.xpcall(run, handler) return handled(handler, protected(run)) end

-- Tables

-- The size of a range can overflow in the C function, and the compiler removes its check for that.
-- So it gets only short ranges, far from the ends of its integers.
function _G.unpack(list, first, last)
  expect("table", "unpack", 1, list)
  if first == nil and last == nil then return unpack(list) end
  first, last = integer("unpack", 2, first, 1), integer("unpack", 3, last, #list)
  local count = max(last - first + 1, 0)
  if count >= 8000 then error("too many results to unpack") end
  if count > 0 and first > -2 ^ 30 and first < 2 ^ 30 then return unpack(list, first, last) end
  local range = {}
  for i = 1, count do range[i] = rawget(list, first + i - 1) end
  return unpack(range, 1, count)
end

-- As a metamethod, a C function can be called 200 times by one instruction.
function table.concat(...)
  host.check_time()
  return concat(...)
end

function table.maxn(list)
  host.check_time()
  return maxn(expect("table", "maxn", 1, list))
end

function table.insert(list, ...)
  local last, count, at, value = #expect("table", "insert", 1, list) + 1, select("#", ...), ...
  if count == 1 then
    rawset(list, last, at)
    return
  elseif count ~= 2 then
    error("wrong number of arguments to 'insert'")
  end
  at = integer("insert", 2, at)
  for i = last, at + 1, -1 do rawset(list, i, rawget(list, i - 1)) end
  rawset(list, at, value)
end

function table.remove(list, at)
  local last = #expect("table", "remove", 1, list)
  at = integer("remove", 2, at, last)
  if at < 1 or at > last then return end
  local value = rawget(list, at)
  for i = at, last - 1 do rawset(list, i, rawget(list, i + 1)) end
  rawset(list, last, nil)
  return value
end

function table.sort(list, less)
  if less ~= nil then expect("function", "sort", 2, less) end
  sort(list, less and function(a, b) return (less(a, b)) end or function(a, b) return a < b end)
end

-- Strings

local function no_patterns()
  error("Lua patterns are not available, since their time has no bound")
end

string.match, string.gmatch, string.gsub = no_patterns, no_patterns, no_patterns

function string.find(whole, wanted, from, plain)
  whole, wanted, from = text("find", 1, whole), text("find", 2, wanted), integer("find", 3, from, 1)
  if not plain and find(wanted, "[%^$*+?.([%%%-]") then no_patterns() end
  if from < 0 then from = #whole + from + 1 end
  from = from < 1 and 1 or from > #whole and #whole + 1 or from
  local at = host.find(whole, wanted, from - 1)
  if at then return from + at, from + at + #wanted - 1 end
  return nil
end

function string.rep(part, count)
  part, count = text("rep", 1, part), integer("rep", 2, count)
  if part == "" or count < 1 then return "" end
  return rep(part, min(count, 2 ^ 31 - 1))
end

-- Random numbers. The C library's generator would keep its state from one script to the next.

function math.randomseed(seed)
  host.seed(number("randomseed", 1, seed))
end

function math.random(...)
  local fraction, count, low, high = host.random(), select("#", ...), ...
  if count == 0 then return fraction end
  if count > 2 then error("wrong number of arguments") end
  low = integer("random", 1, low)
  if count == 1 then low, high = 1, low else high = integer("random", 2, high) end
  if low > high then bad("random", count, "interval is empty") end
  return low + floor(fraction * (high - low + 1))
end

-- JSON

local function json(name, count, value)
  if count ~= 1 then bad(name, 1, "expected 1 argument") end
  if name == "decode" then value = text(name, 1, value) end
  local result, why = host[name](value)
  if why then error(why) end
  return result
end

cjson = {
  null = host.null,
  encode = function(...) return (json("encode", select("#", ...), ...)) end,
  decode = function(...) return (json("decode", select("#", ...), ...)) end,
}

-- Redis

local protocol = 2

local function command(...)
  return host.call(protocol, select("#", ...), { ... })
end

local function of_one_string(reply)
  return function(...)
    if select("#", ...) == 1 and type((...)) == "string" then return reply(...) end
    return { err = "ERR wrong number or type of arguments" }
  end
end

redis = {
  pcall = command,
  call = function(...)
    local reply = command(...)
    if type(reply) == "table" and reply.err then error(reply) end
    return reply
  end,
  sha1hex = function(...)
    if select("#", ...) ~= 1 then error({ err = "ERR wrong number of arguments" }) end
    return host.sha1hex(as_text((...)) or "")
  end,
  setresp = function(version)
    version = version and tonumber(version)
    if version ~= 2 and version ~= 3 then error({ err = "ERR RESP version must be 2 or 3." }) end
    protocol = version
  end,
  -- The first word is the code of the error, unless it is the only one.
  error_reply = of_one_string(function(line)
    line = match(line, "^%-?(.*)")
    return { err = find(line, " ", 1, true) and line or "ERR " .. line }
  end),
  status_reply = of_one_string(function(line) return { ok = line } end),
  replicate_commands = function() return true end,
  log = function() end,
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
}
server = redis

setmetatable(_G, {
  __index = function(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'")
  end,
  __newindex = function() error("Attempt to modify a readonly table") end,
})

local has_returned, result = within_limits(xpcall(main, boxed))
if not has_returned and type(result) == "table" then
  return true, { err = as_text(rawget(result, "err")) or "ERR unknown error" }, protocol
end
return has_returned, result, protocol
