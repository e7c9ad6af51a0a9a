/** Checks that a script or transaction has no effect if the server stops it. */
import {
  items,
  long,
  samples,
  streamCreators,
  types,
} from '@rsl/fixtures/server/command-samples.ts';
import { Database, parseStateCommand } from '@rsl/fixtures/server/database.ts';
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { BundleWriter } from '../../../src/bundle/bundle-writer.ts';
import { sha1Of } from '../../../src/lua/lua-engine.ts';
import { HashValue } from '../../../src/state/collections/item-table.ts';
import { List } from '../../../src/state/list.ts';
import { MemoryLimits } from '../../../src/state/memory-limits.ts';
import { parseEventFlags } from '../../../src/state/pubsub/event-flags.ts';
import { scriptWorkLimits } from '../../../src/state/scripts/script-meter.ts';
import { stateLimits } from '../../../src/state/state-limits.ts';
import { workLimits } from '../../../src/state/work.ts';
import { stateCommands } from '../../../src/state-commands/state-commands.ts';
import { propertyTimeoutMs, runParameters } from '../../properties/run-parameters.ts';

type Words = readonly (number | string)[];

const restoreLimits = [scriptWorkLimits, stateLimits, workLimits].map((limits) => {
  const original = { ...limits };
  return () => Object.assign(limits, original);
});

afterEach(() => {
  for (const restore of restoreLimits) restore();
  vi.restoreAllMocks();
});

/** A database with keys of all types, which records what subscribers see. */
class ObservedDatabase extends Database {
  readonly events: string[] = [];

  /** `size` is the number of items in the large collections. */
  constructor(size = items.length) {
    super();
    const names = Array.from({ length: size }, (_, i) => `item-${i}`);
    this.run('MSET', 'string', long, 'number', 9, 'removed', 1);
    this.run('RPUSH', 'list', long, ...names, 'item-9', long);
    this.run('HSET', 'hash', 'long', long, ...names.flatMap((name) => [name, name]));
    this.run('HSET', 'small-hash', 'long', long, ...items.slice(0, 20));
    this.run('SADD', 'set', long, ...names);
    this.run('SADD', 'small-set', long, 'item-0');
    this.run('ZADD', 'zset', ...names.flatMap((name, i) => [i % 13, name]));
    this.runAll(streamCreators(items), 'pipeline');
    for (const [i, key] of ['list', 'number', 'small-set', 'zset'].entries())
      this.run('EXPIRE', key, 99 - (i % 2));
    this.run('DEL', 'removed');
    for (const source of ['return', 'return 1', 'return 2']) this.run('EVAL', source, 0);
    this.replica.memoryBytesMax = 20_000_000;
    // The cache has room for only three scripts.
    const limits = Object.assign(new MemoryLimits(20_000_000), { scriptSourceBytesMax: 1_000 });
    this.machine.keyspace.memoryLimits = limits;
    const { keyspace } = this.machine;
    const record = (...words: Words): void => void this.events.push(words.join(' '));
    keyspace.pubsub.eventFlags = parseEventFlags('KEAn') ?? 0;
    keyspace.pubsub.listener = {
      hasSubscribers: true,
      onMessage: record,
      onCountsUpdated: record,
      onSnapshotLoaded: record,
    };
  }

  /** Starts a save. Work stays charged after a rollback, so the meters are emptied first. */
  save(): Iterable<Uint8Array> {
    const { scripts, workMeter } = this.machine.keyspace;
    workMeter.drain(Infinity, Infinity);
    Object.assign(scripts.meter.levels, { burst: 0, reserve: 0, costly: 0 });
    scripts.compiled.scripts.clear();
    return this.machine.save(1);
  }

  get digest(): string {
    return digestOf(this.save());
  }

  /** Returns the encoded replies. */
  runAll(commands: readonly Words[], as: 'pipeline' | 'transaction'): string {
    const queued = new BundleWriter(2);
    for (const words of commands) queued.add(...parseStateCommand(words));
    const transaction = new BundleWriter(2);
    transaction.addExec([], queued);
    return String(this.replica.executeNow((as === 'pipeline' ? queued : transaction).bytes));
  }
}

