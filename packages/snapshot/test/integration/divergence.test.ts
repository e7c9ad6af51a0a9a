/** Tests that a replica whose state differs from a quorum's is detected and stopped (P7). */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { jsRuntime } from '@rsl/core/protocol';
import { DigestMachine } from '@rsl/testing';
import { afterEach, describe, expect, test, vi } from 'vitest';
import type { SnapshotProgress } from '../../src/index.ts';
import { clock, Group, memberAt, until } from '../group.ts';

let group: Group;

afterEach(async () => {
  await group.close();
});

const options = {
  everySlots: 20,
  everyBytes: 0,
  compareEverySlots: 10,
  retainSlots: 5,
  spareSnapshots: 0,
  queryIntervalMs: 20,
  offerWaitMs: 20,
};

/** Diverges from a plain `DigestMachine`, starting at the given slot. */
class DivergingMachine extends DigestMachine {
  readonly #fromSlot: number;

  constructor(fromSlot: number) {
    super();
    this.#fromSlot = fromSlot;
  }

  override execute(batch: Batch, results: BatchResults): void {
    super.execute(batch, results);
    if (batch.slot >= this.#fromSlot) this.digest ^= 1;
  }
}

/** Has the state of a plain `DigestMachine`, but reports an error in the given slot. */
class FailingMachine extends DigestMachine {
  readonly #faultySlot: number;

  constructor(faultySlot: number) {
    super();
    this.#faultySlot = faultySlot;
  }

