/** A group whose logs and snapshot stores are small, or are filled by other programs. */
import type { Replica } from '@rsl/core';
import type { MemoryDisk } from '@rsl/testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { clock, Group, type GroupOptions, mode } from '../group.ts';

const KiB = 1024;
/** These limits give the log the smallest reserve. */
const limits = { commandBytesMax: 8 * KiB, batchBytesMax: 8 * KiB, slotsInFlightMax: 4 };
const reserveBytes = 64 * KiB;
const command = new Uint8Array(8_000);
const full = { code: 'RSL_STORAGE_FULL' };

async function startGroup(options: GroupOptions = {}, capacityBytes = 4 * reserveBytes) {
  const group = new Group({ limits, ...options });
  for (const disk of group.disks.values()) disk.capacityBytes = capacityBytes;
  onTestFinished(() => group.close());
  return group.createGroup();
}

const diskOf = (group: Group, id: number): MemoryDisk => group.disks.get(id) as MemoryDisk;
const slotsOf = (group: Group, id: number): number[] =>
  group.snapshotsOf(id).list.map((s) => s.slot);
const hasAlarm = (replica: Replica): boolean =>
  replica.status().alarms.some(({ kind }) => kind === 'log-full');

async function wait(ms: number): Promise<void> {
  const untilMs = clock.nowMs() + ms;
  await clock.until('time has passed', () => clock.nowMs() >= untilMs);
}

/** Proposes a command per tick, and returns the error that ends this, if any. */
async function write(replica: Replica, count: number): Promise<unknown> {
  try {
    for (let i = 0; i < count; i += 1) {
      await replica.propose(command);
      await wait(10);
    }
  } catch (error) {
    return error;
  }
  return undefined;
}

/** Fills every log while no snapshot can be saved. */
async function fillAll(group: Group): Promise<void> {
  for (const id of group.ids) group.snapshotDisk(id).capacityBytes = 0;
  expect(await write(await group.leader(), 100)).toMatchObject(full);
  await wait(1_000);
}

async function restartAll(group: Group): Promise<void> {
  for (const id of group.ids) await group.stop(id);
  for (const id of group.ids) await group.start(id);
  await group.leader();
}

describe.each([false, true])('with an engine thread: %s', (useWorker) => {
  const useMode = (): void => {
    mode.useWorker = useWorker;
    onTestFinished(() => void (mode.useWorker = false));
  };

  test('a small log takes many times its size with the default options (S5)', async () => {
    useMode();
    const group = await startGroup();
    expect(await write(await group.leader(), 100)).toBeUndefined();
    await group.waitForConvergence();
    for (const id of group.ids) expect(diskOf(group, id).firstSlot).toBeGreaterThan(70);
  });

  test('a full group refuses writes, serves reads, and resumes after restarts (S5)', async () => {
    useMode();
    const group = await startGroup();
    await fillAll(group);
    for (const isRestarted of [false, true]) {
      if (isRestarted) await restartAll(group);
      await wait(1_000);
      for (const [id, replica] of group.replicas) {
        expect(await write(replica, 1)).toMatchObject(full);
        expect(hasAlarm(replica)).toBe(true);
        await replica.barrier('linearizable');
        await expect(group.snapshotsOf(id).saveNow()).rejects.toMatchObject(full);
      }
    }
    for (const id of group.ids) group.snapshotDisk(id).capacityBytes = Infinity;
    await group.until('the alarms end', () => ![...group.replicas.values()].some(hasAlarm));
    for (const replica of group.replicas.values()) expect(await write(replica, 1)).toBeUndefined();
  });
});

test('elections and reads go on when other programs take most of the reserve (S5)', async () => {
  const group = await startGroup({}, Infinity);
  await group.proposeCommands(3);
  for (const id of group.ids) diskOf(group, id).bytesFree = reserveBytes / 4;
  await group.stop((await group.leader()).id);
  await wait(1_000);
  await group.leader();
  for (const replica of group.replicas.values()) {
    await replica.barrier('linearizable');
    expect(await write(replica, 1)).toMatchObject(full);
  }
});

