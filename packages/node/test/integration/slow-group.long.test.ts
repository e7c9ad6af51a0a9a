/** Tests a node's parts with durable writes of 3 s and long round trips, in simulated time. */
import { configChange } from '@rsl/config-change';
import { silentLogger, startReplica } from '@rsl/core';
import { snapshots } from '@rsl/snapshot';
import {
  DigestMachine,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  MemorySnapshotDisk,
  memorySnapshots,
  memoryTransport,
  SeededRandom,
  SimulatedClock,
} from '@rsl/testing';
import { afterEach, assert, expect, test } from 'vitest';

let clock: SimulatedClock;
let random: SeededRandom;
let network: MemoryNetwork;
afterEach(() => clock.cancelTimers());

const memberAt = (id: number) => ({ id, addresses: { memory: `memory:${id}` } });
const until = (label: string, condition: () => boolean) => clock.until(label, condition, 120_000);

async function start(id: number) {
  const disk = new MemoryDisk();
  const machine = new DigestMachine();
  const saves = snapshots({ store: memorySnapshots(new MemorySnapshotDisk()), retainSlots: 0 });
  const members = configChange();
  const replica = await startReplica({
    group: 'slow',
    self: id,
    stateMachine: machine,
    clock,
    random,
    log: memoryLog({ disk, scheduleWrite: (run) => clock.schedule(3_000, run) }),
    transport: memoryTransport(network, `memory:${id}`),
    peers: [1, 2, 3].map(memberAt),
    logger: silentLogger,
    snapshots: saves,
    configChange: members,
  });
  replica.on('error', () => {}); // A removed member stops with RSL_RETIRED.
  return { disk, machine, members, replica, saves };
}

// Without a round trip, a nack arrives long before the 1a of the rival that caused it.
test.each([2_000, 0])('a group %i ms apart starts, grows and removes its leader', async (rttMs) => {
  clock = new SimulatedClock();
  random = new SeededRandom(1);
  network = new MemoryNetwork({
    deliveryDelays: () => [rttMs / 2],
    schedule: (delayMs, run) => (delayMs > 0 ? clock.schedule(delayMs, run) : clock.defer(run)),
  });
  const nodes = await Promise.all([1, 2, 3].map(start));
  const [first] = nodes;
  assert(first !== undefined);
  await first.replica.createGroup([1, 2, 3].map(memberAt), { timeoutMs: 60_000 });
  const findLeader = () => nodes.find(({ replica }) => replica.status().state === 'leader');
  await until('a leader', () => findLeader() !== undefined);
  const propose = () => first.replica.propose(Uint8Array.of(1), { timeoutMs: 60_000 });
  for (let i = 0; i < 2; i += 1) {
    await propose();
    await Promise.all(nodes.map(({ saves }) => saves.saveNow()));
  }
  await until('truncated logs', () => nodes.every(({ disk }) => disk.firstSlot > 1));

  // Keep deciding slots, so that no member is ever completely caught up.
  const stopLoad = clock.everyMs(500, () => void propose().catch(() => {}));
  nodes.push(await start(4));
  expect(await first.members.change({ add: [memberAt(4)] })).toMatchObject({ waitingFor: [] });
  await until('a leader', () => findLeader() !== undefined);
  const leader = findLeader();
  const [caller, ...others] = nodes.filter((node) => node !== leader);
  assert(leader !== undefined && caller !== undefined);
  const removal = await caller.members.change({ remove: [leader.replica.id] });
  expect(removal).toMatchObject({ waitingFor: [], membership: { number: 3 } });
  stopLoad();
  await until('the old leader stops', () => leader.replica.ended.aborted);
  expect(leader.replica.ended.reason).toMatchObject({ code: 'RSL_RETIRED' });
  await caller.replica.propose(Uint8Array.of(2), { timeoutMs: 60_000 });
  await until('equal states', () =>
    others.every(({ machine }) => machine.digest === caller.machine.digest),
  );
});
