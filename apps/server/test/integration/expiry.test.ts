/** Key expiry in the state machine. */
import { Readable } from 'node:stream';
import { Database } from '@rsl/fixtures/server/database.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, test } from 'vitest';

test('keys expire by replicated time, not by the local clock', () => {
  const database = new Database();
  database.run('SET', 'a', 1, 'EX', 10);
  database.run('SET', 'b', 1, 'PX', 2_500);
  expect(database.run('TTL', 'a')).toBe(10);
  expect(database.run('TTL', 'b')).toBe(3);
  expect(database.run('PTTL', 'b')).toBe(2_500);
  expect(database.machine.wakeAtMs()).toBe(database.replica.timeMs + 2_500);

  database.advanceTime(2_499);
  expect(database.run('GET', 'b')).toBe('1');
  database.advanceTime(1);
  expect(database.run('GET', 'b')).toBeNull();
  expect(database.run('PTTL', 'b')).toBe(-2);
  expect(database.run('TTL', 'a')).toBe(8);
});

test('an expired key is deleted even if it is never accessed', () => {
  const database = new Database();
  database.run('SET', 'a', 1, 'PX', 100);
  database.advanceTime(100);
  expect(database.machine.keyspace.size).toBe(0);
  expect(database.machine.wakeAtMs()).toBeUndefined();
});

test('a batch with an earlier timestamp does not move time backwards', () => {
  const database = new Database();
  database.run('SET', 'a', 1, 'PX', 100);
  database.advanceTime(50);
  database.advanceTime(-40);
  expect(database.run('PTTL', 'a')).toBe(50);
});

test('updating a value in place retains its expiry, and overwriting it clears the expiry', () => {
  const database = new Database();
  const retainingCommands = [
    ['SET', 'a', '2', 'KEEPTTL'],
    ['INCR', 'a'],
    ['APPEND', 'a', '0'],
  ];
  const clearingCommands = [
    ['SET', 'a', '2'],
    ['SET', 'a', '2', 'GET'],
    ['GETSET', 'a', '2'],
    ['MSET', 'a', '2'],
    ['PERSIST', 'a'],
  ];
  for (const command of retainingCommands) {
    database.run('SET', 'a', 1, 'EX', 10);
    database.run(...command);
    expect(database.run('TTL', 'a'), command.join(' ')).toBe(10);
  }
  for (const command of clearingCommands) {
    database.run('SET', 'a', 1, 'EX', 10);
    database.run(...command);
    expect(database.run('TTL', 'a'), command.join(' ')).toBe(-1);
    expect(database.machine.wakeAtMs(), command.join(' ')).toBeUndefined();
  }
  expect(database.run('PERSIST', 'a')).toBe(0);
  expect(database.run('PERSIST', 'none')).toBe(0);
  expect(database.run('TTL', 'none')).toBe(-2);
});

test('EXPIRE with conditions', () => {
  const database = new Database();
  database.run('SET', 'a', 1);
  expect(database.run('EXPIRE', 'a', 10, 'XX')).toBe(0);
  expect(database.run('EXPIRE', 'a', 10, 'GT')).toBe(0);
  expect(database.run('EXPIRE', 'a', 10, 'NX')).toBe(1);
  expect(database.run('EXPIRE', 'a', 20, 'NX')).toBe(0);
  expect(database.run('EXPIRE', 'a', 5, 'GT')).toBe(0);
  expect(database.run('EXPIRE', 'a', 20, 'LT')).toBe(0);
  expect(database.run('EXPIRE', 'a', 20, 'GT', 'XX')).toBe(1);
  expect(database.run('PEXPIRE', 'a', 5_000, 'LT')).toBe(1);
  expect(database.run('TTL', 'a')).toBe(5);
  expect(database.run('EXPIRE', 'none', 5)).toBe(0);
  expect(database.run('EXPIRE', 'a', 5, 'NX', 'GT')).toEqual(
    respError('ERR NX and XX, GT or LT options at the same time are not compatible'),
  );
  expect(database.run('EXPIRE', 'a', 5, 'GT', 'LT')).toEqual(
    respError('ERR GT and LT options at the same time are not compatible'),
  );
  expect(database.run('EXPIRE', 'a', 5, 'SOON')).toEqual(respError('ERR Unsupported option SOON'));
  expect(database.run('EXPIRE', 'a', '9223372036854775807')).toEqual(
    respError("ERR invalid expire time in 'expire' command"),
  );
});