  override execute(batch: Batch, results: BatchResults): void {
    if (batch.slot === this.#faultySlot) results.recordError('faulty');
    super.execute(batch, results);
  }
}

type DivergedEvent = Extract<SnapshotProgress, { readonly kind: 'diverged' }>;

/** The members that a replica's `diverged` alarms name. */
const alarmsOf = (id: number): string => {
  const alarms = group
    .replica(id)
    .status()
    .alarms.filter(({ kind }) => kind === 'diverged');
  return alarms.map(({ member }) => member).join();
};

const isStopped = (id: number): boolean => group.replica(id).status().state === 'stopped';

async function wait(ms: number): Promise<void> {
  const endMs = clock.nowMs() + ms;
  await until(`${ms} ms pass`, () => clock.nowMs() >= endMs);
}

/** In a burst, a follower skips the saves and digests that fall due while it computes another. */
async function proposeSlowly(count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    await group.proposeCommands(1);
    await wait(10);
  }
}

/** Collects the `diverged` events of all replicas. Call before starting them. */
function collectDivergences(): DivergedEvent[] {
  const events: DivergedEvent[] = [];
  group.onProgress = (progress) => {
    if (progress.kind === 'diverged') events.push(progress);
  };
  return events;
}

test('a diverged replica quarantines its snapshots and stops; a restart repairs it', async () => {
  let divergesAt = 35;
  const machine = (id: number) =>
    id === 3 ? new DivergingMachine(divergesAt) : new DigestMachine();
  group = new Group({ snapshots: options, machine });
  const events = collectDivergences();
  await group.createGroup();
  const diverging = group.replica(3);
  let reason: string | undefined;
  diverging.on('stopped', ({ error }) => (reason = error?.code));
  await Promise.race([proposeSlowly(200), until('replica 3 stops', () => reason !== undefined)]);
  expect(reason).toBe('RSL_DIVERGED');
  expect(events.find(({ verdict }) => verdict === 'this-replica')?.others).toEqual([1, 2]);
  expect(events.filter(({ slot }) => slot < divergesAt)).toEqual([]);
  await group.stop(3);
  expect(group.snapshotDisk(3).snapshots.size).toBe(0);
  await until('the others report replica 3', () => [1, 2].every((id) => alarmsOf(id) === '3'));
  divergesAt = Infinity;
  await group.proposeCommands(30);
  await group.start(3);
  await group.waitForConvergence();
  await until('the alarms end', () => group.ids.every((id) => alarmsOf(id) === ''));
});

describe.each([
  { subject: 'saved states', Faulty: DivergingMachine, compareEverySlots: 10 },
  { subject: 'results or errors', Faulty: FailingMachine, compareEverySlots: 0 },
])('if the $subject differ, the error', ({ Faulty, compareEverySlots, subject }) => {
  /** Returns the error of replica 3, which runs on `runtime`. The others run on "A". */
  async function divergeOn(runtime: string, faulty: readonly number[]): Promise<string> {
    const machine = (id: number) => (faulty.includes(id) ? new Faulty(id) : new DigestMachine());
    group = new Group({ snapshots: { ...options, compareEverySlots }, machine });
    for (const id of group.ids) {
      vi.spyOn(jsRuntime, 'describe').mockReturnValue(id === 3 ? runtime : 'A');
      await group.start(id);
    }
    await group.replica(1).createGroup(group.ids.map(memberAt));
    try {
      while (group.replica(1).executedThrough < 10)
        await group.replica(1).propose(Uint8Array.of(0));
    } catch (error) {
      // While the runtimes differ, a call fails if no quorum agrees on its result.
      expect(error).toMatchObject({ cause: { code: 'RSL_DIVERGED' } });
    }
    await until('replica 3 refuses calls', () => isStopped(3) || alarmsOf(3) === '3');
    const { alarms, reason } = group.replica(3).status();
    const { message = '' } = reason ?? alarms.find(({ kind }) => kind === 'diverged') ?? {};
    expect(message).toMatch(subject);
    return message;
  }

  const difference = /runs on B, but replica 1 on A and replica 2 on A.*Changing the runtime/;

  test('of an outvoted replica names the runtimes', async () => {
    expect(await divergeOn('B', [3])).toMatch(difference);
  });

  test('names the runtimes if no quorum agrees', async () => {
    const message = await divergeOn('B', [2, 3]);
    expect(message).toMatch('no quorum agrees');
    expect(message).toMatch(/runs on B, but replica [12] on A/);
  });

  test('does not mention equal runtimes', async () => {
    expect(await divergeOn('A', [3])).not.toMatch(/runtime|runs on/);
  });
});

test('replicas that execute the same commands never report a divergence', async () => {
  group = new Group({ snapshots: options });
  const events = collectDivergences();
  await group.createGroup();
  const session = await group.replica(2).openSession({ timeoutMs: 15_000 });
  for (let i = 0; i < 20; i += 1) await session.propose(new Uint8Array(4).fill(i));
  await group.proposeCommands(60);
  await session.close();
  await group.proposeCommands(20);
  await group.waitForConvergence();
  expect(events).toEqual([]);
  expect(group.ids.every((id) => group.replica(id).status().state !== 'stopped')).toBe(true);
});

test('with onDiverged set to warn, a diverged replica reports it and continues', async () => {
  const machine = (id: number) => (id === 3 ? new DivergingMachine(5) : new DigestMachine());
  group = new Group({ snapshots: { ...options, onDiverged: 'warn' }, machine });
  const events = collectDivergences();
  await group.createGroup();
  await proposeSlowly(60);
  await until('the divergence is reported', () =>
    events.some(({ verdict }) => verdict === 'this-replica'),
  );
  expect(events.some(({ verdict }) => verdict === 'other-replica')).toBe(true);
  expect(group.replica(3).status().state).not.toBe('stopped');
  expect(group.snapshotDisk(3).snapshots.size).toBeGreaterThan(0);
});

test('quarantines the snapshots if the results of commands differ from a quorum', async () => {
  let isFaulty = false;
  class FaultyMachine extends DigestMachine {
    override execute(batch: Batch, results: BatchResults): void {
      if (isFaulty) results.recordError('faulty');
      super.execute(batch, results);
    }
  }
  const machine = (id: number) => (id === 3 ? new FaultyMachine() : new DigestMachine());
  group = await new Group({
    snapshots: { ...options, compareEverySlots: 0 },
    machine,
  }).createGroup();
  await proposeSlowly(50);
  expect(group.snapshotDisk(3).snapshots.size).toBeGreaterThan(0);
  isFaulty = true;
  await group.proposeCommands(1);
  await until('replica 3 stops', () => isStopped(3));
  expect(group.replica(3).status().reason?.code).toBe('RSL_DIVERGED');
  await group.stop(3);
  expect(group.snapshotDisk(3).snapshots.size).toBe(0);
  isFaulty = false;
  await group.start(3);
  await group.waitForConvergence();
});

test('without a quorum, both sides reject reads until the third member decides', async () => {
  const machine = (id: number) => (id === 2 ? new DivergingMachine(10) : new DigestMachine());
  const snapshots = { compareEverySlots: 10, digestWaitMs: 500 };
  group = await new Group({ snapshots, machine }).createGroup();
  await group.stop(3);
  await group.leader();
  while (group.replica(1).executedThrough < 10) await group.proposeCommands(1);
  await until('both raise the alarm', () => alarmsOf(1) === '1' && alarmsOf(2) === '2');
  await expect(group.replica(1).barrier('local')).rejects.toMatchObject({ code: 'RSL_DIVERGED' });
  await group.start(3);
  await until('replica 2 is outvoted', () => isStopped(2) && alarmsOf(1) === '2');
  await group.replica(1).barrier('linearizable');
});

describe('a diverged replica with a complete log and a quarantined snapshot', () => {
  const timeouts = { queryIntervalMs: 100, chunkRetryMs: 200, stallMs: 400, noSourceMs: 1_000 };
  const snapshots = { ...timeouts, compareEverySlots: 0 };
  /** For each faulty replica, the slot in which it diverges in its next run. */
  let faults: Record<number, number>;

  async function startGroup(initialFaults: typeof faults): Promise<void> {
    faults = initialFaults;
    const machine = (id: number) => new FailingMachine(faults[id] ?? Infinity);
    group = await new Group({ snapshots, machine }).createGroup();
    await group.proposeCommands(3);
    await group.waitForConvergence();
    for (const id of group.ids) await group.snapshotsOf(id).saveNow();
    group.hasQuarantinedFiles = true;
  }

  async function runThrough(slot: number): Promise<void> {
    await group.leader();
    while (group.replica(1).executedThrough < slot) await group.proposeCommands(1);
  }

  async function outvoteThirdReplica(): Promise<void> {
    await runThrough(10);
    await until('replica 3 stops', () => isStopped(3));
    expect(group.replica(3).status().firstSlot).toBe(1);
    await group.stop(3);
    faults[3] = Infinity;
  }

  test('loads the snapshot of a peer', async () => {
    await startGroup({ 3: 10 });
    await outvoteThirdReplica();
    await group.start(3);
    await until('the alarm ends', () => alarmsOf(3) === '');
    expect(group.snapshotsOf(3).list).toHaveLength(1);
    await group.waitForConvergence();
  });

  test('replays its log to decide between peers that refuse to serve snapshots', async () => {
    await startGroup({ 2: 20, 3: 10 });
    await outvoteThirdReplica();
    await runThrough(20);
    await until('no quorum agrees', () => group.ids.slice(0, 2).every(doubtsItself));
    await group.start(3);
    expect(group.replica(3).executedThrough).toBe(0);
    await until('replica 2 is outvoted', () => isStopped(2) && !doubtsItself(1));
    await group.replica(1).barrier('linearizable');
  });

  test('replays its log if its peers wait for a snapshot too', async () => {
    await startGroup({ 2: 10 });
    await group.stop(3);
    await runThrough(10);
    await until('no quorum agrees', () => [1, 2].every(doubtsItself));
    for (const id of [1, 2]) await group.stop(id);
    faults = {};
    group.overrides.set(2, { acceptMismatchAt: 10 });
    for (const id of [1, 2]) {
      group.snapshotDisk(id).snapshots.clear();
      expect((await group.start(id)).executedThrough).toBe(0);
    }
    await until('the alarms end', () => ![1, 2].some(doubtsItself));
    await group.proposeCommands(1);
    await group.waitForConvergence();
  });

  const doubtsItself = (id: number): boolean => alarmsOf(id).split(',').includes(`${id}`);
});

test('the right replica serves reads while the third member is slow to hash', async () => {
  const { promise: released, resolve: release } = promiseWithResolver();
  const slow = new DigestMachine();
  const save = async function* (chunks: Uint8Array[]) {
    await released;
    yield* chunks;
  };
  const machines = [
    new DigestMachine(),
    new DivergingMachine(10),
    {
      execute: slow.execute.bind(slow),
      load: slow.load.bind(slow),
      save: () => save([...slow.save()]),
    },
  ];
  const snapshots = { compareEverySlots: 10, digestWaitMs: 300, queryIntervalMs: 50 };
  group = new Group({ snapshots, machine: (id) => machines[id - 1] as StateMachine });
  const events = collectDivergences();
  await group.createGroup();
  while (group.replica(1).executedThrough < 10) await group.proposeCommands(1);
  await until('the difference is found', () => events.length > 0);
  await wait(1_000);
  const alarms = alarmsOf(1);
  release();
  expect(alarms).toBe('');
  await until('replica 2 stops', () => isStopped(2));
  expect(group.replica(1).status().counters['divergences']).toBe(0);
});

function promiseWithResolver(): { promise: Promise<void>; resolve: () => void } {
  let resolve = (): void => {};
  const promise = new Promise<void>((resolvePromise) => (resolve = resolvePromise));
  return { promise, resolve };
}

test('members compare by time in the same slots, after an install and a restart', async () => {
  // A digest is the only reason to save here, apart from `saveNow` and a peer's need.
  const hashedSlots = new Map<number, number[]>();
  const machine = (id: number) => {
    const slots: number[] = [];
    hashedSlots.set(id, slots);
    const digestMachine = new DigestMachine();
    const save = digestMachine.save.bind(digestMachine);
    return Object.assign(digestMachine, { save: () => (slots.push(digestMachine.slot), save()) });
  };
  const snapshots = { ...options, everySlots: 0, compareEverySlots: 0, compareEveryMs: 500 };
  group = new Group({
    snapshots: { ...snapshots, followersOnly: true, retainSlots: 0 },
    limits: { cacheBytesMax: 1 }, // A cache could supply the truncated slots.
    machine,
  });
  const run = async (slots: number): Promise<void> => {
    for (let i = 0; i < slots; i += 1) {
      await wait(120);
      await group.proposeCommands(1);
    }
    await group.waitForConvergence();
  };
  await group.createGroup();
  await group.stop(3);
  // The first slot after the restart must not be one in which a comparison is due anyway.
  await run(9);
  for (const id of [1, 2]) await group.snapshotsOf(id).saveNow();
  await until('the logs are truncated', () =>
    [1, 2].every((id) => group.replica(id).status().firstSlot > 1),
  );
  await group.stop(2);
  for (const slots of hashedSlots.values()) slots.length = 0;
  await group.start(2);
  await group.start(3);
  await until('replica 3 fetches a snapshot', () => group.snapshotsOf(3).list.length === 1);
  await group.waitForConvergence();
  await run(15);
  expect(hashedSlots.get(1)?.length).toBeGreaterThanOrEqual(3);
  expect(hashedSlots.get(1)?.length).toBeLessThan(8);
  for (const id of [2, 3]) expect(hashedSlots.get(id)).toEqual(hashedSlots.get(1));
});