const digestOf = (chunks: Iterable<Uint8Array>): string => sha1Of(Buffer.concat([...chunks]));

const keys = [...types, 'a', 'b'];
const keyOfGroup: Readonly<Record<string, string>> = { 'sorted-set': 'zset' };
const writes = stateCommands.filter(({ kind }) => kind === 'write');

/** A sample of any write command, with random keys and items. Most keys have the right type. */
const command: fc.Arbitrary<Words> = fc
  .tuple(
    fc.noBias(fc.constantFrom(...writes)),
    fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity }),
  )
  .map(([{ group, name }, numbers]) => {
    const random = numbers[Symbol.iterator]();
    const pick = (choices: readonly string[]): string =>
      choices[(random.next().value as number) % choices.length] as string;
    const fitting = keys.filter((key) => key.endsWith(keyOfGroup[group] ?? group));
    const extra = name === 'script' ? ['FLUSH', 'LOAD return(3)'] : [];
    const form = pick([...(samples[name] ?? '').split(' | '), ...extra]);
    const words = form === '' ? [] : form.split(' ');
    const vary = (word: string): string => {
      if (word === '$') return pick([pick(keys), ...fitting, ...fitting]);
      if (word === 'a') return pick(['a', pick(keys), pick(items)]);
      return /^item-\d+$/.test(word) ? pick([word, pick(items.slice(0, 20)), pick(items)]) : word;
    };
    return [name, ...words.map(vary)];
  });
const commands = fc.array(command, { minLength: 1, maxLength: 25, size: 'max' });

/** A script that calls the commands, and ignores their errors. It then runs `ending`. */
function scriptOf(calls: readonly Words[], ending: string): Words {
  let last = 0;
  const lines = calls.map(
    ({ length }) => `redis.pcall(unpack(ARGV,${last + 1},${(last += length)}))`,
  );
  return ['EVAL', `${lines.join(' ')} ${ending}`, 0, ...calls.flat()];
}

/** For each limit: Lua code that exceeds it, and the error. */
const stops = {
  steps: ['while true do end', 'steps of work'],
  luaMemory: ["local s = ('x'):rep(4e5) s = s" + '..s'.repeat(99), 'bytes of memory'],
  stack: ["local function f() ('a'):gsub('a', f) end f()", 'nested too deeply'],
  maxMemory: ["redis.pcall('setrange', 'huge', 3e7, 'x')", 'OOM command'],
  stringLength: ["redis.pcall('setrange', 'huge', 4e7, 'x')", 'maximum allowed size'],
  itemCount: ["for i = 1, 9 do redis.pcall('rpush', 'huge', unpack(many)) end", 'too many items'],
  keyCount: ["for i = 1, 999 do redis.pcall('set', i, i) end", 'too many keys'],
} as const;
/** Ways to run Lua code `$`, which try to catch the stop. */
const catchers = [
  '$',
  'pcall(function() $ end)',
  'xpcall(function() $ end, type)',
  'xpcall(error, function() $ end)',
  'coroutine.resume(coroutine.create(function() $ end))',
];

interface Stop {
  /** What to run after the random commands, inside their script. */
  readonly ending: string;
  /** What to run after the script, inside a transaction. */
  readonly last?: Words;
  readonly error: string;
}

const stop: fc.Arbitrary<Stop> = fc.oneof(
  {
    weight: 2,
    arbitrary: fc
      .tuple(fc.constantFrom(...Object.values(stops)), fc.constantFrom(...catchers))
      .map(([[code, error], catcher]) => ({
        ending: `local many = {('x'):rep(900):byte(1, -1)} ${catcher.replace('$', () => code)}`,
        error,
      })),
  },
  fc.constantFrom<Stop[]>(
    { ending: 'local t = {} t[1] = t return t', error: 'nested too deeply' },
    { ending: "return ('x'):rep(6e5)", error: 'its reply needs' },
    { ending: '', last: ['SETRANGE', 'huge', 3e7, 'x'], error: 'OOM command' },
    { ending: '', last: ['SETRANGE', 'huge', 4e7, 'x'], error: 'maximum allowed size' },
    { ending: "redis.call('setrange', 'x', 6e5, 'x')", last: ['GET', 'x'], error: 'of replies' },
    { ending: "redis.call('sadd', 'x', 1)", last: ['SRANDMEMBER', 'x', -1e6], error: 'steps' },
  ),
);

