/** Commands and key patterns that could take much longer than their size suggests. */
import { indexKeyOf } from '@rsl/bytes';
import { Database, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isFastCommandById } from '../../../src/bundle/estimate.ts';
import { NameIndex } from '../../../src/state/collections/name-index.ts';
import { EntryTable } from '../../../src/state/entry-table.ts';
import { PagedString } from '../../../src/state/paged-string.ts';
import { ReplicatedRandom } from '../../../src/state/random.ts';
import { RemovedKeys } from '../../../src/state/watch/removed-keys.ts';
import { ServerUnderTest } from '../../server-under-test.ts';

const namesOf = (count: number): string[] => Array.from({ length: count }, (_, i) => `n${i}`);

/** Reports the first argument of each call of a method, until the returned function is called. */
function observe(target: object, method: string, onCall: (argument: unknown) => void): () => void {
  const original = Reflect.get(target, method) as (...args: unknown[]) => unknown;
  Reflect.set(target, method, function (this: unknown, ...args: unknown[]) {
    onCall(args[0]);
    return original.apply(this, args);
  });
  return () => void Reflect.set(target, method, original);
}

/** Returns the keys that `run` passes to a method of any Map. */
function keysPassedTo(method: 'get' | 'delete', run: () => void): unknown[] {
  const keys: unknown[] = [];
  const restore = observe(Map.prototype, method, (key) => keys.push(key));
  try {
    run();
  } finally {
    restore();
  }
  return keys;
}

test.each([
  ['MSET', 'SET lock 1', 'DEL lock'],
  ['SADD s', 'SADD s lock', 'SREM s lock'],
])('after a large %s, a name that keeps returning is rarely deleted', (fill, add, remove) => {
  const database = new Database();
  database.run(...fill.split(' '), ...namesOf(10_000));
  const deleted = keysPassedTo('delete', () => {
    for (let i = 0; i < 500; i++) database.runBundle(add, remove);
  }).filter((key) => key === 'lock');
  expect(deleted.length).toBeGreaterThan(0);
  expect(deleted.length).toBeLessThan(10);
});

test.each([1_100, 5_000])('an index with tombstones that overflows at %i is exact', (sizeMax) => {
  const [index, model] = [new NameIndex(sizeMax), new Map<string, number>()];
  const random = new ReplicatedRandom();
  for (let i = 0; i < 30_000; i++) {
    const name = `n${random.below(i % 2 === 0 ? 2_000 : 10)}`;
    if (index.get(name) !== model.get(name)) expect.fail(`${name} differs at step ${i}`);
    index[model.has(name) ? 'replace' : 'add'](name, i);
    model.set(name, i);
    if (i % 3 > 0) continue;
    index.delete(name);
    model.delete(name);
  }
  expect([...model.keys()].map((name) => index.get(name))).toEqual([...model.values()]);
});

test('a key that V8 would hash by its length alone is looked up by its digest', () => {
  const [database, key] = [new Database(), 'k'.repeat(16_384)];
  expect(keysPassedTo('get', () => database.run('SET', key, 'abc')).includes(key)).toBe(false);
  expect(database.runBundle(`STRLEN ${key}`, `DEL ${key}`, `EXISTS ${key}`)).toEqual([3, 1, 0]);
});

test.each([
  ['an integer', '655360'],
  ['very long', 'k'.repeat(16_384)],
])('a name that is %s is never the key of a Map or Set', async (_, name) => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const [blocked, client] = [await server.client(), await server.client()];
  const keys: unknown[] = [];
  const restores = [
    observe(Map.prototype, 'set', (key) => keys.push(key)),
    observe(Set.prototype, 'add', (key) => keys.push(key)),
  ];
  try {
    const popping = blocked.call('BLPOP', name, 0);
    await expect.poll(() => server.machine.hasWaitingClients).toBe(true);
    await client.pipeline(['WATCH', name], ['MULTI'], ['RPUSH', name, 'a'], ['EXEC']);
    expect(await popping).toEqual([name, 'a']);
    await client.pipeline(['SADD', 's', name], ['SUNION', 's'], ['SUBSCRIBE', name]);
  } finally {
    for (const restore of restores) restore();
  }
  expect(keys.includes(indexKeyOf(name))).toBe(true);
  expect(keys.includes(name)).toBe(false);
});

