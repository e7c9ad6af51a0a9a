/** Tests groups whose replicas differ in their options, limits, versions or clocks. */
import { withInternalOptions } from '@rsl/core/internal';
import type { Clock } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { clock, Group, type GroupOptions, type Overrides, until } from '../group.ts';
import { KeyValueMachine } from '../key-value-machine.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const withoutOption = { snapshots: undefined };
const snapshots = { retainSlots: 0, spareSnapshots: 0, queryIntervalMs: 20, offerWaitMs: 20 };
const incompatible = (problem: string) => ({
  code: 'RSL_INCOMPATIBLE',
  message: expect.stringContaining(problem),
});

function createGroup(
  overrides: Record<number, Overrides> = {},
  options: GroupOptions = {},
): Promise<Group> {
  group = new Group({ snapshots, ...options });
  for (const [id, override] of Object.entries(overrides)) group.overrides.set(Number(id), override);
  return group.createGroup();
}

async function restart(id: number, options: Overrides = {}): Promise<void> {
  await group.stop(id);
  group.overrides.set(id, options);
  await group.start(id);
}

async function compact(ids: readonly number[]): Promise<void> {
  for (let i = 0; i < 5; i += 1) await group.replica(1).propose(Uint8Array.of(i));
  const { executedThrough } = group.replica(1);
  for (const id of ids) {
    await group.replica(id).barrier({ atLeast: executedThrough });
    await group.snapshotsOf(id).saveNow();
    await until(
      'the log is truncated',
      () => group.replica(id).status().firstSlot > executedThrough,
    );
  }
}

async function reasonOf(id: number): Promise<unknown> {
  await until(`replica ${id} stops`, () => group.replica(id).status().state === 'stopped');
  return group.replica(id).status().reason;
}

test('a member that restarts without the option stops and names it', async () => {
  await createGroup();
  await restart(3, withoutOption);
  expect(await reasonOf(3)).toEqual(incompatible('snapshots option'));
});

test('a member with a truncated log does not start without the option', async () => {
  await createGroup();
  await compact([3]);
  await expect(restart(3, withoutOption)).rejects.toMatchObject({
    code: 'RSL_LOG_TRUNCATED',
    message: expect.stringContaining('no snapshots option; add the option'),
  });
});

test('a rolling restart adds the option; a member without it stops once it needs it', async () => {
  await createGroup({ 1: withoutOption, 2: withoutOption, 3: withoutOption });
  for (const id of [1, 2]) {
    await restart(id);
    await group.leader();
    await group.replica(id).propose(Uint8Array.of(id));
  }
  await group.waitForConvergence();
  group.shouldDeliver = (from, to) => from !== 3 && to !== 3;
  await until('1 or 2 leads', () =>
    [1, 2].some((id) => group.replica(id).status().state === 'leader'),
  );
  await compact([1, 2]);
  for (const id of [1, 2]) await restart(id); // Drops the values that the leader could resend.
  group.shouldDeliver = () => true;
  expect(await reasonOf(3)).toEqual(incompatible('snapshots option'));
  await restart(3);
  await group.waitForConvergence();
});

test('a snapshot that is too new fails the start, and stays in place', async () => {
  const machine = () => Object.assign(new DigestMachine(), { version: 2 });
  await createGroup({}, { machine });
  await compact([3]);
  expect(group.replica(3).status().settings.applicationVersion).toBe(2);
  await expect(restart(3, { stateMachine: new DigestMachine() })).rejects.toMatchObject(
    incompatible('application version 2'),
  );
  expect(group.snapshotDisk(3).snapshots.size).toBe(1);
  group.overrides.clear();
  await group.start(3);
  await group.waitForConvergence();
});

test.each([[[1, 2]], [[3]]])('a snapshot reaches a peer if %j have smaller frames', async (ids) => {
  const limits = withInternalOptions({
    cacheBytesMax: 1,
    frameBytesMax: 100_000,
    commandBytesMax: 16_000,
    batchBytesMax: 16_000,
    replyValueBytesMax: 16_000,
  });
  const overrides = Object.fromEntries(ids.map((id) => [id, { limits }]));
  // Without a cache, the leader cannot send the truncated values.
  await createGroup(overrides, {
    machine: () => new KeyValueMachine(),
    limits: { cacheBytesMax: 1 },
  });
  await group.stop(3);
  await group.leader();
  for (let i = 0; i < 30; i += 1) {
    await group.replica(1).propose(Buffer.from(`${i}=${'v'.repeat(10_000)}`));
  }
  await compact([1, 2]);
  await group.start(3);
  const { executedThrough } = group.replica(1);
  await until('replica 3 catches up', () => group.replica(3).executedThrough >= executedThrough);
  expect((group.machines.get(3) as KeyValueMachine).loads).toBe(1);
  for (const id of group.ids) expect(group.replica(id).status().state).not.toBe('stopped');
});

test('everyMs keeps saving after resetTime has moved time back', async () => {
  let aheadMs = 365 * 86_400_000;
  const shifted: Clock = {
    nowMs: () => clock.nowMs(),
    wallMs: () => clock.wallMs() + aheadMs,
    everyMs: (periodMs, tick) => clock.everyMs(periodMs, tick),
    defer: (run) => clock.defer(run),
  };
  const override = { clock: shifted };
  await createGroup({ 1: override, 2: override, 3: override }, { snapshots: { everyMs: 200 } });
  await group.proposeCommands(1);
  const { meta } = await group.snapshotsOf(1).saveNow();
  aheadMs = 0;
  await group.replica(1).resetTime();
  expect(group.replica(1).status().timeMs).toBeLessThanOrEqual(clock.wallMs());
  const { executedThrough } = group.replica(1);
  const endMs = clock.nowMs() + 500;
  await until('time passes', () => clock.nowMs() >= endMs);
  await group.proposeCommands(1);
  await until('saved', () => (group.snapshotsOf(1).list[0] ?? meta).slot > executedThrough);
});
