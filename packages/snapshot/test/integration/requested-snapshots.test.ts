/** Tests snapshots that a command requests (`requestSnapshot`), and `fetchNow`. */
import { type Batch, type BatchResults, DivergedError, type Membership } from '@rsl/core';
import { defineMachine } from '@rsl/machine';
import { MemorySnapshotDisk } from '@rsl/testing';
import { afterEach, describe, expect, test } from 'vitest';
import { RequestedSaves } from '../../src/service/requested-saves.ts';
import { clock, Group, type GroupOptions, mode } from '../group.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { ServiceFixture } from '../service-fixture.ts';

/** Requests a snapshot in each slot that sets the key `save`. */
class RequestingMachine extends KeyValueMachine {
  override execute(batch: Batch, results: BatchResults): void {
    super.execute(batch, results);
    if (this.map.delete('save')) batch.requestSnapshot();
  }
}

const counter = defineMachine({
  state: () => ({ values: new Map<string, { count: number }>() }),
  commands: {
    add({ values }, key: string) {
      const value = values.get(key) ?? { count: 0 };
      values.set(key, value);
      value.count += 1;
    },
    checkpoint(_state, _args: undefined, { requestSnapshot, slot }) {
      requestSnapshot();
      return slot;
    },
  },
});

let group: Group | undefined;

afterEach(async () => {
  mode.useWorker = false;
  await group?.close();
});

const slotsOf = (id: number): number[] => group?.snapshotsOf(id).list.map(({ slot }) => slot) ?? [];

describe.each(['inline', 'thread'])('with isolation %s', (isolation) => {
  const start = async (options: GroupOptions): Promise<Group> => {
    mode.useWorker = isolation === 'thread';
    return (group = await new Group(options).createGroup());
  };

  test('every replica saves exactly the slot in which a handler requests a snapshot', async () => {
    const g = await start({ machine: () => counter.create(), snapshots: { followersOnly: true } });
    const leader = await g.leader();
    g.snapshotsOf(leader.id).pauseSaving();
    const instance = g.machines.get(leader.id) as ReturnType<typeof counter.create>;
    const commands = instance.commands(leader as never);
    await commands.add('a');
    const slot = await commands.checkpoint();
    for (let i = 0; i < 5; i += 1) await commands.add('a');
    await g.until('the snapshots', () => g.ids.every((id) => slotsOf(id).length > 0));
    expect(g.ids.map(slotsOf)).toEqual([[slot], [slot], [slot]]);
    expect(new Set(g.ids.map((id) => g.snapshotsOf(id).list[0]?.digest)).size).toBe(1);
  });

  test('a replica that lacks a requested snapshot saves it when it replays the slot', async () => {
    const g = await start({ machine: () => new RequestingMachine() });
    await g.replica(1).propose(Buffer.from('save=1'));
    await g.until('the snapshots', () => g.ids.every((id) => slotsOf(id).length > 0));
    const [meta] = g.snapshotsOf(1).list;
    for (const pair of ['a=1', 'b=2']) await g.replica(1).propose(Buffer.from(pair));
    await g.until('an idle second', elapsed(1_000));
    for (const id of g.ids) await g.stop(id);
    g.snapshotDisks.set(1, new MemorySnapshotDisk());
    await g.start(1);
    await g.until('the snapshot', () => slotsOf(1).length > 0);
    expect(g.snapshotsOf(1).list).toEqual([meta]);
  });

  test('saveNow needs no further slot after a restart without a snapshot', async () => {
    const g = await start({});
    await g.proposeCommands(3);
    await g.until('an idle second', elapsed(1_000));
    const { id } = await g.follower();
    await g.stop(id);
    await g.start(id);
    const saving = g.snapshotsOf(id).saveNow();
    await g.until('the snapshot', () => slotsOf(id).length > 0);
    const peer = await g.snapshotsOf((await g.leader()).id).saveNow();
    expect((await saving).meta).toEqual(peer.meta);
  });

  test('fetchNow stores a newer snapshot of a peer, and reports if there is none', async () => {
    const g = await start({});
    await g.proposeCommands(3);
    expect(await g.snapshotsOf(1).fetchNow()).toBeUndefined();
    await g.replica(2).barrier('linearizable');
    const { meta } = await g.snapshotsOf(2).saveNow();
    const [first, second] = await Promise.all([
      g.snapshotsOf(1).fetchNow(),
      g.snapshotsOf(1).fetchNow(),
    ]);
    expect([first?.meta, second?.meta]).toEqual([meta, meta]);
    expect(g.snapshotsOf(1).list).toEqual([meta]);
    expect(await g.snapshotsOf(1).fetchNow()).toBeUndefined();
  });
});

