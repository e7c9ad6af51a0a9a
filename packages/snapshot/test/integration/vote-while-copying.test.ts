/** Tests that a majority keeps working while one of its members copies or loads a snapshot. */
import type { Replica } from '@rsl/core';
import { DigestMachine, type MemoryDisk } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { clock, Group, until } from '../group.ts';

let group: Group;
/** While set, `load` waits for it. */
let loadGate: Promise<void> | undefined;
let isLoading = false;
/** While true, no member can read a snapshot for a peer. */
let isCopyBlocked = false;

afterEach(async () => {
  await group.close();
});

class GatedMachine extends DigestMachine {
  override async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    isLoading = true;
    await loadGate;
    await super.load(chunks);
    isLoading = false;
  }
}

const snapshots = {
  everySlots: 0,
  everyBytes: 0,
  retainSlots: 0,
  spareSnapshots: 0,
  queryIntervalMs: 20,
  offerWaitMs: 20,
};
const limits = { slotsInFlightMax: 2, voteAheadSlotsMax: 4, cacheBytesMax: 1 };
const snapshotChannel = 16;
const heartbeatReplyKind = 7;

async function propose(replica: Replica, count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) await replica.propose(new Uint8Array(16).fill(i));
}

async function startGroup() {
  loadGate = undefined;
  isCopyBlocked = true;
  group = await new Group({ limits, snapshots, machine: () => new GatedMachine() }).createGroup();
  group.shouldDeliver = (_from, _to, lane, frame) =>
    !isCopyBlocked || lane === 'votes' || frame[2] !== snapshotChannel;
  const leader = await group.leader();
  const [behind = 0, other = 0] = group.ids.filter((id) => id !== leader.id);
  return { leader, behind, other };
}

async function compact(ids: readonly number[]): Promise<void> {
  await group.waitForConvergence();
  for (const id of ids) await group.snapshotsOf(id).saveNow();
  await until('the logs are truncated', () =>
    ids.every((id) => group.replica(id).status().firstSlot > 10),
  );
}

/** Leaves `behind` in need of a snapshot that it cannot copy yet. */
async function startWithCopy() {
  const { leader, behind, other } = await startGroup();
  await group.stop(behind);
  await propose(leader, 15);
  await compact([leader.id, other]);
  await group.start(behind);
  await group.leader();
  return { leader, behind, other };
}

test('a copying member votes across a restart, and is not sent those slots again', async () => {
  const { leader, behind, other } = await startWithCopy();
  await group.stop(other);
  await propose(leader, 20);
  await leader.barrier('linearizable');
  await group.stop(behind);
  await group.start(behind);
  await propose(leader, 80);
  await group.stop(behind);
  const restarted = await group.start(behind);
  await propose(leader, 3);
  expect(restarted.executedThrough).toBeLessThan(10);

  let valueFrames = 0;
  group.shouldDeliver = (_from, to, lane, frame) => {
    if (to === behind && lane === 'bulk' && frame[2] !== snapshotChannel) valueFrames += 1;
    return true;
  };
  await group.waitForConvergence();
  expect(valueFrames).toBeLessThan(3);
});

test('a member votes while its state machine loads a snapshot', async () => {
  const { leader, behind, other } = await startWithCopy();
  let finishLoad = (): void => {};
  loadGate = new Promise((resolve) => (finishLoad = resolve));
  isCopyBlocked = false;
  await until('the load begins', () => isLoading);
  await group.stop(other);
  await propose(leader, 20);
  expect(isLoading).toBe(true);
  expect(group.snapshotsOf(behind).operations).toMatchObject([{ kind: 'loading' }]);
  finishLoad();
  await group.waitForConvergence();
  for (const id of [leader.id, behind]) expect(group.snapshotsOf(id).operations).toEqual([]);
});

test('withholdVotes takes effect while the state machine loads a snapshot', async () => {
  const { leader, behind } = await startWithCopy();
  let finishLoad = (): void => {};
  loadGate = new Promise((resolve) => (finishLoad = resolve));
  isCopyBlocked = false;
  await until('the load begins', () => isLoading);
  await group.replica(behind).withholdVotes([leader.id]);
  const kinds: number[] = [];
  group.shouldDeliver = (from, _to, _lane, frame) => {
    if (from === behind && frame[2] === 0) kinds.push(frame[3] as number);
    return true;
  };
  const endMs = clock.nowMs() + 200;
  await until('several heartbeats have passed', () => clock.nowMs() >= endMs);
  finishLoad();
  expect(kinds).not.toContain(heartbeatReplyKind);
});

test('the up-to-date member leads if the leader fails during a copy', async () => {
  const { leader, behind, other } = await startWithCopy();
  await group.stop(leader.id);
  await propose(group.replica(other), 10);
  expect((await group.leader()).id).toBe(other);
  expect(group.replica(behind).executedThrough).toBeLessThan(10);
});

test('slots that only the copying member and a failed leader hold are not lost', async () => {
  const { leader, behind, other } = await startWithCopy();
  await group.stop(other);
  await propose(leader, 20);
  const { executedThrough } = leader;
  await group.stop(leader.id);
  const successor = await group.start(other);
  await until('the returned member leads', () => successor.status().state === 'leader');
  await propose(successor, 1);
  expect(successor.executedThrough).toBeGreaterThan(executedThrough);
  expect(group.replica(behind).executedThrough).toBeLessThan(10);
  isCopyBlocked = false;
  await group.start(leader.id);
  await group.waitForConvergence();
});

test('a member that has lost its snapshots votes while it copies one', async () => {
  const { leader, behind, other } = await startGroup();
  await propose(leader, 15);
  await compact(group.ids);
  await propose(leader, 5);
  await group.stop(behind);
  group.snapshotDisk(behind).snapshots.clear();
  const replica = await group.start(behind);
  await group.stop(other);
  await propose(leader, 20);
  expect(replica.executedThrough).toBe(0);
  isCopyBlocked = false;
  await group.waitForConvergence();
});

test('a snapshot replaces a slot that no running peer can read', async () => {
  const { leader, behind, other } = await startGroup();
  isCopyBlocked = false;
  await group.stop(behind);
  await propose(leader, 15);
  await group.stop(other);
  (group.disks.get(leader.id) as MemoryDisk).isUnreadable = (slot) => slot === 8;
  await group.start(behind);
  await group.waitForConvergence();
  expect(group.snapshotsOf(behind).list).toHaveLength(1);
  expect(leader.status().state).not.toBe('stopped');
});

test('a member repairs a slot after its spare snapshot, if the newest is corrupt too', async () => {
  const { leader, behind } = await startGroup();
  isCopyBlocked = false;
  await propose(leader, 15);
  await compact(group.ids);
  await group.stop(behind);
  group.snapshotOverrides = { spareSnapshots: 1 };
  await group.start(behind);
  await propose(leader, 15);
  await group.waitForConvergence();
  const { meta } = await group.snapshotsOf(behind).saveNow();
  await propose(leader, 15);
  await compact([leader.id]);
  await group.stop(behind);
  group.snapshotDisk(behind).damage(meta.slot, 5);
  expect(group.disks.get(behind)?.damage(meta.slot - 5)).toBe(true);
  await group.start(behind);
  await group.waitForConvergence();
});
