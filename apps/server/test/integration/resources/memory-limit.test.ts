/** `--max-memory`: the replicated limit, its default, and what clients and operators see. */
import { silentLogger } from '@rsl/core';
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LimitMonitor } from '../../../src/memory/limit-monitor.ts';
import { heapBytesNeededFor, planMemory } from '../../../src/memory/memory-plan.ts';
import { ServerUnderTest } from '../../server-under-test.ts';

const MiB = 1024 * 1024;
const oomText = "OOM command not allowed when used memory > 'maxmemory'.";
const oom = respError(oomText);
const value = 'x'.repeat(100_000);

/** Returns a database that has just passed its limit of 1 MiB, with the keys 0 to 9. */
function createFull(): Database {
  const database = new Database();
  database.replica.memoryBytesMax = MiB;
  for (let key = 0; key < 10; key++) expect(database.run('SET', key, value)).toBe('OK');
  return database;
}

test('a full keyspace refuses writes until a key is deleted or expires', () => {
  const database = createFull();
  expect(database.runBundle('SET a 1', 'STRLEN 0', 'DEL 0', `SET a ${value}`, 'INCR b')).toEqual([
    oom,
    100_000,
    1,
    'OK',
    oom,
  ]);
  expect(database.run('PEXPIRE', 'a', 5)).toBe(1);
  database.advanceTime(5);
  expect(database.run('INCR', 'b')).toBe(1);
});

test('a transaction that can grow a full keyspace is discarded, and others run whole', () => {
  const database = createFull();
  expect(database.runBundle(['DEL 0', 'SET a 1'], 'EXISTS 0 a', ['DEL 0', 'STRLEN 1'])).toEqual([
    respError(`EXECABORT Transaction discarded because of: ${oomText}`),
    1,
    [1, 100_000],
  ]);
  expect(database.runBundle([`SET a ${value}`, `SET b ${value}`, 'INCR c'], 'INCR c')).toEqual([
    ['OK', 'OK', 1],
    oom,
  ]);
});

test('a short command or transaction cannot take the keyspace far past its limit', () => {
  const database = createFull();
  database.run('DEL', 0);
  const numbers = Array.from({ length: 10_000 }, (_, i) => i);
  expect(database.run('SADD', 'set', ...numbers)).toEqual(oom);
  database.runBundle(numbers.slice(-2_000).map((key) => `SADD ${key} a`));
  expect(database.run('DBSIZE')).toBe(9);
});

test('the limit of each slot applies, also in the first slot and after a load', async () => {
  const fresh = new Database();
  fresh.replica.memoryBytesMax = MiB;
  expect(fresh.run('SETRANGE', 'a', 3 * MiB, 'x')).toEqual(oom);
  const original = createFull();
  for (const database of [await original.copy(), original]) {
    expect(database.run('SET', 'a', 1)).toEqual(oom);
    database.replica.memoryBytesMax = 8 * MiB;
    expect(database.run('SET', 'a', 1)).toBe('OK');
  }
});

test('scripts count towards the limit, and their caches shrink with it', () => {
  const database = new Database();
  const { keyspace } = database.machine;
  for (let i = 0; i < 12; i++) {
    database.advanceTime(1_000);
    database.run('EVAL', `return ${i >> 1} --${value}`, 0);
  }
  expect(keyspace.totalBytes).toBeGreaterThan(2 * MiB);
  database.replica.memoryBytesMax = MiB;
  expect(database.run('SET', 'a', 1)).toBe('OK');
  expect(keyspace.totalBytes).toBeLessThan(MiB / 4);
});

test('scripts that are merely cached give way to keys', () => {
  const database = new Database();
  const { keyspace } = database.machine;
  database.replica.memoryBytesMax = 4 * MiB;
  for (let i = 0; i < 8; i++) {
    database.advanceTime(1_000);
    database.run('EVAL', `return ${i >> 1} --${value.slice(0, 30_000)}`, 0);
  }
  expect(keyspace.scripts.bytes).toBeGreaterThan(4 * value.length);
  for (let key = 0; database.run('SET', key, value) === 'OK';) key++;
  expect(keyspace.usedBytes).toBeGreaterThan(4 * MiB);
});

test("large replies are refused before the library would lose a slot's other results", () => {
  const database = new Database();
  database.replica.memoryBytesMax = 16 * MiB;
  database.runBundle(`SET big ${'x'.repeat(MiB)}`, `RPUSH q ${'y'.repeat(1_000)}`);
  database.advanceTime(1_000);
  const large = bundleOf('SET x 1', `MGET${' big'.repeat(20)}`);
  const results = database.replica.executeSlot([large, large, bundleOf('LPOP q')]);
  const lengths = results.map(({ length }) => length);
  expect(lengths.map((length) => Math.floor(length / MiB))).toEqual([20, 0, 0]);
  expect([database.machine.refusals.busy, lengths[2]]).toEqual([1, 1_009]);
});

test('a load or a write that the heap cannot hold stops the server with advice', async () => {
  const advice = /too little memory: .* NODE_OPTIONS=--max-old-space-size=\d+ or more/;
  await expect(createFull().copy(MiB)).rejects.toThrow(advice);
  expect(() => new Database(value.length).run('SET', 'a', value)).toThrow(advice);
});

test('a member logs refusals at most every 10 s', () => {
  const { machine, replica } = createFull();
  const warn = vi.fn();
  const plan = { bytesMax: MiB + 1, safeBytesMax: 2 * MiB, capacityBytes: 8 * MiB };
  const monitor = new LimitMonitor(replica, machine, plan, { ...silentLogger, warn });
  for (const nowMs of [0, 1, 9_999, 10_000]) {
    machine.refusals.memory += 2;
    monitor.check(nowMs);
  }
  expect(warn.mock.calls.map(([fields]) => fields)).toMatchObject([
    { event: 'out-of-memory', count: 2, maxMemory: MiB, limitedBy: [1] },
    { event: 'out-of-memory', count: 6 },
  ]);
});

test('INFO and CONFIG GET show the used memory and the limit of the group', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const client = await server.client();
  server.replica.memoryBytesMax = MiB;
  await client.call('SET', 'a', 'b');
  expect(await client.call('INFO', 'memory')).toMatch(/used_memory:354\r\n[^]*maxmemory:1048576\r/);
  expect(await client.call('CONFIG', 'GET', 'M*?emory')).toEqual(['maxmemory', '1048576']);
  expect(await client.call('CONFIG', 'GET', `${'*?'.repeat(14)}!`)).toEqual([]);
});

test('the limit follows the heap or the container, and an option cannot exceed them', () => {
  const large = { heapBytes: 4_096 * MiB, systemBytes: 16_384 * MiB };
  expect(planMemory(large).bytesMax).toBe(892 * MiB);
  expect(heapBytesNeededFor(892 * MiB)).toBe(large.heapBytes);
  expect(planMemory({ ...large, systemBytes: 512 * MiB }).bytesMax).toBe(52 * MiB);
  expect(planMemory(large, MiB).bytesMax).toBe(MiB);
  expect(planMemory(large, 9_000 * MiB).bytesMax).toBe(1_784 * MiB);
});
