/** Checks that scripts are bounded, deterministic and part of the replicated state. */
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { compiledScriptLimits, CompiledScripts } from '../../../src/lua/compiled-scripts.ts';
import { LuaReplyWriter } from '../../../src/lua/engine-codec.ts';
import { LuaEngine, sha1Of } from '../../../src/lua/lua-engine.ts';
import { ReplicatedRandom } from '../../../src/state/random.ts';
import { scriptWorkLimits } from '../../../src/state/scripts/script-meter.ts';
import { ScriptCalls } from '../../../src/state-commands/scripts/script-calls.ts';

const loop = 'while(1)do(type)(1)end';
const evaluate = (database: Database, source: string): string =>
  JSON.stringify(database.run('EVAL', source, 0));
const snapshotOf = ({ machine }: Database): string => sha1Of(Buffer.concat([...machine.save(1)]));

test.each([
  ['steps of work', 'while true do end'],
  ['steps of work', `while true do pcall(function() ${loop} end) end`],
  ['steps of work', 'while true do pcall(error) end'],
  ['steps of work', `xpcall(error, function() ${loop} end)`],
  ['steps of work', `coroutine.resume(coroutine.create(function() ${loop} end))`],
  ['steps of work', "return ('a'):rep(99):find(('a*'):rep(20) .. 'b')"],
  ['steps of work', "return (''):rep(2^31 - 1)"],
  ['steps of work', 'while true do collectgarbage() end'],
  ['steps of work', "for i = 1, 1e9 do redis.pcall('zadd', 'z', i, i) end"],
  ['steps of work', "while true do redis.pcall('none') end"],
  ['too deeply', 'local t = {} t[1] = t t[2] = t return t'],
  ['bytes of memory', `local s = ('x'):rep(4e5) pcall(function() s = s${'..s'.repeat(99)} end)`],
  ['script stopped', "pcall(function() local s = 'x' while true do s = s .. s end end)"],
  ['ERR RSL_OVERLOADED', "return redis.error_reply('RSL_OVERLOADED try again')"],
  ['up to 4 bytes', "struct.pack('>I8', 2^40)"],
  ['not a 64-bit integer', 'return 1e19'],
  ['not a 64-bit integer', 'return {0/0}'],
  ['does not fit the format %x', "return string.format('%x', 2^64)"],
  ['does not fit the format %d', "return string.format('%d', 1/0)"],
  ['does not fit the format %c', "return string.format('%c', 2^32 + 65)"],
  ['interval is empty', 'return math.random(2^40, 1)'],
  ['stack overflow', 'local function f() return 1 + f() end f()'],
  ['too deeply', 'local function f() pcall(f) end f()'],
  ['too deeply', "local function f() ('a'):gsub('a', f) end f()"],
  ['too deeply', "return ('a'):rep(9000):find(('a?'):rep(9000))"],
  ['too deeply', "cjson.decode_max_depth(1e6) cjson.decode(('['):rep(9000))"],
  ['unexpected symbol', 'assert(loadstring(string.dump(function() end)))'],
  ['readonly table', 'redis.log(0, tostring(_G)) x = 1'],
  ['Unknown Redis command', "redis.call('rsl.keyspace-events', 1)"],
])('fails with "%s": %s', (message, source) => {
  const database = new Database();
  expect(evaluate(database, source)).toContain(message);
  expect(database.run('EVAL', 'return 7', 0)).toBe(7);
});

test('a used engine gives the same result for the same work as a fresh one', () => {
  const engine = new LuaEngine();
  const host = new ScriptCalls(new Database().machine.keyspace, () => undefined, []);
  const run = (source: string): unknown[] => [
    engine.run(
      { sha: '', source, words: [], keyCount: 0, seed: 1 },
      50_000,
      host,
      new CompiledScripts(() => Infinity),
    ),
    engine.stepsLeft,
  ];
  const probe = `local t, order = {}, ''
    for i = 1, 9 do t[{}] = i end
    for _, i in pairs(t) do order = order .. i end
    return table.concat({order, tostring(t), math.random(1e6), gcinfo(),
      cjson.encode(1/3), 0/0}, ' ')`;
  const fresh = run(probe);
  // A change to these values makes replicas of different RSL versions diverge.
  expect(fresh).toMatchInlineSnapshot(`
    [
      [
        "bulk",
        "418925367 table: 0x23410 1 50 0.33333333333333 -nan",
      ],
      48849,
    ]
  `);
  for (const source of ['cjson.encode_number_precision(2)', loop, "('x'):rep(1e6)", 'error()']) {
    run(source);
    expect(run(probe)).toEqual(fresh);
  }
});