test('a leader with space refuses writes if no quorum has any (S5)', async () => {
  const group = await startGroup({}, Infinity);
  const leader = await group.leader();
  const followers = group.ids.filter((id) => id !== leader.id).map((id) => diskOf(group, id));
  for (const disk of followers) {
    expect(await write(leader, 1)).toBeUndefined();
    disk.bytesFree = 0;
    await wait(1_000);
  }
  expect(await write(leader, 1)).toMatchObject(full);
});

test('a burst between two ticks stops at the reserve (S5)', async () => {
  const group = await startGroup();
  for (const id of group.ids) group.snapshotsOf(id).pauseSaving();
  const leader = await group.leader();
  await Promise.allSettled(
    Array.from({ length: 40 }, () => leader.propose(command, { timeoutMs: 500 })),
  );
  const { bytes, capacityBytes } = diskOf(group, leader.id);
  expect(capacityBytes - bytes).toBeGreaterThan(reserveBytes - 2 * command.length);
});

test('an append that the log rejects is repeated, and no replica stops (S5)', async () => {
  const group = await startGroup({}, Infinity);
  const leader = await group.leader();
  await group.proposeCommands(1);
  for (const disk of group.disks.values()) disk.isFull = true;
  const result = leader.propose(command);
  await wait(500);
  expect([...group.replicas.values()].map(hasAlarm)).toEqual([true, true, true]);
  for (const disk of group.disks.values()) disk.isFull = false;
  await result;
  await group.waitForConvergence();
});

test('the error says so if nothing truncates the log', async () => {
  const group = new Group({ limits });
  onTestFinished(() => group.close());
  for (const id of group.ids) {
    group.overrides.set(id, { snapshots: undefined });
    diskOf(group, id).capacityBytes = 2 * reserveBytes;
  }
  await group.createGroup();
  const message = expect.stringContaining('nothing truncates the log');
  expect(await write(await group.leader(), 100)).toMatchObject({ ...full, message });
});

test('saveNow rejects if the log is too full for the first slot', async () => {
  const group = await startGroup({}, reserveBytes / 2);
  await expect(group.snapshotsOf(1).saveNow()).rejects.toMatchObject(full);
});

describe('a replica with two snapshots', () => {
  async function startWithTwoSnapshots(): Promise<{ group: Group; slots: number[] }> {
    const group = await startGroup({}, Infinity);
    for (let i = 0; i < 2; i += 1) {
      await group.proposeCommands(3);
      await group.snapshotsOf(1).saveNow();
    }
    return { group, slots: slotsOf(group, 1) };
  }

  test('deletes the older one if a save does not fit, and saves again', async () => {
    const { group, slots } = await startWithTwoSnapshots();
    const disk = group.snapshotDisk(1);
    disk.capacityBytes = disk.bytes + 100;
    await group.proposeCommands(1);
    await expect(group.snapshotsOf(1).saveNow()).rejects.toMatchObject(full);
    await wait(100);
    expect(slotsOf(group, 1)).toEqual([(slots[0] as number) + 1, slots[0]]);
  });

  test('gives up the older one and the retained log before it refuses writes', async () => {
    const { group, slots } = await startWithTwoSnapshots();
    diskOf(group, 1).bytesFree = 1.4 * reserveBytes;
    await wait(100);
    expect(slotsOf(group, 1)).toEqual([slots[0]]);
    expect(diskOf(group, 1).firstSlot).toBe((slots[0] as number) + 1);
    expect(hasAlarm(group.replica(1))).toBe(false);
  });

  test('retains the older one and its log if the newer one is corrupt (S6)', async () => {
    const { group, slots } = await startWithTwoSnapshots();
    const [newer, older] = slots as [number, number];
    group.snapshotDisk(1).damage(newer, 0);
    group.snapshotDisk(1).capacityBytes = 0;
    diskOf(group, 1).bytesFree = 0;
    await wait(2_000);
    expect(group.snapshotDisk(1).intactSlots).toEqual([older]);
    expect(diskOf(group, 1).firstSlot).toBe(older + 1);
  });
});