test('names that look like the same integer have different index keys', () => {
  const names = ['', '0', '00', '-0', '1', '01', '1.0', '4294967295', '4294967296', '4294967297'];
  for (let i = 1; i < 10_000; i++) names.push(String(i * 65_536));
  expect(new Set(names.map(indexKeyOf)).size).toBe(names.length);
});

test('the hashes of removed keys, which clients can compute, are not the keys of a Map', () => {
  const removed = new RemovedKeys();
  const keys = keysPassedTo('get', () => namesOf(2).forEach((name) => removed.add(name, 1)));
  const [, , , firstHash, , secondHash] = removed.save();
  expect(keys).toHaveLength(2);
  expect(keys).not.toEqual([firstHash, secondHash]);
});

/** Exceeds a limit only once it executes, so that its transaction is undone. */
const lateFailure = 'SETRANGE other 40000000 a';

test.each([
  ['is undone', [lateFailure, 'LRANGE list 0 -1']],
  ['makes its costly command cheap', ['RENAME list a', 'LRANGE list 0 -1', 'RENAME a list']],
])('a transaction that %s still pays for its estimate', (_, transaction) => {
  const database = new Database();
  database.run('RPUSH', 'list', ...namesOf(10_000));
  database.runBundle(transaction);
  expect(database.machine.keyspace.workMeter.steps).toBeGreaterThan(9_000);
});

test('a FLUSHALL that is undone does not visit the keys', () => {
  const database = new Database();
  database.run('MSET', ...namesOf(200));
  const at = vi.spyOn(EntryTable.prototype, 'at');
  onTestFinished(() => at.mockRestore());
  expect(database.runBundle(['FLUSHALL', lateFailure], 'DBSIZE')[1]).toBe(100);
  expect(at).not.toHaveBeenCalled();
});

test('APPENDs that are undone do not copy the string', () => {
  const [database, length] = [new Database(), 100_000];
  database.run('SETRANGE', 'k', length - 1, 'a');
  const toString = vi.spyOn(PagedString.prototype, 'toString');
  const of = vi.spyOn(PagedString, 'of');
  onTestFinished(() => void vi.restoreAllMocks());
  for (let i = 0; i < 10; i++) database.runBundle(['APPEND k a', 'APPEND k b', lateFailure]);
  expect([toString.mock.calls, of.mock.calls, database.run('STRLEN', 'k')]).toEqual([
    [],
    [],
    length,
  ]);
});

test.each([
  ['HDEL of a small hash', `HDEL h ${namesOf(128).join(' ')}`],
  ['hexadecimal weights', `ZUNION 100 ${'z '.repeat(100)}WEIGHTS${' 0x1'.repeat(100)}`],
])('the work meter counts %s', (_, line) => {
  const database = new Database();
  database.run('HSET', 'h', ...namesOf(128).flatMap((name) => [name, '']));
  database.runBundle(line);
  expect(database.machine.keyspace.workMeter.steps).toBeGreaterThan(2_000);
});

test('a local ZMSCORE is not exempt from the work limit', () => {
  expect(isFastCommandById[stateCommandNamed('zmscore').id]).toBe(false);
});

test('a local MGET does not join the pages of strings that its reply has no room for', async () => {
  const server = await ServerUnderTest.start({ outputBytesMax: 35_000 });
  onTestFinished(() => server.close());
  const client = await server.client();
  await client.call('SETRANGE', 'k', 9_999, 'a');
  let joinCount = 0;
  onTestFinished(observe(PagedString.prototype, 'toString', () => joinCount++));
  client.send(`MGET${' k'.repeat(1_000)}\r\n`);
  expect(JSON.stringify(await client.reply())).toContain('--max-output-bytes');
  expect(joinCount).toBe(16); // The writer has 128 KiB more room, for earlier replies.
});

test.each([
  { write: ['SET', 'k'], read: ['MGET'] },
  { write: ['HSET', 'h', 'k'], read: ['HMGET', 'h'] },
])('a local $read.0 with too large a reply is refused before it starts', async (words) => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const client = await server.client();
  await client.call(...words.write, 'v'.repeat(100_000));
  const reply = await client.call(...words.read, ...Array<string>(1_000).fill('k'));
  expect(JSON.stringify(reply)).toContain('too much work');
});
