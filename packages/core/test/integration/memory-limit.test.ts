/** Tests how a group agrees on `memoryBytesMax`, and what the library bounds by it. */
import { Cluster, clusterMode, proposeAll, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';
import { type Batch, type BatchResults, CommandExceptionError, type Heap } from '@rsl/core';
import { SharedHeap } from '../../src/application/heap/shared-heap.ts';
import { initialGroupSettings } from '../../src/codec/group-settings.ts';
import type { Capabilities } from '../../src/codec/status-codec.ts';
import { Compatibility } from '../../src/engine/members/compatibility.ts';
import { SessionTable } from '../../src/sessions/session-table.ts';
import { execute, openSession } from '../session-table-fixture.ts';

const MiB = 1024 * 1024;

let cluster: Cluster | undefined;
afterEach(async () => {
  await cluster?.close();
  clusterMode.useWorker = false;
});

/** Returns the limit of the slot, or 4 MiB of spaces for the command `large`. */
const createMachine = (memoryBytesMax?: number) => ({
  memoryBytesMax,
  execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const isLarge = batch.end(i) - batch.start(i) === 'large'.length;
      results.push(isLarge ? largeResult : Buffer.from(String(batch.memoryBytesMax)));
    }
  },
  save: () => [],
  load: async () => {},
});
const largeResult = Buffer.alloc(4 * MiB, ' ');

const heapOf = (sizeBytes: number): Heap => ({
  sizeBytes,
  measure: () => ({ oldBytes: 0, youngBytes: 0 }),
  collectGarbage: async () => {},
});

test.each([false, true])(
  'the lowest offer applies to the first command (worker: %s)',
  async (useWorker) => {
    clusterMode.useWorker = useWorker;
    const machine = (id: number) => createMachine(id === 1 ? 2 ** 32 : undefined);
    const group = (cluster = new Cluster({ machine, heap: (id) => heapOf(id * 64 * MiB) }));
    await Promise.all(group.ids.map((id) => group.start(id)));
    const first = group.ids.map((id) => proposeAll(group.replica(id), ['a']));
    await group.replica(1).createGroup(group.members);
    expect((await Promise.all(first)).flat().map(Number)).toEqual([32 * MiB, 32 * MiB, 32 * MiB]);
    const offers = (await group.leader()).status().members.map((m) => m.memoryBytesMax);
    expect(offers).toEqual([2 ** 32, 32 * MiB, 48 * MiB]);
  },
);

test('the limit falls at once, and rises only while all members are connected', async () => {
  const offers = [0, 8 * MiB, 4 * MiB, 8 * MiB];
  const group = (cluster = new Cluster({ machine: (id) => createMachine(offers[id]) }));
  await group.createGroup();
  const untilLimit = (bytes: number) =>
    until('the limit', () => group.replica(1).status().settings.memoryBytesMax === bytes);
  const restart = async (id: number, bytes: number) => {
    offers[id] = bytes;
    await group.stop(id);
    await group.start(id);
  };
  await untilLimit(4 * MiB);
  await group.stop(3);
  await restart(2, MiB);
  await untilLimit(MiB);
  await restart(2, 16 * MiB);
  expect(await proposeAll(group.replica(2), ['a'])).toEqual([String(MiB)]);
  await group.start(3);
  await untilLimit(8 * MiB);
});

test("a slot's large results beyond the limit are lost, but its small ones are not", async () => {
  const group = (cluster = new Cluster({ replicas: 1, machine: () => createMachine(MiB) }));
  await group.createGroup();
  const results = await proposeAll(group.replica(1), [...Array<string>(10).fill('large'), 'a']);
  const expected = [...Array<string>(8).fill(''), 'RSL_RESULT_GONE', 'RSL_RESULT_GONE', `${MiB}`];
  expect(results.map((text) => text.trim())).toEqual(expected);
});

test("a slot's exceptions beyond the limit lose their causes, and still fail", async () => {
  const cause = new Error('x'.repeat(1_000_000));
  function fail({ count, slot }: Batch, results: BatchResults): void {
    for (let i = 0; i < count; i += 1)
      results.push(Buffer.of(), new CommandExceptionError('fail', slot, { cause }));
  }
  const machine = () => ({ ...createMachine(MiB), execute: fail });
  const group = (cluster = new Cluster({ replicas: 1, machine }));
  await group.createGroup();
  const errors: Error[] = [];
  const commands = Array.from({ length: 10 }, () => Buffer.of(1));
  group.replica(1).proposeMany(commands, { result() {}, error: (_, e) => void errors.push(e) });
  await until('the errors', () => errors.length === 10);
  expect(errors.filter((error) => error instanceof CommandExceptionError)).toHaveLength(10);
  expect(errors.filter((error) => error.cause === cause)).toHaveLength(2);
});

test('groups that share a heap share its room for sessions', () => {
  const shared = SharedHeap.of(heapOf(128 * MiB));
  const [busy, idle] = [new SessionTable(), new SessionTable()];
  shared.sessionTables.add(busy).add(idle);
  while (shared.sessionRefusalOf(busy) === undefined) openSession(busy, busy.count + 1);
  expect([busy.count, shared.sessionRefusalOf(idle)]).toEqual([8_192, undefined]);
  expect(shared.sessionRefusalOf(busy, 'another user')).toBeUndefined();
});

test('groups that share a heap share its room for results', async () => {
  const heap = heapOf(128 * MiB);
  const group = (cluster = new Cluster({ replicas: 1, heap: () => heap }));
  await group.createGroup();
  const tables = Array.from({ length: 10 }, () => new SessionTable());
  const modestSessions = tables.map((table) => {
    SharedHeap.of(heap).sessionTables.add(table);
    const modest = openSession(table, 1, 1_000, 'bob');
    execute(table, modest, 1, new Uint8Array(10));
    execute(table, openSession(table, 2, 1_000, 'ann'), 1, new Uint8Array(3 * MiB));
    return modest;
  });
  await wait(10);
  await proposeAll(group.replica(1), ['a']);
  expect(tables.filter(({ bytes }) => bytes > MiB)).toHaveLength(3);
  expect(modestSessions.filter(({ hasAllResults }) => !hasAllResults)).toEqual([]);
});

test('a slot in each of 500 groups does not add up all results 500 times', () => {
  const shared = SharedHeap.of(heapOf(128 * MiB));
  let visits = 0;
  for (let i = 0; i < 500; i += 1) {
    const table = Object.defineProperty({}, 'bytes', { get: () => ((visits += 1), 0) });
    shared.sessionTables.add(table as SessionTable);
  }
  for (let i = 0; i < 500; i += 1) shared.limitResults(/* nowMs */ i / 50);
  expect(visits).toBeLessThanOrEqual(4 * 500);
});

test('a new group gets the lowest known offer even while a member is absent', () => {
  const supported = { ...initialGroupSettings, memoryBytesMax: 2 ** 33 };
  const poller = { lastReplyOf: () => undefined, hasStatusOf: () => false };
  const tracker = { membership: { members: [1, 2].map((id) => ({ id, role: 'voter' })) } };
  const deps = { self: 1, application: { progress: {} }, poller, tracker };
  const compatibility = new Compatibility(deps as never, { supported } as Capabilities);
  compatibility.update();
  expect(compatibility.targetSettings(initialGroupSettings).memoryBytesMax).toBe(2 ** 33);
});