function elapsed(ms: number): () => boolean {
  const startMs = clock.nowMs();
  return () => clock.nowMs() - startMs >= ms;
}

test('fetchNow fails if the disk is full, no member answers, or the replica closes', async () => {
  const g = (group = await new Group({
    snapshots: { stallMs: 1_000, chunkRetryMs: 200, noSourceMs: 2_000 },
  }).createGroup());
  await g.proposeCommands(3);
  await g.snapshotsOf(2).saveNow();
  g.snapshotDisk(1).bytesFree = 3;
  await expect(g.snapshotsOf(1).fetchNow()).rejects.toMatchObject({ code: 'RSL_STORAGE_FULL' });
  for (const id of [2, 3]) await g.stop(id);
  await expect(g.snapshotsOf(1).fetchNow()).rejects.toMatchObject({ code: 'RSL_UNREACHABLE' });
  const pending = expect(g.snapshotsOf(1).fetchNow()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  await g.stop(1);
  await pending;
});

test('of many snapshots requested at once, the first and the last few are saved', async () => {
  const disk = new MemorySnapshotDisk();
  const fixture = await new ServiceFixture(new RequestingMachine()).start(disk, { keep: 3 });
  // No save can progress between these synchronous slots.
  for (let slot = 1; slot <= 50; slot += 1) fixture.execute(`n=${slot}`, 'save=1');
  const saving = fixture.service.saveNow();
  for (let slot = 51; slot <= 100; slot += 1) fixture.execute(`n=${slot}`, 'save=1');
  fixture.execute('n=later');
  expect((await saving).meta.slot).toBe(98);
  await fixture.until('the last save', () => fixture.slots[0] === 100);
  await fixture.close();
  const saved = fixture.progress.flatMap((event) =>
    event.kind === 'saved' ? event.meta.slot : [],
  );
  expect(saved).toEqual([1, 98, 99, 100]);

  const restored = await new ServiceFixture(new RequestingMachine()).start(disk);
  expect(restored.machine.entries).toEqual(['n=100']);
  await restored.close();
});

test('saveNow is not answered with a requested snapshot of an earlier slot', async () => {
  const fixture = await new ServiceFixture(new RequestingMachine()).start(new MemorySnapshotDisk());
  for (const n of [1, 2]) fixture.execute(`n=${n}`, 'save=1');
  fixture.execute('n=3');
  expect((await fixture.service.saveNow()).meta.slot).toBe(3);
  await fixture.close();
});

test('a state that may be wrong is not saved on request', async () => {
  const fixture = await new ServiceFixture(new RequestingMachine()).start(new MemorySnapshotDisk());
  fixture.divergence = new DivergedError({
    slot: 1,
    subject: 'state',
    verdict: 'unknown',
    others: [2],
  });
  fixture.execute('save=1');
  expect(fixture.progress).toEqual([]);
  await expect(fixture.service.fetchNow()).rejects.toBe(fixture.divergence);
  await fixture.close();
});

test('a requested snapshot gets only the membership of its own configuration', () => {
  const saves = new RequestedSaves(2);
  const image = (async function* () {})() as never;
  saves.add({ slot: 15, stopSlot: 10, image, membership: undefined });
  for (const firstSlot of [1, 16]) saves.onMembership({ firstSlot } as Membership);
  expect(saves.take()).toBeUndefined();
  saves.onMembership({ firstSlot: 11 } as Membership);
  expect(saves.take()).toMatchObject({ slot: 15, membership: { firstSlot: 11 } });
});
