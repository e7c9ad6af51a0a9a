/** Determinism, snapshots and bundle execution in `KeyValueMachine`. */
import { parseStateCommand, Database } from '@rsl/fixtures/server/database.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BundleWriter } from '../../src/bundle/bundle-writer.ts';
import { KeyValueMachine } from '../../src/key-value-machine.ts';

type Words = readonly string[];

const key = fc.constantFrom('a', 'b', 'c', 'd', 'e');
const text = fc.constantFrom('x', 'y', '1', '', '\0ÿ');
const command: fc.Arbitrary<Words> = fc.oneof(
  fc.tuple(key, text).map(([k, v]) => ['SET', k, v]),
  fc
    .tuple(key, text, fc.integer({ min: 1, max: 50 }))
    .map(([k, v, t]) => ['SET', k, v, 'PX', `${t}`]),
  fc.tuple(key, fc.integer({ min: -1, max: 50 })).map(([k, t]) => ['PEXPIRE', k, `${t}`]),
  key.map((k) => ['INCR', k]),
  fc.tuple(key, text).map(([k, v]) => ['APPEND', k, v]),
  fc.tuple(key, text).map(([k, v]) => ['RPUSH', k, v, 'z']),
  fc.tuple(key, text).map(([k, v]) => ['LPUSH', k, v]),
  key.map((k) => ['LPOP', k]),
  fc.tuple(key, text, text).map(([k, f, v]) => ['HSET', k, f, v]),
  fc.tuple(key, text).map(([k, v]) => ['SADD', k, v, 'm']),
  key.map((k) => ['DEL', k]),
  key.map((k) => ['PERSIST', k]),
  fc.integer({ min: 1, max: 30 }).map((ms) => ['time', `${ms}`]),
);
const history = fc.array(command, { size: 'max', maxLength: 120 });

const textOf = (chunks: Iterable<Uint8Array>): string =>
  Buffer.concat([...chunks].map((chunk) => Buffer.from(chunk))).toString('latin1');
const saveToText = (machine: KeyValueMachine): string => textOf(machine.save(1));

function execute(database: Database, commands: readonly Words[]): unknown[] {
  return commands.map((words) => {
    if (words[0] !== 'time') return database.run(...words);
    database.advanceTime(Number(words[1]));
    return null;
  });
}

async function loadDatabase(chunks: readonly Uint8Array[]): Promise<Database> {
  const database = new Database();
  await database.machine.load(toAsyncIterable(chunks));
  return database;
}

