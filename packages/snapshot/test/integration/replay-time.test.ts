/** Tests that expensive commands trigger snapshots, so that a restart has little to replay. */
import type { SlotContext, StoredPosition } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import { afterEach, describe, expect, test } from 'vitest';
import { clock, Group, type GroupOptions, mode, until } from '../group.ts';

const slotMs = 5;
const intervalSlots = 12;
const everyExecutionMs = intervalSlots * slotMs;

/** Spends its time in `endSlot`, as a machine does that runs timers or commits to a database. */
class SlowMachine extends DigestMachine {
  replayedSlots = 0;

  endSlot({ live }: SlotContext): void {
    clock.block(slotMs);
    if (!live) this.replayedSlots += 1;
  }
}

let group: Group;

afterEach(async () => {
  await group.close();
  mode.useWorker = false;
});

const startGroup = async (options: GroupOptions = {}): Promise<void> => {
  const snapshots = { everyExecutionMs, ...options.snapshots };
  group = new Group({ machine: () => new SlowMachine(), ...options, snapshots });
  await group.createGroup();
};

const newestSlotOf = (id: number): number => group.snapshotsOf(id).list[0]?.slot ?? 0;

async function restart(id: number): Promise<SlowMachine> {
  await group.stop(id);
  await group.start(id);
  return group.machines.get(id) as SlowMachine;
}

async function idleFor(ms: number): Promise<void> {
  const endMs = clock.nowMs() + ms;
  await until('the time has passed', () => clock.nowMs() >= endMs);
}

describe.each(['inline', 'thread'])('with isolation %s', (isolation) => {
  test('every member saves, at different slots, and replays only the rest', async () => {
    mode.useWorker = isolation === 'thread';
    await startGroup();
    await group.proposeCommands(intervalSlots + 2);
    await until('all have saved', () => group.ids.every((id) => newestSlotOf(id) > 0));
    expect(group.ids.map((id) => group.snapshotsOf(id).list.at(-1)?.slot)).toEqual([4, 8, 12]);
    await group.proposeCommands(3 * intervalSlots);
    await group.waitForConvergence();
    await idleFor(100);
    for (const id of group.ids)
      expect((await restart(id)).replayedSlots).toBeLessThan(2 * intervalSlots);
  });
});

test('idle time does not count', async () => {
  await startGroup();
  await group.proposeCommands(1);
  await idleFor(20 * everyExecutionMs);
  await group.proposeCommands(1);
  await idleFor(everyExecutionMs);
  expect(group.ids.map(newestSlotOf)).toEqual([0, 0, 0]);
});

test('a member that restarts more often than it saves does not lose count', async () => {
  await startGroup();
  for (let round = 0; round < 3; round += 1) {
    await group.proposeCommands(intervalSlots / 2 - 1);
    await group.waitForConvergence();
    await idleFor(100);
    await restart(3);
    await group.leader();
  }
  expect(newestSlotOf(3)).toBe(intervalSlots);
});

test('a member without a snapshot saves after a long replay, even in an idle group', async () => {
  await startGroup({ snapshots: { everyExecutionMs: 0 } });
  await group.proposeCommands(intervalSlots + 5);
  await idleFor(2_000);
  const { id } = await group.follower();
  group.snapshotOverrides = { everyExecutionMs };
  expect((await restart(id)).replayedSlots).toBeGreaterThan(intervalSlots);
  await until('it has saved', () => newestSlotOf(id) > 0);
  expect((await restart(id)).replayedSlots).toBeLessThan(intervalSlots);
});

test("with followersOnly, the leader downloads a follower's snapshot", async () => {
  await startGroup({ snapshots: { followersOnly: true } });
  const { id } = await group.leader();
  const savedSlots = new Set<number>();
  for (let i = 0; i < 4 * intervalSlots; i += 1) {
    await group.proposeCommands(1);
    for (const other of group.ids) if (other !== id) savedSlots.add(newestSlotOf(other));
  }
  await until('the leader has a snapshot', () => newestSlotOf(id) > 0);
  expect(savedSlots).toContain(newestSlotOf(id));
});

test('a state on disk is not saved, unless every start rebuilds it', async () => {
  let position: Partial<StoredPosition> & { slot: number } = { slot: 0 };
  const open = async () => position;
  await startGroup({ machine: () => Object.assign(new SlowMachine(), { open }) });
  await group.proposeCommands(2 * intervalSlots);
  await idleFor(2_000);
  expect(group.ids.map(newestSlotOf)).toEqual([0, 0, 0]);

  const { executedThrough, id } = await group.follower();
  position = { slot: executedThrough }; // Without a history, the state cannot be used.
  await restart(id);
  await until('it has saved', () => newestSlotOf(id) > 0);
});