const scenario = fc.record({
  size: fc.constantFrom(100, 127, 128, 140, 1_023, 1_100),
  earlier: fc.array(command, { maxLength: 3 }),
  /** If present, these commands and the script form a transaction. */
  queued: fc.option(commands, { nil: undefined, freq: 3 }),
  calls: commands,
  stop,
  /** If present, the script runs out of steps at this point, unless it has ended. */
  stepsMax: fc.option(fc.noBias(fc.nat(30_000)), { nil: undefined, freq: 2 }),
  isSaving: fc.boolean(),
});

test('a stop at any point, for any limit, leaves no trace', {
  timeout: propertyTimeoutMs,
}, async () => {
  Object.assign(workLimits, { replyBytesMax: 500_000 });
  Object.assign(stateLimits, { itemsMax: 5_000, keysMax: 200 });
  const fullSteps = scriptWorkLimits.stepsMax;
  const property = fc.property(scenario, (run) => {
    const { calls, earlier, queued = [], size, stepsMax, stop } = run;
    const [tested, control] = [new ObservedDatabase(size), new ObservedDatabase(size)];
    for (const database of [tested, control]) database.runAll([['PING'], ...earlier], 'pipeline');
    const before = tested.digest;
    const save = run.isSaving ? tested.save() : undefined;

    const script = scriptOf(calls, stop.ending);
    Object.assign(scriptWorkLimits, { stepsMax: stepsMax ?? fullSteps });
    const isTransaction = run.queued !== undefined || stop.last !== undefined;
    const reply = isTransaction
      ? tested.runAll([...queued, script, stop.last ?? ['PING']], 'transaction')
      : tested.runAll([script], 'pipeline');
    Object.assign(scriptWorkLimits, { stepsMax: fullSteps });
    expect(reply).toMatch(isTransaction ? /^-EXECABORT [^\n]*\n$/ : /^-(ERR|OOM) [^\n]*\n$/);
    if (stepsMax === undefined) expect(reply).toContain(stop.error);
    expect(tested.events).toEqual(control.events);
    if (save === undefined) expect(tested.digest).toBe(before);

    // A snapshot omits the indexes, so also compare how later commands and expiry behave.
    control.run('PING');
    const reads = keys.flatMap((key) => [
      ['DUMP', key],
      ['HMGET', key, ...items],
      ['SMISMEMBER', key, ...items],
      ['ZMSCORE', key, ...items],
    ]);
    const [actual, expected] = [tested, control].map((database) => {
      const replies = database.runAll([...reads, ...calls, ...queued], 'pipeline');
      const { digest } = database;
      database.advanceTime(100_000);
      return [replies, digest, database.events, database.digest];
    });
    expect(actual).toEqual(expected);
    if (save !== undefined) expect(digestOf(save)).toBe(before);
  });
  await fc.assert(property, runParameters(/* seed */ 1, /* count */ 100));
});

test('a commit has the effects of plain commands', { timeout: propertyTimeoutMs }, async () => {
  // The members that SPOP picks depend on the command's position in its bundle.
  const repeatable = commands.map((all) => all.filter(([name]) => name !== 'spop'));
  const property = fc.property(repeatable, (all) => {
    const [plain, ...atomic] = [0, 1, 2].map(() => new ObservedDatabase());
    const expected = plain?.runAll([...all, ['PING']], 'pipeline');
    atomic[0]?.save();
    for (const database of atomic) {
      expect(database.runAll([...all, ['PING']], 'transaction')).toBe(
        `*${all.length + 1}\r\n${expected}`,
      );
      expect(database.digest).toBe(plain?.digest);
      expect(database.events).toEqual(plain?.events);
    }
    // The size of the undo log can stop a script, so a save in progress must not affect it.
    const [saving, idle] = atomic.map(({ machine }) => machine.keyspace.undoLog.retainedBytes);
    expect(saving).toBe(idle);
  });
  await fc.assert(property, runParameters(/* seed */ 2, /* count */ 150));
});

