/**
 * Lua code that extends the `redis` table and defines how a script is run. This code runs once.
 * The Lua engine's memory is then saved, and every script starts from that saved memory.
 *
 * To run a script, the server calls the globals table `_G` as a function (see `meta.__call`). The
 * last two items of ARGV are the script's source and a random seed. If the seed is empty, the
 * script is only compiled, and the next call runs it instead of its own source. The result is a
 * flat list of reply kinds and values. For example, `return {'a', 'b'}` yields
 * `{'array', 2, 'bulk', 'a', 'bulk', 'b'}`.
 *
 * In the code below:
 * - `protect` makes the built-in tables read-only (1) or writable (0). It calls `redis.log`, which
 *   `LuaEngine` repurposes to set a table's read-only flag.
 * - `version` is the RESP version that the script has selected.
 * - `field` returns a table's field if the field has the given type, and false otherwise.
 * - `count` in `flatten` is the index in `out` at which a container stores its length.
 * - `unwrap` makes `pcall` return an error `{err = text}` as plain text.
 * - `locate` searches the call stack for the line of the script that raised an error.
 */
import { wideIntegerWrappers } from './wide-integers.ts';

export const prelude = `
local type, rawget, next, rawpcall, format = type, rawget, next, pcall, string.format
local setresp, meta = redis.setresp, getmetatable(_G)
local randomseed = math.randomseed
local function protect(flag)
  for _, t in ipairs({_G, meta, math, redis, string, struct}) do redis.log(flag, tostring(t)) end
end
protect(0)
do ${wideIntegerWrappers} end

local version, out, size, isTooDeep = 2, {}, 0, false
redis.REDIS_VERSION, redis.REDIS_VERSION_NUM = '7.0.15', 0x07000f
redis.REPL_NONE, redis.REPL_AOF, redis.REPL_SLAVE = 0, 1, 2
redis.REPL_REPLICA, redis.REPL_ALL = 2, 3
function redis.replicate_commands() return true end
function redis.breakpoint() return false end
function redis.debug() end
function redis.set_repl(mode)
  if mode ~= 3 then error({err = 'ERR all writes are replicated; use redis.REPL_ALL'}) end
end
function redis.setresp(value) setresp(value) version = tonumber(value) end
function redis.error_reply(text)
  if type(text) ~= 'string' then return {err = 'ERR wrong number or type of arguments'} end
  text = text:gsub('^%-', '')
  return {err = text:find(' ') and text or 'ERR ' .. text}
end
function meta.__index(_, name)
  error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
end

local function field(t, name, kind)
  local value = rawget(t, name)
  return type(value) == kind and value
end
local function unwrap(ok, ...)
  if ok then return ok, ... end
  return ok, type((...)) == 'table' and field((...), 'err', 'string') or (...)
end
function pcall(...) return unwrap(rawpcall(...)) end

local function emit(kind, value)
  out[size + 1] = kind
  out[size + 2] = value
  size = size + 2
end
local function flatten(value, depth)
  local kind = type(value)
  if kind == 'string' then return emit('bulk', value) end
  if kind == 'number' then
    if value >= -2^63 and value < 2^63 then return emit('integerString', value) end
    return emit('error', 'ERR the number ' .. value .. ' is not a 64-bit integer; return a string')
  end
  if kind == 'boolean' and version == 3 then return emit('boolean', value and 1 or 0) end
  if value == true then return emit('integerString', 1) end
  if kind ~= 'table' then return emit('null', 0) end
  isTooDeep = isTooDeep or depth > 128
  if isTooDeep then return end
  if field(value, 'err', 'string') then return emit('error', value.err) end
  if field(value, 'ok', 'string') then return emit('simple', value.ok) end
  if field(value, 'double', 'number') then return emit('double', format('%.17g', value.double)) end
  if field(value, 'big_number', 'string') then return emit('bigNumber', value.big_number) end
  local text = field(value, 'verbatim_string', 'table')
  if text and field(text, 'format', 'string') and field(text, 'string', 'string') then
    return emit('verbatim', text.string)
  end
  local map, set = field(value, 'map', 'table'), field(value, 'set', 'table')
  emit(map and 'map' or set and 'set' or 'array', 0)
  local count = size
  for key, item in ((map or set) and pairs or ipairs)(map or set or value) do
    if map or set then flatten(key, depth + 1) end
    if map or not set then flatten(item, depth + 1) end
    out[count] = out[count] + 1
  end
end

local line
local function locate(problem)
  for level = 3, 8 do
    line = select(2, rawpcall(error, '', level)):match('^user_script:(%d+)')
    if line then break end
  end
  return type(problem) == 'table' and problem or tostring(problem)
end
local hasStarted, script, problem = false
function meta.__call()
  if hasStarted then error('attempt to call a table value', 2) end
  local seed, source = tonumber(table.remove(ARGV)), table.remove(ARGV)
  if not script then script, problem = loadstring(source, '@user_script') end
  if not script then return {'syntaxError', problem} end
  if not seed then source = nil collectgarbage() return out end
  hasStarted = true
  randomseed(seed)
  local ok, result = xpcall(script, locate)
  if ok then flatten(result, 1) return isTooDeep and {'tooDeep', 0} or out end
  if type(result) ~= 'table' then return {'thrownText', result, 'line', line or 1} end
  return {'thrownReply', field(result, 'err', 'string') or 'ERR unknown error', 'line', line or 1}
end
protect(1)
`;
