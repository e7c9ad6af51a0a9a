/** Compares the conversions, libraries and errors of Lua scripts with those of Redis. */
import { expect, test } from 'vitest';
import { sha1Of } from '../../../src/lua/lua-engine.ts';
import { useReference } from '../../differential/reference.ts';
import { compare, type Trial } from '../../differential/trial.ts';

const reference = useReference();

const oneLineScripts = String.raw`return
return 1, 2
return {KEYS, ARGV, 3.9, -3.9, 2^62, true, false, type, 'a\0\255', nil, 1}
return {{ok = 'a\r\nb'}, {err = 'MY error'}, {double = 0.1}, {big_number = '12'}, {ok = 1}}
return {{map = {a = 1}}, {set = {a = 1}}, {verbatim_string = {format = 'txt', string = 'a'}}}
return {redis.error_reply('a'), redis.error_reply('-A b'), redis.error_reply()}
return {redis.status_reply('a'), redis.sha1hex('a'), redis.replicate_commands()}
redis.setresp(3) return {true, false}
redis.call('rpush', 'k', 0.1, 2^53, 1e15, -7) return {redis.call('lrange', 'k', 0, -1), 0.1 .. ''}
return {redis.call('get', 'k') == false, redis.call('set', 'k', 1).ok, redis.call('incr', 'k')}
redis.call('hset', 'k', 'a', 1) return redis.call('hgetall', 'k')
redis.setresp(3) redis.call('hset', 'k', 'a', 1) return redis.call('hgetall', 'k').map.a
redis.setresp(3) redis.call('sadd', 'k', 'a') return redis.call('smembers', 'k')
redis.setresp(3) return redis.call('zincrby', 'k', '-inf', 'a')
return redis.call('incrby', 'k', 'x')
return redis.pcall('incrby', 'k', 'x')
return {pcall(redis.call, 'incrby', 'k', 'x')}
return {pcall(error, {err = 'A b'})}
return redis.call()
return redis.call('none')
return redis.call('get')
return redis.call('get', {})
return redis.pcall('get', true)
return {pcall(redis.call, 'get', {})}
return {xpcall(redis.call, type)}
return {xpcall(function() redis.call('get', {}) end, function(problem) return problem.err end)}
return coroutine.wrap(function() redis.call('incrby', 'k', 'x') end)()
error(redis.pcall('incrby', 'k', 'x').err, 0)
error('__RLUA_E__:command-arg-type', 0)
return _G['__RLUA_E__:command-arg-type']
return redis.call('eval', 'return', 0)
return redis.call('blpop', 'k', 0)
return redis.call('publish', 'a', 'b')
return #redis.call('time')
error('A b')
error('A b', 0)
error({err = 'A b'})
return nil + 1
return os
x = 1
redis.call = nil
return (
return {cjson.encode({1/3, {}, {a = cjson.null}}), cjson.decode('[1,"\\u00e9"]')}
return cjson.decode('{')
return {cmsgpack.pack({1, 'a', 0.5, -300}), cmsgpack.unpack(cmsgpack.pack(1700000000000, -2^40))}
return {bit.tohex(bit.bxor(5, -1)), struct.pack('>Hd', 1, 0.5), struct.unpack('<i2', 'ab')}
return string.format('%d %5.2f %x', 1700000000000, 1/3, 2^40)
return string.format('%%d %015d %-6d| %+i %.3d %d %X', -2^40, 5, 2^33, 7.9, '12', -1)
return {tonumber('ffffffffff', 16), tonumber('0x1ffffffff'), tonumber('1700000000000')}
return ('%#o %#.12o'):format(2^32, 2^32)
return ('%#x %o %u %20d %s'):format(2^40, 2^40, -2, 2^53, '%d')`;
/** Each expression is evaluated for numbers around the limits of all integer types. */
const numberScripts = [
  'cmsgpack.pack(x, {[x] = x})',
  "('%.17g'):format(cmsgpack.unpack(cmsgpack.pack(x)))",
  "cjson.encode(x) .. ('%.17g'):format(cjson.decode(('%.17g'):format(x)))",
  'cjson.encode({[x] = 1})',
  "x >= -2^63 and x < 2^64 and struct.pack('>bHi3i4I4fd', x, x, x, x, x, x, x)",
  'bit.tohex(x) .. bit.band(x, 0xfff) .. bit.arshift(x, 1) .. bit.lshift(1, x)',
  "x .. tostring(x) .. redis.call('echo', x)",
  "('%.17g'):format(tonumber(('%.0f'):format(x), 16))",
].map(
  (expression) => `local out = {}
    local function add(x) local ok, text = pcall(function() return ${expression} end)
      out[#out + 1] = ok and text or 'error' end
    for _, n in ipairs({0, 0.5, 2^7, 2^8, 2^16, 2^31, 2^32, 1e14, 2^53, 2^63, 1e19, 2^64, 1e300}) do
      for _, x in ipairs({n, n - 1, n + 1, n * (1 + 2^-52)}) do add(x) add(-x) end
    end
    return out`,
);
const shebangs = ['lua', 'lua flags=no-writes', 'lua flags=x', 'lua x', 'js'];
const scripts = [
  ...oneLineScripts.split('\n'),
  ...shebangs.map((line) => `#!${line}\n\nreturn redis.call('set', 'k', 1)`),
];
const sha = sha1Of(Buffer.from('return(1)'));
const cacheCommands = `script flush; evalsha ${sha} 0; script load return(1); script exists ${sha} a
  evalsha ${sha.toUpperCase()} 0; evalsha_ro ${sha} 1 k; script flush async; script exists ${sha}
  eval return(1) 0; evalsha ${sha} 0; evalsha a x; eval a x; eval a -1; eval a 1; script load (
  script load; script exists; script flush x; script flush sync; script kill; script x; time x
  multi; eval return(redis.call('incr','k')) 0; eval ( 0; get k; exec`;

const trialOf = (source: string): Trial => [
  ...['eval_ro', 'eval'].map((name) => [name, source, '1', 'k', 'a', '']),
  ['del', 'k'],
];

test.for([2, 3])('scripts behave as in Redis in RESP%i', async (version) => {
  const trials = scripts.map(trialOf);
  trials.push(cacheCommands.split(/[;\n]/).map((line) => line.trim().split(' ')));
  expect((await compare(reference.port, version, trials)).differences).toEqual([]);
});

// The server's clock stands still, so together with the scripts above these would be throttled.
test.for([2, 3])('large numbers are converted as in Redis in RESP%i', async (version) => {
  const trials = numberScripts.map(trialOf);
  expect((await compare(reference.port, version, trials)).differences).toEqual([]);
});
