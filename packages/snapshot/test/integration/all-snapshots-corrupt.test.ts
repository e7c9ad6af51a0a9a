/** Tests how a replica recovers when its log is truncated and it has no usable snapshot (S6). */
import { wireCodes } from '@rsl/core/internal';
import { afterEach, expect, test } from 'vitest';
import { clock, Group, until } from '../group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const options = {
  everySlots: 20,
  everyBytes: 0,
  retainSlots: 5,
  spareSnapshots: 0,
  queryIntervalMs: 20,
  offerWaitMs: 20,
  chunkRetryMs: 20,
  stallMs: 100,
  noSourceMs: 200,
  saveRetryMs: 50,
};

/** Once all logs are truncated, stops a follower and calls `damageSnapshots` for it. */
async function stopDamagedFollower(
  damageSnapshots: (slots: Map<number, unknown>, id: number) => void,
): Promise<number> {
  group = await new Group({ snapshots: options }).createGroup();
  await group.proposeCommands(90);
  await group.waitForConvergence();
  await until('all logs are truncated', () =>
    group.ids.every((id) => group.replica(id).status().firstSlot > 1),
  );
  const { id } = await group.follower();
  await group.stop(id);
  damageSnapshots(group.snapshotDisk(id).snapshots, id);
  return id;
}

const corruptAll = (slots: Map<number, unknown>, id: number): void => {
  for (const slot of slots.keys()) group.snapshotDisk(id).damage(slot, 5);
};

const isolate = (id: number): void => {
  group.shouldDeliver = (from, to) => from !== id && to !== id;
};

/** A replica without a state must not serve reads, because an empty state would be wrong. */
async function expectNoState(id: number): Promise<void> {
  const replica = group.replica(id);
  for (const level of ['local', { atLeast: 0 }] as const) {
    const barrier = replica.barrier(level, { timeoutMs: 50 });
    await expect(barrier).rejects.toMatchObject({ code: 'RSL_SLOT_NOT_REACHED' });
  }
  expect(replica.status()).toMatchObject({ state: 'non-voter', executedThrough: 0 });
  expect(group.digest(id)).toBe(0);
}

test('a replica with only corrupt snapshots fetches one, replays its log, and votes', async () => {
  const id = await stopDamagedFollower(corruptAll);
  // Block only the bulk lane, which carries snapshot chunks and log values.
  group.shouldDeliver = (_, to, lane) => to !== id || lane === 'votes';
  await group.start(id);
  await until('the replica is a non-voter', () => group.replica(id).status().state === 'non-voter');
  await expectNoState(id);
  group.shouldDeliver = () => true;
  await group.waitForConvergence();
  await until('the replica is a follower', () => group.replica(id).status().state === 'follower');
  // Stop the other follower, so that the recovered replica is needed for a quorum.
  const leader = await group.leader();
  const other = [...group.replicas.keys()].find((peer) => peer !== id && peer !== leader.id);
  await group.stop(other as number);
  await leader.propose(new Uint8Array(16));
  await group.waitForConvergence();
});

test('the next start loads the fetched snapshot and replays the log after it', async () => {
  const id = await stopDamagedFollower(corruptAll);
  const replica = await group.start(id);
  await group.waitForConvergence();
  await until('the log is truncated', () => replica.status().firstSlot > 1);
  const { executedThrough } = replica;
  await group.stop(id);
  isolate(id);
  const restarted = await group.start(id);
  expect(restarted.executedThrough).toBeGreaterThan(executedThrough - options.everySlots);
  group.shouldDeliver = () => true;
  await group.waitForConvergence();
});

test('a replica that has lost its snapshot directory fetches a snapshot', async () => {
  const id = await stopDamagedFollower((slots) => slots.clear());
  await group.start(id);
  await group.waitForConvergence();
});

test('a replica fetches a snapshot if its intact ones do not reach the log', async () => {
  const id = await stopDamagedFollower((slots, damagedId) => {
    const [newest = 0] = [...slots.keys()].sort((a, b) => b - a);
    expect(slots.size).toBeGreaterThan(1);
    group.snapshotDisk(damagedId).damage(newest, 5);
  });
  await group.start(id);
  await group.waitForConvergence();
});

test('if no peer has a snapshot, a replica warns, retries, and never starts empty', async () => {
  const events: string[] = [];
  const id = await stopDamagedFollower(corruptAll);
  const others = [...group.replicas.keys()];
  for (const other of others) {
    group.snapshotsOf(other).pauseSaving();
    group.snapshotDisk(other).bytesFree = 0;
    group.snapshotDisk(other).snapshots.clear();
  }
  group.onProgress = ({ kind }) => void events.push(kind);
  const replica = await group.start(id);
  await until('two warnings', () => events.filter((kind) => kind === 'no-source').length > 1);
  expect(events[0]).toBe('quarantined');
  expect(events).toContain('awaiting-snapshot');
  await expectNoState(id);
  expect(replica.executedThrough).toBe(0);
  // Saving stays paused, so only the replica's queries make the peers save.
  for (const other of others) group.snapshotDisk(other).bytesFree = Infinity;
  await group.waitForConvergence();
});