test('a script does not run the image of another source with the same hash', () => {
  const host = new ScriptCalls(new Database().machine.keyspace, () => undefined, []);
  const compiled = new CompiledScripts(() => Infinity);
  const results = ['a', 'a', 'a', 'b', 'a'].map((name) => {
    const run = { sha: 'same', source: `return '${name}'`, words: [], keyCount: 0, seed: 1 };
    return (LuaEngine.shared.run(run, 50_000, host, compiled) as string[])[1];
  });
  expect(results.join('')).toBe('aaaba');
});

test('sources with the same hash pay for each compilation', () => {
  const host = new ScriptCalls(new Database().machine.keyspace, () => undefined, []);
  const compiled = new CompiledScripts(() => Infinity);
  const [, , fromImage = 0, ...alternating] = [1, 1, 1, 2, 1].map((name) => {
    const run = { sha: 'same', source: longScript(name, 200), words: [], keyCount: 0, seed: 1 };
    LuaEngine.shared.run(run, 500_000, host, compiled);
    return 500_000 - LuaEngine.shared.stepsLeft;
  });
  expect(Math.min(...alternating)).toBeGreaterThan(5 * fromImage);
});

test('the images that a loaded replica makes again take a limited number of steps', async () => {
  const { compileStepsMax } = compiledScriptLimits;
  Object.assign(compiledScriptLimits, { compileStepsMax: 100_000 });
  onTestFinished(() => void Object.assign(compiledScriptLimits, { compileStepsMax }));
  const database = new Database();
  for (let i = 0; i < 20; i++) measure(database, longScript(i >> 1, 500));
  const { scripts } = (await database.copy()).machine.keyspace.scripts.compiled;
  const steps = [...scripts.values()].reduce((sum, script) => sum + script.compileSteps, 0);
  expect(steps).toBeGreaterThan(50_000);
  expect(steps).toBeLessThanOrEqual(100_000);
});

test('endless scripts are throttled, and leave room for other work', () => {
  const database = new Database();
  const small = "EVAL return(redis.call('incr','n')) 0";
  const endless = `EVAL ${loop} 0`;
  const repeated = database.runBundle(...Array<string>(50).fill(endless));
  expect(JSON.stringify(repeated).match(/RSL_OVERLOADED/g)).toHaveLength(49);
  expect(database.runBundle(small)).toEqual([1]);
  const replies = database.runBundle(['INCR n', endless], 'INCR n');
  expect(replies).toEqual([
    { text: expect.stringMatching(/^EXECABORT.*RSL_OVERLOADED/) },
    { text: expect.stringMatching(/^RSL_OVERLOADED/) },
  ]);
  expect(database.runBundle(small, 'INCR n')).toEqual([2, 3]);
  database.advanceTime(100);
  expect(evaluate(database, loop)).toContain('steps of work');
});

test("one client's endless scripts cannot fail another's in the same slot", () => {
  const flood = bundleOf(...Array<string>(500).fill(`EVAL ${loop} 0`));
  const small = bundleOf("EVAL return(redis.call('incr','n')) 0", ['EVAL return(7) 0']);
  const results = new Database().replica.executeSlot([flood, flood, small]);
  expect(String(results[2])).toBe(':1\r\n*1\r\n:7\r\n');
});

test('costly scripts get only a share of the time, also after a load', async () => {
  const original = new Database();
  let runs = 0;
  for (; evaluate(original, 'while true do end').includes('steps of work'); runs++)
    original.advanceTime(100);
  expect(runs).toBe(9);
  for (const database of [await original.copy(), original]) {
    expect(evaluate(database, 'for i = 1, 1e6 do end')).toContain('RSL_OVERLOADED');
    expect(evaluate(database, 'return 7')).toBe('7');
    database.advanceTime(1_000);
    expect(evaluate(database, 'for i = 1, 1e6 do end')).toBe('null');
  }
});

test.each([
  "redis.call('set', 'key:' .. i, i, 'EX', 100)",
  "redis.call('hset', 'key:' .. i, 'id', i, 'state', 'waiting')",
  "redis.call('zadd', 'key', i, 'member:' .. i)",
  "redis.pcall('rpush', 'key', string.format('item:%d', i))",
])('20,000 calls fit in a script: %s', (call) => {
  expect(evaluate(new Database(), `for i = 1, 20000 do ${call} end return 7`)).toBe('7');
});

