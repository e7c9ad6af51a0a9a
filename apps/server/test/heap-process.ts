/**
 * Fills a keyspace with data of several shapes, and prints the counted and the real bytes of each
 * as JSON. It needs its own process, because other tests' garbage would distort the heap's size.
 */
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { encodeServerBundle } from '../src/bundle/server-bundle.ts';
import { addWaiterHeader, headerFlags } from '../src/bundle/waiter-header.ts';
import { subscriberCountsCommand } from '../src/state-commands/pubsub.ts';

function heapBytes(): number {
  // One collection can leave garbage behind that only the next one frees.
  for (let previous = Infinity; ;) {
    (globalThis.gc as () => void)();
    const bytes = process.memoryUsage().heapUsed;
    if (bytes >= previous) return previous;
    previous = bytes;
  }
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

/** Makes each command that `lineOf` returns for a number below `count` a waiter of server 2. */
function block(database: Database, count: number, lineOf: (i: number) => string): void {
  for (let i = 0; i < count; i++) {
    const header = { member: 2, token: 7, sequence: i + 1, flags: headerFlags.blocks };
    const bundle = addWaiterHeader(bundleOf(lineOf(i)), { ...header, canceledIds: [] });
    database.replica.executeNow(bundle);
  }
}

const texts = (count: number): string[] => Array.from({ length: count }, (_, i) => text(i));

const shapes: Readonly<Record<string, (database: Database) => void>> = {
  'keys with expiries': sparse('SET $ 123456789 EX 999', 'DEL $'),
  'a hash': sparse('HSET hash $ 123456789', 'HDEL hash $'),
  'a set': sparse('SADD set $', 'SREM set $'),
  'a sorted set': sparse('ZADD zset 1.5 $', 'ZREM zset $'),
  'a list': (db) => repeat(db, 10_000, (i) => [`RPUSH list ${text(i)} ${text(i)} ${text(i)}`]),
  'small lists': (db) => repeat(db, 3_000, (i) => [`RPUSH ${text(i)} ${text(i)}`]),
  'small hashes': (db) => repeat(db, 3_000, (i) => [`HSET ${text(i)} ${text(i)} ${text(i)}`]),
  'a stream': (db) => repeat(db, 20_000, (i) => [`XADD s * a ${text(i)}`]),
  'small streams': (db) => repeat(db, 3_000, (i) => [`XADD ${text(i)} * a b`]),
  // Each block keeps only its first entry.
  'a sparse stream': (db) =>
    repeat(db, 3_000, (i) => [
      `XADD s ${i}-1 a b`,
      `XADD s ${i}-2 a ${text(i, 4_050)}`,
      `XDEL s ${i}-2`,
    ]),
  'pending entries': (db) => {
    db.runBundle('XGROUP CREATE s g 0 MKSTREAM');
    const read = (i: number): string => `XREADGROUP GROUP g ${text(i >> 1)} STREAMS s >`;
    repeat(db, 4_000, (i) => ['XADD s MAXLEN 1 * a b', read(i)]);
  },
  'consumer groups': (db) =>
    repeat(db, 4_000, (i) => [`XGROUP CREATE s ${text(i)} ${i} MKSTREAM ENTRIESREAD 1`]),
  'long values': (db) => repeat(db, 100, (i) => [`SET ${text(i)} ${text(i, 140_000)}`]),
  'appended values': (db) =>
    repeat(db, 20_000, (i) => [`APPEND ${i % 100} ${text(i, i < 100 ? 100_000 : 2)}`]),
  'blocked commands': (db) => block(db, 2_000, (i) => `BLPOP ${text(i)} 0`),
  'a blocked command with many keys': (db) =>
    block(db, 1, () => `BLPOP ${texts(5_000).join(' ')} 0`),
  'blocked consumers': (db) => {
    db.runBundle('XGROUP CREATE s g $ MKSTREAM');
    block(db, 2_000, (i) => `XREADGROUP GROUP g ${text(i)} BLOCK 0 STREAMS s >`);
  },
  subscriptions: (db) => {
    const counts = texts(8_200).flatMap((name) => [`c${name}`, 1]);
    db.replica.executeNow(
      encodeServerBundle(subscriberCountsCommand, [2, 7, 1, 'OPEN', ...counts]),
    );
  },
};

const results = Object.entries(shapes).map(([shape, fill]) => {
  // The difference is taken when the keys are dropped, so that it excludes compiled code.
  const database = new Database();
  fill(database);
  const { keyspace } = database.machine;
  const usedBytes = keyspace.totalBytes;
  // Recording the removals for WATCH would allocate memory, and hide some of what is freed.
  keyspace.removedKeys.add = () => {};
  const fullBytes = heapBytes();
  keyspace.clear();
  database.advanceTime(60_000); // Drops what silent servers have registered.
  const realBytes = fullBytes - heapBytes();
  return { shape, usedBytes, realBytes };
});
console.log(JSON.stringify(results));
