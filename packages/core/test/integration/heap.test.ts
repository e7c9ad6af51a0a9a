/** Groups whose simulated heaps fill up: who refuses which commands, and when they resume. */
import type { Batch, BatchResults, Heap, Replica } from '@rsl/core';
import {
  bytesOf,
  Cluster,
  clock,
  proposeAll,
  textOf,
  until,
  wait,
} from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine, MemoryClientNetwork } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';

const MiB = 1024 * 1024;
const full = 'RSL_HEAP_FULL';

/**
 * A state machine and its heap. The command `grow` allocates 1 MiB, `clear` frees it all, and
 * `litter` leaves garbage.
 */
class GrowingMachine extends DigestMachine implements Heap {
  readonly sizeBytes: number;
  stateBytes = 0;
  otherBytes = 0;
  garbageBytes = 0;
  saveBytes = 0;
  clientBytes = 0;
  peakBytes = 0;

  constructor(sizeBytes: number) {
    super();
    this.sizeBytes = sizeBytes;
  }

  override execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const command = textOf(batch.bytes.subarray(batch.start(i), batch.end(i)));
      if (command.startsWith('grow')) this.stateBytes += MiB;
      if (command === 'litter') this.garbageBytes += 8 * MiB;
      if (command === 'clear') {
        this.garbageBytes += this.stateBytes;
        this.stateBytes = 0;
      }
      this.peakBytes = Math.max(this.peakBytes, this.stateBytes);
      results.push(bytesOf('ok'));
    }
  }

  freesMemory(command: Uint8Array): boolean {
    return textOf(command) === 'clear';
  }

  measure() {
    return { oldBytes: this.stateBytes + this.otherBytes + this.garbageBytes, youngBytes: 0 };
  }

  async collectGarbage(): Promise<void> {
    await new Promise<void>((resolve) => clock.defer(resolve));
    this.garbageBytes = 0;
  }
}

/** Starts a group that replica 1 leads. Replica 3 has the smallest heap, of 100 MiB. */
async function startGroup() {
  const machineOf = (id: number) => cluster.machines.get(id) as GrowingMachine;
  const cluster: Cluster = new Cluster({
    machine: (id) => new GrowingMachine((id === 3 ? 100 : 1_000) * MiB),
    heap: machineOf,
    clientNetwork: new MemoryClientNetwork(),
  });
  onTestFinished(() => cluster.close());
  await cluster.createGroup();
  const leader = cluster.replica(1);
  await leader.campaign();
  const untilAlarms = (...members: number[]) =>
    until('the alarms', () =>
      [...cluster.replicas.values()].every((one) => fullMembersOf(one).join() === members.join()),
    );
  const fillSmallHeap = async (): Promise<void> => {
    machineOf(3).otherBytes = 50 * MiB;
    await untilAlarms(3);
  };
  return { cluster, fillSmallHeap, leader, machineOf, untilAlarms };
}

const fullMembersOf = (replica: Replica) =>
  replica.status().alarms.flatMap(({ kind, member }) => (kind === 'heap-full' ? [member] : []));

const outcomeOf = (proposer: Pick<Replica, 'propose'>, command: string): Promise<string> =>
  proposer.propose(bytesOf(command)).then(textOf, ({ code }: { code: string }) => code);

test.each([1, 2])('a burst on replica %i stops before the smallest heap runs out', async (id) => {
  const { cluster, machineOf, untilAlarms } = await startGroup();
  const burst = Array<string>(500).fill('grow'.padEnd(100));
  const outcomes = await proposeAll(cluster.replica(id), burst);
  await untilAlarms(3);
  expect(new Set(outcomes)).toEqual(new Set(['ok', full]));
  const executedCount = outcomes.filter((outcome) => outcome === 'ok').length;
  expect(machineOf(1).stateBytes).toBe(executedCount * MiB);
  expect(machineOf(3).peakBytes).toBeGreaterThan(40 * MiB);
  expect(machineOf(3).peakBytes).toBeLessThan(70 * MiB);

  expect(await outcomeOf(cluster.replica(id), 'clear')).toBe('ok');
  await untilAlarms();
  expect(await outcomeOf(cluster.replica(id), 'grow')).toBe('ok');
});

test('with a full heap, reads work, and sessions and clients can only free memory', async () => {
  const { cluster, fillSmallHeap, leader } = await startGroup();
  await fillSmallHeap();
  await expect(leader.propose(bytesOf('grow'))).rejects.toMatchObject({
    code: full,
    outcome: 'not-executed',
    message: expect.stringContaining('member 3 is running out of heap memory'),
  });
  await expect(proposeAll(leader, ['clear', 'grow'])).rejects.toMatchObject({ code: full });
  await leader.barrier('linearizable');
  const client = cluster.client();
  onTestFinished(() => client.close());
  for (const proposer of [await leader.openSession(), client]) {
    const outcomes = ['grow', 'clear', 'grow'].map((command) => outcomeOf(proposer, command));
    expect(await Promise.all(outcomes)).toEqual([full, 'ok', full]);
  }
});