test.each([
  ['older keys', "redis.call('del', i)", '7'],
  ['its own keys', "redis.call('set', 'own', 1) redis.call('del', 'own')", 'than 2500000 steps'],
  ['nothing', "redis.call('exists', i)", 'than 2500000 steps'],
])('a long script that removes %s', (_, call, expected) => {
  const database = new Database();
  database.run('EVAL', "for i = 1, 10000 do redis.call('set', i, 1) end", 0);
  database.advanceTime(1_000);
  const source = `for i = 1, 10000 do ${call} for j = 1, 800 do end end return 7`;
  expect(evaluate(database, source)).toContain(expected);
  expect(database.run('DBSIZE')).toBe(expected === '7' ? 0 : 10_000);
  expect(database.machine.keyspace.scripts.meter.levels.costly).toBeGreaterThanOrEqual(2_500_000);
});

test('the steps that a transaction earns are limited', () => {
  const { earnedStepsMax } = scriptWorkLimits;
  Object.assign(scriptWorkLimits, { earnedStepsMax: 1_000 });
  onTestFinished(() => void Object.assign(scriptWorkLimits, { earnedStepsMax }));
  const database = new Database();
  database.run('MSET', 'a', 1, 'b', 1, 'c', 1);
  const remove = (key: string): string =>
    `EVAL for\ti=1,1e4\tdo\tend\tredis.call('del','${key}') 0`;
  const replies = database.runBundle([remove('a'), remove('b'), remove('c'), `EVAL ${loop} 0`]);
  expect(replies).toEqual([{ text: expect.stringContaining('more than 2501000 steps') }]);
  expect(database.run('DBSIZE')).toBe(3);
});

test('the scripts of a transaction share compiled code, but nothing else', () => {
  const source = (name: string): string =>
    `local n = cjson.encode(1/3)..ARGV[1]..'${name}' cjson.encode_number_precision(2) return n`;
  const names = Array.from({ length: 100 }, (_, i) => `${i % 20}`);
  const lines = names.map((name, i) => `EVAL ${source(name).replaceAll(' ', '\t')} 0 ${i}`);
  const broken = Array<string>(3).fill('EVAL ( 0');
  expect(new Database().runBundle([...broken, ...lines])).toEqual([
    [
      ...broken.map(() => ({ text: expect.stringContaining('Error compiling') })),
      ...names.map((name, i) => `0.33333333333333${i}${name}`),
    ],
  ]);
});

/** A script of many lines, whose reply shows the state of its memory. */
const longScript = (name: number, lineCount: number): string => {
  const lines = Array.from({ length: lineCount }, (_, i) => `if not ARGV then f('${i}', ${i}) end`);
  return `${lines.join('\n')} return ${name} .. tostring({}) .. gcinfo()`;
};

/** Runs a script on an idle database, and returns its reply and its steps. */
function measure(database: Database, source: string): [reply: string, steps: number] {
  database.advanceTime(60_000);
  return [evaluate(database, source), database.machine.keyspace.scripts.meter.levels.burst];
}

test.each([500, 10_000])('a script of %d lines is not compiled for every run', (lineCount) => {
  const database = new Database();
  const source = longScript(1, lineCount);
  const [first = 0, , third = 0] = [1, 2, 3].map(() => measure(database, source)[1]);
  expect(third).toBeLessThan(first / 10);
});

test('replies and steps depend neither on snapshots nor on read-only scripts', async () => {
  const { countMax } = compiledScriptLimits;
  Object.assign(compiledScriptLimits, { countMax: 5 });
  onTestFinished(() => void Object.assign(compiledScriptLimits, { countMax }));
  const sources = [
    ...[1, 10, 100, 2_000, 4_000].map((lineCount, i) => longScript(i, lineCount)),
    "local text = ('x'):rep(1e6) return gcinfo()",
    'return (',
  ];
  // A copy starts at another slot, so it would get other seeds.
  const seed = vi.spyOn(ReplicatedRandom.prototype, 'below').mockReturnValue(1);
  onTestFinished(() => seed.mockRestore());
  const original = new Database();
  original.replica.memoryBytesMax = 8 * 1_400_000; // An eighth is for images.
  let [copy, random] = [await original.copy(), 1];
  for (let i = 0; i < 150; i++) {
    random = (random * 48_271) % 2_147_483_647;
    const source = sources[random % sources.length] as string;
    if (i % 11 === 0) copy = await copy.copy();
    copy.machine.query(bundleOf(`EVAL_RO return(('x'):rep(${random % 4}e5):len()) 0`));
    expect(measure(copy, source)).toEqual(measure(original, source));
  }
  const { scripts } = original.machine.keyspace.scripts.compiled;
  expect(scripts.size).toBeLessThanOrEqual(5);
  expect(snapshotOf(copy)).toBe(snapshotOf(original));
});