test('the others recover a slot from their votes if its only snapshot is lost', async () => {
  const snapshots = { ...options, keep: 1, retainSlots: 0, retainBytes: 0 };
  group = await new Group({ snapshots }).createGroup();
  // Replica 1 answers a 1a first, so every quorum includes it unless it abstains.
  await (await group.leader()).transferLeadership(1);
  await group.proposeCommands(1);
  await group.waitForConvergence();
  // The followers vote for one more command, but never learn that it is decided.
  const sent = new Set<number>();
  group.shouldDeliver = (from, to, _, frame) => {
    if (from !== 1) return to === 1;
    return frame[3] === wireCodes['2a'][1] && !sent.has(to) && sent.add(to).has(to);
  };
  await group.replica(1).propose(new Uint8Array(16));
  const { executedThrough } = group.replica(1).status();
  await group.snapshotsOf(1).saveNow();
  await until('truncation', () => group.replica(1).status().firstSlot > executedThrough);
  await group.stop(1);
  corruptAll(group.snapshotDisk(1).snapshots, 1);
  await group.start(1);
  group.shouldDeliver = () => true;
  await until('replica 2 to execute the slot', () => {
    return group.replica(2).status().executedThrough >= executedThrough;
  });
});

const withOneSnapshot = { ...options, keep: 1, retainSlots: 0, retainBytes: 0 };

async function stopAndCorruptSnapshots(id: number): Promise<void> {
  await group.stop(id);
  corruptAll(group.snapshotDisk(id).snapshots, id);
}

function advance(durationMs: number): Promise<void> {
  const endMs = clock.nowMs() + durationMs;
  return until('time to pass', () => clock.nowMs() >= endMs);
}

test('two waiting replicas abstain together, even if one has missed a ballot', async () => {
  group = await new Group({ size: 5, snapshots: withOneSnapshot }).createGroup();
  await (await group.leader()).transferLeadership(1);
  await group.proposeCommands(1);
  await group.waitForConvergence();
  // All replicas vote for one more command, but only 1 and 2 learn that it is decided.
  const sent = new Set<number>();
  group.shouldDeliver = (from, to, _, frame) => {
    if (from !== 1) return to === 1;
    return to === 2 || (frame[3] === wireCodes['2a'][1] && !sent.has(to) && sent.add(to).has(to));
  };
  await group.replica(1).propose(new Uint8Array(16));
  const { executedThrough } = group.replica(1).status();
  const hasExecuted = (id: number) => group.replica(id).status().executedThrough >= executedThrough;
  await until('replica 2 to execute the slot', () => hasExecuted(2));
  for (const id of [1, 2]) {
    await group.snapshotsOf(id).saveNow();
    await until('truncation', () => group.replica(id).status().firstSlot > executedThrough);
  }
  for (const id of [1, 2]) await stopAndCorruptSnapshots(id);
  for (const id of [1, 2]) await group.start(id);
  // Replica 2 misses the first ballot.
  let missedAtMs: number | undefined;
  group.shouldDeliver = (_from, to, _lane, frame) => {
    if (to !== 2 || frame[2] !== 0 || frame[3] !== wireCodes['1a'][1]) return true;
    missedAtMs ??= clock.nowMs();
    return clock.nowMs() > missedAtMs;
  };
  await until('replica 3 to execute the slot', () => hasExecuted(3));
  expect(missedAtMs).toBeDefined();
});

test('two waiting replicas promise together, even if one has seen more ballots', async () => {
  group = await new Group({ size: 5, snapshots: withOneSnapshot }).createGroup();
  await (await group.leader()).transferLeadership(5);
  await group.proposeCommands(45);
  await group.waitForConvergence();
  await until('truncation', () =>
    group.ids.every((id) => group.replica(id).status().firstSlot > 1),
  );
  await advance(500);
  for (const id of [1, 2]) await stopAndCorruptSnapshots(id);
  // No snapshot reaches replicas 1 and 2, so they keep waiting.
  group.shouldDeliver = (_, to, lane, frame) => to > 2 || lane !== 'bulk' || (frame[2] ?? 0) < 2;
  await group.start(1);
  await advance(1_000);
  await group.replica(5).transferLeadership(4);
  await group.start(2);
  await advance(1_000);
  for (const id of [4, 5]) await group.stop(id);
  await until('replica 3 to lead', () => group.replica(3).status().state === 'leader');
  for (const id of [1, 2]) expect(group.replica(id).status().executedThrough).toBe(0);
});