test('a negative time to live deletes the key immediately', () => {
  const database = new Database();
  database.run('SET', 'a', 1);
  expect(database.run('EXPIRE', 'a', -1)).toBe(1);
  expect(database.run('DBSIZE')).toBe(0);
});

test('expired keys beyond the per-batch limit are hidden at once and deleted later', () => {
  const database = new Database();
  for (let i = 0; i < 10_500; i++) database.run('SET', `key-${i}`, i, 'PX', 100);
  database.advanceTime(100);
  expect(database.machine.keyspace.size).toBe(500);
  expect(database.machine.keyspace.find('key-10499')).toBeUndefined();
  expect(database.machine.wakeAtMs()).toBe(database.replica.timeMs);
  expect(database.replica.progressReports).toBe(1);
  database.advanceTime(2);
  expect(database.machine.keyspace.size).toBe(0);
});

test('repeatedly changing the expiry of a key does not grow the expiry heap', () => {
  const database = new Database();
  for (let i = 1; i <= 1_000; i++) database.run('SET', 'a', 1, 'EX', 1 + (i % 7));
  expect(database.machine.keyspace.expiries.size).toBe(1);
});

const yearMs = 365 * 86_400_000;

test('after time is set back, a key keeps its time to live and expires on time', () => {
  const database = new Database();
  const nowMs = database.replica.timeMs;
  database.advanceTime(yearMs);
  database.run('SET', 'a', 1, 'PX', 100);
  database.advanceTime(30);
  database.replica.setTimeBack(nowMs);
  expect(database.run('PTTL', 'a')).toBe(70);
  expect(database.machine.wakeAtMs()).toBe(nowMs + 70);
  database.advanceTime(69);
  expect(database.run('PTTL', 'a')).toBe(1);
  database.advanceTime(1);
  expect(database.run('DBSIZE')).toBe(0);
});

test('a burst of small slots removes few expired keys', () => {
  const database = new Database();
  database.runBundle(...Array.from({ length: 4_000 }, (_, i) => `SET ${i} 1 PX 1`));
  for (const elapsedMs of [1, 0, 0]) database.advanceTime(elapsedMs);
  expect(database.machine.keyspace.size).toBeGreaterThan(3_000);
  database.advanceTime(20);
  expect(database.machine.keyspace.size).toBe(0);
});

test('setting time back revives no key, even one that has expired but is not yet removed', () => {
  const database = new Database();
  const nowMs = database.replica.timeMs;
  const keys = Array.from({ length: 20_001 }, (_, i) => `key-${i}`);
  for (let i = 0; i < keys.length; i += 4_000)
    database.runBundle(...keys.slice(i, i + 4_000).map((key) => `SET ${key} 1 PX 100`));
  // The reset is the first that the state machine sees of the later time.
  database.replica.timeMs += yearMs;
  database.replica.setTimeBack(nowMs);
  expect(database.machine.keyspace.size).toBeGreaterThan(0);
  expect(database.machine.wakeAtMs()).toBe(nowMs + 100 - yearMs);
  expect(database.run('EXISTS', ...keys)).toBe(0);
});

test('snapshots from before and after a reset of time both lead to the same state', async () => {
  const original = new Database();
  const nowMs = original.replica.timeMs;
  original.advanceTime(yearMs);
  original.run('SET', 'a', 1, 'PX', 100);
  const load = async (chunks: Iterable<Uint8Array>, timeMs: number): Promise<Database> => {
    const copy = new Database();
    await copy.machine.load(Readable.from(chunks));
    copy.replica.timeMs = timeMs;
    return copy;
  };
  // This view is read only after the reset.
  const openView = original.machine.save(1);
  original.replica.setTimeBack(nowMs);
  const earlier = await load(openView, nowMs + yearMs);
  earlier.replica.setTimeBack(nowMs);
  const later = await load(original.machine.save(1), nowMs);
  for (const copy of [earlier, later]) {
    expect([...copy.machine.save(1)]).toEqual([...original.machine.save(1)]);
    copy.advanceTime(40);
    expect(copy.run('PTTL', 'a')).toBe(60);
  }
});