async function* toAsyncIterable(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

test('the same commands produce the same replies and the same state', async () => {
  await fc.assert(
    fc.property(history, (commands) => {
      const [first, second] = [new Database(), new Database()];
      expect(execute(first, commands)).toEqual(execute(second, commands));
      expect(saveToText(first.machine)).toBe(saveToText(second.machine));
    }),
    { seed: 5, numRuns: 200 },
  );
});

test('a loaded state behaves like the original, for any chunk size', async () => {
  await fc.assert(
    fc.asyncProperty(
      history,
      history,
      fc.integer({ min: 1, max: 99 }),
      async (before, after, size) => {
        const original = new Database();
        execute(original, before);
        const bytes = Buffer.from(saveToText(original.machine), 'latin1');
        const chunks: Buffer[] = [];
        for (let offset = 0; offset < bytes.length; offset += size) {
          chunks.push(bytes.subarray(offset, offset + size));
        }
        const copy = await loadDatabase(chunks);
        copy.replica.timeMs = original.replica.timeMs;

        expect(saveToText(copy.machine)).toBe(saveToText(original.machine));
        expect(copy.machine.wakeAtMs()).toBe(original.machine.wakeAtMs());
        expect(execute(copy, after)).toEqual(execute(original, after));
        expect(saveToText(copy.machine)).toBe(saveToText(original.machine));
      },
    ),
    { seed: 6, numRuns: 200 },
  );
});

test('a saved state is unaffected by later commands', () => {
  const database = new Database();
  database.run('RPUSH', 'l', 'a');
  const before = saveToText(database.machine);
  const view = database.machine.save(1);
  database.run('RPUSH', 'l', 'b');
  expect(textOf(view)).toBe(before);
});

test('a large state is saved in chunks of about 64 KiB', async () => {
  const database = new Database();
  for (let i = 0; i < 3_000; i++) {
    database.run('SET', `key-${i}`, 'x'.repeat(50));
    database.run('RPUSH', 'list', `item-${i}`);
    database.run('HSET', 'hash', `field-${i}`, i);
  }
  database.run('SET', 'large', 'x'.repeat(200_000));
  const chunks = [...database.machine.save(1)];
  expect(chunks.length).toBeGreaterThan(4);
  expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(300_000);
  const copy = await loadDatabase(chunks);
  expect(copy.run('LRANGE', 'list', 0, -1)).toEqual(database.run('LRANGE', 'list', 0, -1));
  expect(copy.run('HGETALL', 'hash')).toEqual(database.run('HGETALL', 'hash'));
});

test('load rejects a truncated state, or data after the end marker', async () => {
  const database = new Database();
  database.run('MSET', 'a', 1, 'b', 2);
  const bytes = Buffer.from(saveToText(database.machine), 'latin1');
  for (let length = 0; length < bytes.length; length++) {
    await expect(loadDatabase([bytes.subarray(0, length)]), `${length} bytes`).rejects.toThrow();
  }
  await expect(loadDatabase([bytes, bytes])).rejects.toThrow('data after its end marker');
});

test('the result of a bundle contains all its replies, in the requested RESP version', () => {
  const database = new Database();
  const bundle = new BundleWriter(3, 0);
  for (const words of [
    ['HSET', 'h', 'a', '1'],
    ['HGETALL', 'h'],
    ['GET', 'h'],
    ['INCR', 'n'],
  ]) {
    bundle.add(...parseStateCommand(words));
  }
  const reply = Buffer.from(database.replica.executeNow(bundle.bytes)).toString();
  expect(reply).toBe(
    ':1\r\n%1\r\n$1\r\na\r\n$1\r\n1\r\n' +
      '-WRONGTYPE Operation against a key holding the wrong kind of value\r\n:1\r\n',
  );
});

test('any bytes give the same reply and state on every replica, without a crash', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      const [first, second] = [Database.inUse(), Database.inUse()];
      const reply = first.replica.executeNow(bytes);
      expect(second.replica.executeNow(bytes)).toEqual(reply);
      expect(saveToText(first.machine)).toBe(saveToText(second.machine));
    }),
    { seed: 7, numRuns: 2_000 },
  );
});

test('a command whose result is not needed still executes, and returns an empty result', () => {
  const bundle = new BundleWriter(2, 0);
  bundle.add(...parseStateCommand(['APPEND', 'a', 'x']));
  const { bytes } = bundle;
  const results: Uint8Array[] = [];
  const machine = new KeyValueMachine(1_000);
  const batch = {
    slot: 1,
    timeMs: 5,
    version: 1,
    live: true,
    requestSnapshot: () => {},
    memoryBytesMax: 2 ** 30,
    count: 2,
    bytes: Buffer.concat([bytes, bytes]),
  };
  machine.execute(
    {
      ...batch,
      start: (i) => i * bytes.length,
      end: (i) => (i + 1) * bytes.length,
      session: () => undefined,
    },
    { isWanted: (i) => i === 1, push: (result) => results.push(result), recordError: () => {} },
  );
  expect(results.map((result) => Buffer.from(result).toString())).toEqual(['', ':2\r\n']);
});

test.each([
  '__proto__',
  'constructor',
  'rsl:slot',
  'err',
  'thrownReply',
  'syntaxError',
  '',
  '\0',
  '*-1\r\n',
  '\r\n-ERR forged\r\n',
])('%j is ordinary data in replies, scripts and snapshots', async (text) => {
  const original = new Database();
  original.run('SET', text, text);
  original.run('HSET', 'hash', text, text);
  original.run('ZADD', 'zset', 1, text);
  const script = 'return {ARGV[1], redis.call("GET", KEYS[1])}';
  for (const database of [original, await original.copy()]) {
    expect(database.run('GET', text)).toBe(text);
    expect(database.run('HGETALL', 'hash')).toEqual([text, text]);
    expect(database.run('ZRANGE', 'zset', 0, -1)).toEqual([text]);
    expect(database.run('EVAL', script, 1, text, text)).toEqual([text, text]);
  }
});
