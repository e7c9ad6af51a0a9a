/** Compares the counted memory with the real heap, and fills the heaps of real servers. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Database } from '../database.ts';
import { respError } from '../resp-reader.ts';
import { ServerGroup } from '../server-group.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

const text = (i: number, length = 9): string => String(i).padStart(length, '0');

/** Runs the commands that `linesOf` returns for each number below `count`. */
function repeat(database: Database, count: number, linesOf: (i: number) => string[]): void {
  for (let first = 0; first < count; first += 100) {
    database.runBundle(...Array.from({ length: 100 }, (_, i) => linesOf(first + i)).flat());
  }
}

/** Three quarters of the items are deleted again, which leaves V8's tables at their emptiest. */
const sparse = (add: string, remove: string) => (database: Database) => {
  repeat(database, 16_400, (i) => [add.replace('$', text(i))]);
  repeat(database, 8_100, (i) => [remove.replace('$', text(i))]);
};

const shapes: Readonly<Record<string, (database: Database) => void>> = {
  'keys with expiries': sparse('SET $ 123456789 EX 999', 'DEL $'),
  'a hash': sparse('HSET hash $ 123456789', 'HDEL hash $'),
  'a set': sparse('SADD set $', 'SREM set $'),
  'a sorted set': sparse('ZADD zset 1.5 $', 'ZREM zset $'),
  'a list': (db) => repeat(db, 10_000, (i) => [`RPUSH list ${text(i)} ${text(i)} ${text(i)}`]),
  'small lists': (db) => repeat(db, 3_000, (i) => [`RPUSH ${text(i)} ${text(i)}`]),
  'small hashes': (db) => repeat(db, 3_000, (i) => [`HSET ${text(i)} ${text(i)} ${text(i)}`]),
  'long values': (db) => repeat(db, 100, (i) => [`SET ${text(i)} ${text(i, 140_000)}`]),
  'appended values': (db) =>
    repeat(db, 20_000, (i) => [`APPEND ${i % 100} ${text(i, i < 100 ? 100_000 : 2)}`]),
};

test.each(Object.entries(shapes))('the counted memory covers the heap of %s', (_, fill) => {
  // The difference is taken when the keys are dropped, so that it excludes compiled code.
  const database = new Database();
  fill(database);
  const { keyspace } = database.machine;
  const { usedBytes } = keyspace;
  // Recording the removals for WATCH would allocate memory, and hide some of what is freed.
  keyspace.removedKeys.add = () => {};
  const fullBytes = heapBytes();
  keyspace.clear();
  const realBytes = fullBytes - heapBytes();
  expect(usedBytes).toBeGreaterThanOrEqual(realBytes);
  expect(usedBytes).toBeLessThan(4 * realBytes);
});

test('a group refuses writes before the smallest heap is full, until a delete', async () => {
  const group = await ServerGroup.create([1, 2]);
  onTestFinished(() => group.destroy());
  const members = ['--members', group.formatMembers(1, 2)];
  group.start(1, ...members, '--max-memory', '100mb');
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=96');
  const small = group.start(2, ...members);
  vi.unstubAllEnvs();
  await group.server(1).createGroup();
  const client = await group.connect(1);
  const maxMemory = (): Promise<unknown> => client.call('CONFIG', 'GET', 'maxmemory');
  await expect.poll(maxMemory, { timeout: 30_000 }).toEqual(['maxmemory', String(17 * 2 ** 20)]);
  let reply: unknown = 'OK';
  for (let i = 0; i < 300 && reply === 'OK'; i++) {
    reply = await client.call('SET', i, text(i, 400_000));
  }
  expect(reply).toEqual(respError("OOM command not allowed when used memory > 'maxmemory'."));
  expect(await small.waitForEvent('out-of-memory')).toMatchObject({ limitedBy: [2] });
  const other = await group.connect(2);
  expect(await other.pipeline(['DEL', 0, 1], ['SET', 'a', 1])).toEqual([2, 'OK']);
});