test('the retry of an executed command gets its result while the heap is full', async () => {
  const { fillSmallHeap, leader, machineOf } = await startGroup();
  const session = await leader.relay.open(30_000);
  const send = (firstSequence: number) =>
    new Promise((resolve) => {
      leader.relay.propose({ session, firstSequence, acknowledged: 0 }, [bytesOf('grow')], {
        result: (_, bytes) => resolve(textOf(bytes)),
        error: (_, { code }) => resolve(code),
      });
    });
  await send(1);
  await fillSmallHeap();
  expect([await send(1), await send(2)]).toEqual(['ok', full]);
  expect(machineOf(1).stateBytes).toBe(MiB);
});

test('garbage causes no refusal', async () => {
  const { leader, machineOf } = await startGroup();
  for (let round = 0; round < 5; round += 1) {
    machineOf(3).garbageBytes = 90 * MiB;
    await until('a collection', () => machineOf(3).garbageBytes === 0);
    expect(await outcomeOf(leader, 'other')).toBe('ok');
  }
});

test('the alarm ends in an idle group once the program has freed its own objects', async () => {
  const { fillSmallHeap, leader, machineOf, untilAlarms } = await startGroup();
  await fillSmallHeap();
  Object.assign(machineOf(3), { otherBytes: 0, garbageBytes: 50 * MiB });
  await untilAlarms();
  expect(await outcomeOf(leader, 'grow')).toBe('ok');
});

test('a full member that has stopped blocks commands only long enough to restart', async () => {
  const { cluster, fillSmallHeap, leader, untilAlarms } = await startGroup();
  await fillSmallHeap();
  await cluster.stop(3);
  const stoppedAtMs = clock.nowMs();
  await until('5 s later', () => clock.nowMs() > stoppedAtMs + 5_000);
  expect(await outcomeOf(leader, 'grow')).toBe(full);
  await untilAlarms();
  expect(await outcomeOf(leader, 'grow')).toBe('ok');
});

test('commands wait for a silent member that may have no room, but not forever', async () => {
  const { cluster, leader, machineOf } = await startGroup();
  await outcomeOf(leader, 'other');
  cluster.shouldDeliver = (from, to) => from !== 3 && to !== 3;
  const startMs = clock.nowMs();
  const outcomes = proposeAll(leader, Array<string>(200).fill('grow'.padEnd(100)));
  await until('1 s later', () => clock.nowMs() > startMs + 1_000);
  expect(machineOf(1).stateBytes).toBeLessThan(70 * MiB);
  expect(new Set(await outcomes)).toEqual(new Set(['ok']));
});

test('a silent member does not delay commands that leave only garbage', async () => {
  const { cluster, leader, machineOf } = await startGroup();
  machineOf(1).otherBytes = 320 * MiB;
  for (let i = 0; i < 2; i += 1) await outcomeOf(leader, 'other');
  const idleSinceMs = clock.nowMs();
  await until('the reports', () => clock.nowMs() > idleSinceMs + 1_500);
  await outcomeOf(leader, 'other');
  cluster.shouldDeliver = (from, to) => from !== 3 && to !== 3;
  const startMs = clock.nowMs();
  for (let i = 0; i < 100; i += 1) await outcomeOf(leader, 'litter');
  // The clock is simulated.
  expect(clock.nowMs() - startMs).toBeLessThan(1_000);
});

test('the memory of saves does not count, up to a third of the heap', async () => {
  const { leader, machineOf, untilAlarms } = await startGroup();
  Object.assign(machineOf(3), { otherBytes: 70 * MiB, saveBytes: 50 * MiB, garbageBytes: 9 * MiB });
  await until('a collection', () => machineOf(3).garbageBytes === 0);
  expect(await outcomeOf(leader, 'other')).toBe('ok');
  machineOf(3).otherBytes = 80 * MiB;
  await untilAlarms(3);
});

test('what clients hold does not count', async () => {
  const { leader, machineOf, untilAlarms } = await startGroup();
  Object.assign(machineOf(3), {
    otherBytes: 50 * MiB,
    clientBytes: 30 * MiB,
    garbageBytes: 30 * MiB,
  });
  await until('a collection', () => machineOf(3).garbageBytes === 0);
  expect(await outcomeOf(leader, 'other')).toBe('ok');
  machineOf(3).clientBytes = 0;
  await untilAlarms(3);
});

test('collections leave most of the time to the commands that drain a full heap', async () => {
  const { fillSmallHeap, leader, machineOf } = await startGroup();
  await fillSmallHeap();
  let collectingMs = 0;
  machineOf(3).collectGarbage = async () => {
    collectingMs += 100;
    await wait(100);
  };
  for (const endMs = clock.nowMs() + 20_000; clock.nowMs() < endMs; await wait(20))
    await leader.propose(bytesOf('clear'));
  expect(collectingMs).toBeGreaterThan(1_000);
  expect(collectingMs).toBeLessThan(3_000);
});