test('math.random covers large intervals, and large seeds differ', () => {
  const source = `local function first(seed) math.randomseed(seed) return math.random(1e9) end
    local high = 0
    for i = 1, 50 do high = math.max(high, math.random(1e12)) end
    local differ = first(2^40 + 1) ~= first(2^40 + 2)
    return {high > 1e11 and high <= 1e12, math.random(2^40, 2^40), differ}`;
  expect(new Database().run('EVAL', source, 0)).toEqual([1, 2 ** 40, 1]);
});

test('a snapshot keeps the cache and the meter, and EVAL evicts no loaded script', async () => {
  const database = new Database();
  const sourceOf = (i: number): string => `return ${i} --${'x'.repeat(900_000)}`;
  database.run('SCRIPT', 'LOAD', sourceOf(0));
  for (let i = 1; i <= 5; i++) {
    database.advanceTime(1_000);
    expect(database.run('EVAL', sourceOf(i), 0)).toBe(i);
  }
  const copy = await database.copy();
  expect(snapshotOf(copy)).toBe(snapshotOf(database));
  const shas = [0, 1, 2].map((i) => sha1Of(Buffer.from(sourceOf(i))));
  expect(copy.run('SCRIPT', 'EXISTS', ...shas)).toEqual([1, 0, 1]);
});

test('a script cannot catch the failure to allocate more than 2 GiB', () => {
  const database = new Database();
  database.run('SETRANGE', 'long', 12_000_000, 'x');
  const grow = `s = s${'..s'.repeat(180)}`;
  const source = `local s = redis.call('get', 'long') pcall(function() ${grow} end)`;
  expect(evaluate(database, source)).toContain('bytes of memory');
});

test('a script is stopped as soon as the reply of a call outgrows its memory', () => {
  const database = new Database();
  database.run('SETRANGE', 'long', 20_000_000, 'x');
  const bulk = vi.spyOn(LuaReplyWriter.prototype, 'bulk');
  onTestFinished(() => bulk.mockRestore());
  const source = `redis.call('set', 'a', 1) redis.pcall('mget'${", 'long'".repeat(7)})`;
  expect(evaluate(database, source)).toContain('bytes of memory');
  expect(bulk).toHaveBeenCalledTimes(2);
  expect(database.run('EXISTS', 'a')).toBe(0);
});

test('a script can delete but not add keys when memory is full', () => {
  const database = new Database();
  database.run('SETRANGE', 'a', 30_000_000, 'x');
  database.replica.memoryBytesMax = 1;
  expect(evaluate(database, "redis.call('set', 'b', 1)")).toContain('OOM');
  expect(evaluate(database, "return redis.call('del', 'a', 'b')")).toBe('1');
});

test('the role read-only may run only read-only scripts', () => {
  const { machine } = new Database();
  expect(machine.commandRole(bundleOf('EVAL_RO return 0'))).toBe('read-only');
  expect(machine.commandRole(bundleOf('EVAL return 0'))).toBe('read-write');
});

test('TIME follows replicated time', () => {
  const database = new Database();
  const source = "local t = redis.call('time') return t[1] * 1000 + t[2] / 1000";
  database.advanceTime(1_234);
  expect(database.run('EVAL', source, 0)).toBe(database.machine.keyspace.timeMs);
});

test('a local failure of the engine stops the replica instead of becoming a reply', () => {
  const spy = vi.spyOn(ScriptCalls.prototype, 'call').mockImplementation(() => {
    throw new RangeError('out of memory');
  });
  onTestFinished(() => spy.mockRestore());
  expect(() => new Database().run('EVAL', "redis.call('ping')", 0)).toThrow(
    expect.objectContaining({ code: 'RSL_INCOMPATIBLE' }),
  );
});
