/** `save` returns a point-in-time view of the state, which later commands must not affect. */
import { Database } from '@rsl/fixtures/server/database.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { KeyValueMachine } from '../../src/key-value-machine.ts';

type Words = readonly (string | number)[];

/** An action on a database or on its open views. */
type Step =
  | { readonly kind: 'run'; readonly words: Words }
  | { readonly kind: 'open' }
  | { readonly kind: 'abandon' }
  | { readonly kind: 'read'; readonly chunks: number };

const largeValue = 'x'.repeat(20_000);
const makeItems = (from: number, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${from + i}`.padStart(40, '0'));

const keyOfType = (type: string, count: number): fc.Arbitrary<string> =>
  fc.integer({ min: 1, max: count }).map((n) => `${type}-${n}`);
const string = keyOfType('string', 5);
const list = keyOfType('list', 3);
const set = keyOfType('set', 3);
const hash = keyOfType('hash', 3);
/** A key of any type, so that some commands fail with WRONGTYPE. */
const key = fc.oneof(string, list, set, hash);
const text = fc.constantFrom('x', '17', '', largeValue);
const from = fc.nat(1_900);
const count = fc.constantFrom(1, 7, 150, 1_100);
const words: fc.Arbitrary<Words> = fc.oneof(
  fc.tuple(key, text).map(([k, v]) => ['APPEND', k, v]),
  fc.tuple(string, text).map(([k, v]) => ['SET', k, v]),
  fc
    .tuple(string, fc.integer({ min: 1, max: 90 }))
    .map(([k, t]) => ['SET', k, largeValue, 'PX', t]),
  fc.tuple(key, fc.integer({ min: 20, max: 90 })).map(([k, t]) => ['PEXPIRE', k, t]),
  key.map((k) => ['PERSIST', k]),
  string.map((k) => ['INCR', k]),
  fc.tuple(list, from, count).map(([k, i, n]) => ['RPUSH', k, ...makeItems(i, n)]),
  fc.tuple(list, from, count).map(([k, i, n]) => ['LPUSH', k, ...makeItems(i, n)]),
  fc.tuple(list, count).map(([k, n]) => ['LPOP', k, n]),
  fc.tuple(list, count).map(([k, n]) => ['RPOP', k, n]),
  fc.tuple(set, from, count).map(([k, i, n]) => ['SADD', k, ...makeItems(i, n)]),
  fc.tuple(set, from, count).map(([k, i, n]) => ['SADD', k, ...makeItems(i, n)]),
  fc.tuple(set, from, count).map(([k, i, n]) => ['SREM', k, ...makeItems(i, n)]),
  fc
    .tuple(hash, from, count, text)
    .map(([k, i, n, v]) => ['HSET', k, ...makeItems(i, n).flatMap((f) => [f, n < 99 ? v : f])]),
  fc
    .tuple(hash, from, count)
    .map(([k, i, n]) => ['HSET', k, ...makeItems(i, n).flatMap((f) => [f, f.slice(-9)])]),
  fc.tuple(hash, from, count).map(([k, i, n]) => ['HDEL', k, ...makeItems(i, n)]),
  set.map((k) => ['SMEMBERS', k]),
  hash.map((k) => ['HGETALL', k]),
  key.map((k) => ['DEL', k]),
  fc.integer({ min: 1, max: 30 }).map((ms) => ['time', ms]),
);
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 24, arbitrary: words.map((command) => ({ kind: 'run' as const, words: command })) },
  { weight: 1, arbitrary: fc.constant<Step>({ kind: 'run', words: ['FLUSHALL'] }) },
  { weight: 3, arbitrary: fc.constant<Step>({ kind: 'open' }) },
  { weight: 1, arbitrary: fc.constant<Step>({ kind: 'abandon' }) },
  {
    weight: 9,
    arbitrary: fc.record({ kind: fc.constant('read' as const), chunks: fc.constantFrom(1, 2, 99) }),
  },
);

const bytesOf = (chunks: Iterable<Uint8Array>): Buffer =>
  Buffer.concat([...chunks].map((chunk) => Buffer.from(chunk)));

function run(database: Database, command: Words): unknown {
  if (command[0] !== 'time') return database.run(...command);
  database.advanceTime(Number(command[1]));
  return undefined;
}

/** Reads a view incrementally, and compares it with the state at the time it was opened. */
class ViewReader {
  readonly #chunks: Iterator<Uint8Array>;
  readonly #expected: Buffer;
  readonly #actual: Uint8Array[] = [];

  constructor(machine: KeyValueMachine) {
    this.#expected = bytesOf(machine.save(1));
    this.#chunks = machine.save(1)[Symbol.iterator]();
    this.advance(1);
  }

  /** Reads up to `count` chunks. Returns true at the end of the view. */
  advance(count: number): boolean {
    for (let i = 0; i < count; i++) {
      const next = this.#chunks.next();
      if (next.done === true) {
        expect(bytesOf(this.#actual).equals(this.#expected)).toBe(true);
        return true;
      }
      this.#actual.push(next.value);
    }
    return false;
  }

  abandon(): void {
    this.#chunks.return?.();
  }
}

test('a large collection that has shrunk keeps its order after a load', async () => {
  const original = new Database();
  const fields = makeItems(0, 200);
  original.run('HSET', 'hash', ...fields.flatMap((field) => [field, '1']));
  original.run('SADD', 'set', ...fields);
  original.run('HDEL', 'hash', ...fields.slice(20));
  original.run('SREM', 'set', ...fields.slice(20));
  const restored = new Database();
  await restored.machine.load(toAsyncIterable([...original.machine.save(1)]));
  for (const field of makeItems(1_000, 20)) {
    original.run('HSET', 'hash', field, '2');
    restored.run('HSET', 'hash', field, '2');
    original.run('SADD', 'set', field);
    restored.run('SADD', 'set', field);
  }
  expect(restored.run('HGETALL', 'hash')).toEqual(original.run('HGETALL', 'hash'));
  expect(restored.run('SMEMBERS', 'set')).toEqual(original.run('SMEMBERS', 'set'));
});

test('a view is unaffected by commands that execute while it is being read', () => {
  const database = new Database();
  const items = makeItems(0, 5_000);
  for (const name of ['first', 'second']) {
    database.run('SADD', `set-${name}`, ...items);
    database.run('RPUSH', `list-${name}`, ...items);
    database.run('HSET', `hash-${name}`, ...items.flatMap((field) => [field, 'as it was']));
    for (const n of makeItems(0, 40)) {
      database.run('SET', `${name}-${n}`, largeValue, 'PX', 1_000_000);
    }
  }
  const expected = bytesOf(database.machine.save(1));
  const view = database.machine.save(1)[Symbol.iterator]();
  const chunks: Uint8Array[] = [];
  for (let i = 0; ; i++) {
    const next = view.next();
    if (next.done === true) break;
    chunks.push(next.value);
    for (const name of ['first', 'second']) {
      database.run('SREM', `set-${name}`, ...items.slice(100 * i, 100 * i + 90));
      database.run('SADD', `set-${name}`, `new-${i}`);
      database.run('LPOP', `list-${name}`, 70);
      database.run('RPOP', `list-${name}`, 70);
      database.run(
        'HSET',
        `hash-${name}`,
        ...items.slice(9 * i, 9 * i + 90).flatMap((f) => [f, i]),
      );
      database.run('HDEL', `hash-${name}`, items.at(-1 - i) ?? '');
      const n = i % 40;
      const key = (ahead: number): string => `${name}-${makeItems((n + ahead) % 40, 1)[0]}`;
      database.run('SET', key(3), 'another');
      database.run('APPEND', key(7), 'and more');
      database.run('PEXPIRE', key(11), 5_000_000);
      database.run('DEL', key(15));
    }
  }
  expect(chunks.length).toBeGreaterThan(10);
  expect(bytesOf(chunks).equals(expected)).toBe(true);
});

test('a key still expires if it is modified while a view is open', () => {
  const database = new Database();
  database.run('SET', 'a', '1', 'PX', 50);
  database.run('SET', 'b', '1', 'PX', 70);
  const view = database.machine.save(1)[Symbol.iterator]();
  view.next();
  const second = database.machine.save(1)[Symbol.iterator]();
  database.run('PEXPIRE', 'a', 90);
  database.run('APPEND', 'b', '2');
  second.next();
  database.advanceTime(75);
  expect(database.run('EXISTS', 'a', 'b')).toBe(1);
  expect(database.machine.keyspace.expiries.size).toBe(1);
  database.advanceTime(20);
  expect(database.machine.keyspace.expiries.size).toBe(0);
});

test('views capture the state when they are opened and do not affect later state', async () => {
  let commandsDuringViews = 0;
  const property = fc.asyncProperty(
    fc.array(step, { size: 'max', maxLength: 150 }),
    fc.array(words, { size: 'max', maxLength: 40 }),
    async (steps, laterCommands) => {
      const [withViews, reference] = [new Database(), new Database()];
      let readers: ViewReader[] = [];
      for (const action of steps) {
        if (action.kind === 'run') {
          expect(run(withViews, action.words)).toEqual(run(reference, action.words));
          commandsDuringViews += readers.length;
        } else if (action.kind === 'open') readers.push(new ViewReader(withViews.machine));
        else if (action.kind === 'abandon') readers.pop()?.abandon();
        else readers = readers.filter((reader) => !reader.advance(action.chunks));
      }
      for (const reader of readers) expect(reader.advance(Infinity)).toBe(true);

      const bytes = bytesOf(withViews.machine.save(1));
      expect(bytes.equals(bytesOf(reference.machine.save(1)))).toBe(true);
      const loaded = new Database();
      await loaded.machine.load(toAsyncIterable([bytes]));
      loaded.replica.timeMs = reference.replica.timeMs;
      expect(loaded.machine.wakeAtMs()).toBe(reference.machine.wakeAtMs());
      for (const command of laterCommands) {
        expect(run(loaded, command)).toEqual(run(reference, command));
      }
      expect(bytesOf(loaded.machine.save(1)).equals(bytesOf(reference.machine.save(1)))).toBe(true);
    },
  );
  await fc.assert(property, { seed: 8, numRuns: 60 });
  expect(commandsDuringViews).toBeGreaterThan(500);
});

async function* toAsyncIterable(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