test("a script's own error keeps its writes and messages, and its transaction continues", () => {
  const database = new ObservedDatabase();
  const script = scriptOf(
    [
      ['INCR', 'n'],
      ['PUBLISH', 'c', 'hi'],
    ],
    "error('mine')",
  );
  expect(database.runAll([script, ['INCR', 'n']], 'transaction')).toMatch(/^\*2.*mine.*:2\r\n$/s);
  expect(database.events).toContain('c c hi');
});

test('a stop brings back a key that had expired, and awaited removal', () => {
  const [tested, control] = [new ObservedDatabase(), new ObservedDatabase()];
  for (const database of [tested, control]) {
    // A slot removes only 10,000 expired keys, and that many only after 50 ms.
    const names = Array.from({ length: 20_010 }, (_, i) => `k${i}`);
    database.runAll(
      names.map((name) => ['SET', name, 1, 'PX', 1]),
      'pipeline',
    );
    database.advanceTime(50);
    database.replica.timeMs += 50;
  }
  tested.run(...scriptOf([['RPUSH', 'k9999', 1]], 'while true do end'));
  control.run('PING');
  expect(tested.machine.keyspace.expiries.size).toBe(14);
  expect(tested.digest).toBe(control.digest);
  expect(tested.events).toEqual(control.events);
});

test('an undo does not visit or copy the untouched items of a value', () => {
  const database = new ObservedDatabase(5_000);
  const spies = [
    vi.spyOn(List.prototype, 'copy'),
    vi.spyOn(List.prototype, 'at'),
    vi.spyOn(List.prototype, 'pushAt'),
    vi.spyOn(HashValue.prototype, 'cloneForWriting'),
    vi.spyOn(HashValue.prototype, 'nameAt'),
  ];
  const calls = [
    ['LPOP', 'list'],
    ['HDEL', 'hash', 'item-1'],
    ['DEL', 'list', 'hash'],
  ];
  expect(database.runAll([scriptOf(calls, 'while true do end')], 'pipeline')).toContain('stopped');
  expect(spies.reduce((sum, spy) => sum + spy.mock.calls.length, 0)).toBeLessThan(10);
});

test('the data that an undo log keeps is limited, apart from existing keys', () => {
  const database = new Database();
  for (const key of ['a', 'b']) database.run('SETRANGE', key, 30_000_000, 'x');
  database.replica.memoryBytesMax = 64_000_000;
  const run = (source: string): unknown => {
    database.advanceTime(1_000);
    return database.run('EVAL', source, 0);
  };
  expect(
    run("for i = 1, 99 do redis.call('setrange', 'c', 9e5, 'x') redis.call('del', 'c') end"),
  ).toEqual({ text: expect.stringContaining('too much data to be undone') });
  const renames =
    "for i = 1, 9 do redis.call('rename', 'a', 'c') redis.call('rename', 'c', 'a') end";
  expect(run(`${renames} redis.call('del', 'a', 'b') return redis.call('dbsize')`)).toBe(0);
});

test.each([
  ['value', "redis.call('setrange', 'a', 9e5, 'x') redis.call('rename', 'a', 'b')"],
  ['name', "redis.call('rename', 'key', long) redis.call('rename', long, 'key')"],
])('the limit of the undo log counts the old %s of a renamed key', (_, calls) => {
  const database = new Database();
  database.run('SET', 'key', 1);
  database.replica.memoryBytesMax = 4_000_000;
  const source = `local long = ('x'):rep(1e3):rep(900) for i = 1, 27 do ${calls} end`;
  expect(database.run('EVAL', source, 0)).toEqual({
    text: expect.stringContaining('too much data to be undone'),
  });
});
