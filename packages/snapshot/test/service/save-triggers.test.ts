/** Tests what makes `SnapshotService` save, and when it reports a digest for comparison. */
import { defaultLimits, DivergedError } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import type { SlotContext } from '@rsl/core';
import { MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { expect, test } from 'vitest';
import { KeyValueMachine } from '../key-value-machine.ts';
import { membershipOf, ServiceFixture, nextTurn } from '../service-fixture.ts';
import { createPortContext } from '../store-fixture.ts';

test('saves when a peer needs a slot that no local snapshot covers', async () => {
  const fixture = await new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());
  await fixture.run(7);
  fixture.sendRequest({ kind: 'save-needed', neededSlot: 5 });
  await fixture.until('saved', () => fixture.slots[0] === 7);
  fixture.execute('8=8');
  fixture.sendRequest({ kind: 'save-needed', neededSlot: 7 });
  await fixture.run(3);
  expect(fixture.slots).toEqual([7]);
  await fixture.close();
});

test('a followersOnly leader saves once for a peer that has lost its state', async () => {
  // Otherwise each of the two members would wait for a snapshot from the other.
  const fixture = new ServiceFixture(new KeyValueMachine());
  fixture.membership = membershipOf(2);
  await fixture.start(new MemorySnapshotDisk(), { everySlots: 3, followersOnly: true });
  fixture.sendRequest({ kind: 'leadership-changed', isLeader: true });
  await fixture.run(7);
  expect(fixture.slots).toEqual([]);
  fixture.sendRequest({ kind: 'save-needed', neededSlot: 5 });
  await fixture.until('saved', () => fixture.slots[0] === 7);
  await fixture.run(10);
  expect(fixture.slots).toEqual([7]);
  await fixture.close();
});

test('stops offering the newest snapshot if it disappears, and saves a replacement', async () => {
  const disk = new MemorySnapshotDisk();
  const fixture = await new ServiceFixture(new KeyValueMachine()).start(disk);
  await fixture.run(3);
  const { meta } = await fixture.service.saveNow();
  fixture.execute('4=4');
  fixture.service.pauseSaving();
  disk.snapshots.clear();
  const read = {
    kind: 'read',
    digest: meta.digest,
    offset: 0,
    bytesMax: 100,
    requestId: 1,
  } as const;
  const { code } = await fixture.request(read, 'read-failed');
  expect(code).toBe('RSL_SNAPSHOT_GONE');
  await fixture.until('the snapshot is unlisted', () => fixture.slots.length === 0);
  expect(fixture.responsesOf('snapshots').at(-1)?.snapshots).toEqual([]);
  fixture.service.resumeSaving();
  await fixture.until('saved', () => fixture.slots[0] === 4);
  await fixture.close();
});

test('reports the digest of its own state at comparison slots, even during a save', async () => {
  // Like the digest, the snapshot of a persistent state machine omits the running checksums.
  const persistent = Object.assign(new KeyValueMachine(), { open: async () => 0 });
  const fixture = new ServiceFixture(persistent, undefined, { slot: 0 });
  await fixture.start(new MemorySnapshotDisk(), { compareEverySlots: 10 });
  await fixture.run(9);
  const running = fixture.service.saveNow();
  fixture.execute('10=10');
  await running;
  const { meta } = await fixture.service.saveNow();
  fixture.service.pauseSaving();
  await fixture.run(15);
  const digests = fixture.responsesOf('state-digest');
  expect(digests.map(({ slot }) => slot)).toEqual([10, 20]);
  expect(digests[0]).toMatchObject({ slot: meta.slot, digest: meta.digest, layout: meta.layout });
  await fixture.close();
});

test('starts no digest during an install, although queued slots still execute', async () => {
  const source = await new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());
  await source.run(200);
  const { meta } = await source.service.saveNow();
  const fixture = new ServiceFixture(new KeyValueMachine());
  const disk = new MemorySnapshotDisk();
  const store = await memorySnapshots(disk).open(createPortContext());
  await fixture.start(disk, { compareEverySlots: 1, store: { open: async () => store } });
  await fixture.copyFrom(source, meta);
  const open = store.open.bind(store);
  store.open = (opened) => {
    fixture.execute('1=1');
    return open(opened);
  };
  await fixture.request({ kind: 'install', meta }, 'installed');
  expect(fixture.log.lastSlot).toBe(1);
  expect(fixture.responsesOf('hashing')).toEqual([]);
  await source.run(1);
  for (const { value } of await source.log.read(201, 201)) fixture.service.onExecuted(201, value);
  expect(fixture.responsesOf('hashing')).toEqual([{ kind: 'hashing', slot: 201 }]);
  for (const each of [source, fixture]) await each.close();
});

test('neither saves nor serves snapshots while the state may be wrong', async () => {
  const fixture = new ServiceFixture(new KeyValueMachine());
  await fixture.start(new MemorySnapshotDisk(), { everySlots: 5 });
  await fixture.run(7);
  const [meta] = fixture.service.snapshots as [SnapshotMeta];
  const read = { kind: 'read', digest: meta.digest, offset: 0, bytesMax: 9, requestId: 1 } as const;
  const diverged = { code: 'RSL_DIVERGED' };
  const expectWithheld = async (): Promise<void> => {
    await fixture.run(10);
    expect(await fixture.request(read, 'read', 'read-failed')).toMatchObject(diverged);
    await expect(fixture.service.saveNow()).rejects.toMatchObject(diverged);
    await expect(fixture.service.open(meta)).rejects.toMatchObject(diverged);
    expect(fixture.slots).toEqual([5]);
  };
  const difference = { slot: 7, subject: 'state', verdict: 'unknown', others: [2] } as const;
  fixture.divergence = new DivergedError({ ...difference, subject: 'outcomes' });
  await expectWithheld();
  fixture.sendRequest({ kind: 'diverged', ...difference });
  fixture.divergence = undefined;
  await expectWithheld();
  fixture.sendRequest({ kind: 'diverged', ...difference, verdict: 'other-replica' });
  await fixture.until('saved', () => fixture.slots[0] === 27);
  expect((await fixture.request(read, 'read', 'read-failed')).kind).toBe('read');
  await fixture.close();
});

test('reports no digest while it lacks session results that other replicas have', async () => {
  const options = { compareEverySlots: 5 };
  let position: SlotContext | undefined;
  const endSlot = (context: SlotContext): void => void (position = context);
  const persistent = Object.assign(new KeyValueMachine(), { open: async () => 0, endSlot });
  const source = new ServiceFixture(persistent, undefined, { slot: 0 });
  await source.start(new MemorySnapshotDisk(), options);
  source.setMembership(source.membership);
  const session = source.standalone.openSession(60_000);
  source.standalone.executeInSession({ ...session, firstSequence: 1, acknowledged: 0 }, 'a=1');
  // A persistent state machine with the same state. It skips these slots, so it has no results.
  const log = source.log.copy();
  const machine = Object.assign(new KeyValueMachine(), { open: async () => position ?? 0 });
  machine.map.set('a', '1');
  const other = new ServiceFixture(machine, log, position);
  await other.start(new MemorySnapshotDisk(), options);
  await source.run(4);
  source.standalone.executeInSession({ ...session, firstSequence: 2, acknowledged: 1 }, 'b=2');
  await source.run(4);
  other.setMembership(other.membership);
  for (const { value } of await source.log.read(3, 11)) {
    other.standalone.executeValue(value);
    await nextTurn();
  }
  await source.until('compared', () => source.responsesOf('state-digest').length === 2);
  await other.until('compared', () =>
    other.responsesOf('state-digest').some(({ slot }) => slot === 10),
  );
  const [, second] = source.responsesOf('state-digest');
  expect(other.responsesOf('state-digest')).toEqual([second]);
  for (const fixture of [source, other]) await fixture.close();
});

test('bytes replayed at startup are reported, and count toward the next save', async () => {
  const disk = new MemorySnapshotDisk();
  const largeCommand = (i: number): string => `${i % 50}=${'x'.repeat(200 * 1024)}`;
  const everyBytes = 10 * 200 * 1024;
  const first = await new ServiceFixture(new KeyValueMachine()).start(disk, { everyBytes });
  await first.run(17, largeCommand);
  await first.until('saved', () => first.slots.length === 1);
  const [saved = 0] = first.slots;
  await first.close();

  const restarted = await new ServiceFixture(new KeyValueMachine(), first.log).start(disk, {
    everyBytes,
  });
  const replayed = restarted.responsesOf('replayed');
  expect(replayed.map(({ slot }) => slot)).toEqual([saved + 6]);
  expect(replayed[0]?.bytes).toBeGreaterThanOrEqual(1024 * 1024);
  // The next save is at the same slot as it would have been without the restart.
  await restarted.run(8, largeCommand);
  await restarted.until('saved', () => restarted.slots[0] === 2 * saved);
  expect(restarted.responsesOf('replayed')).toHaveLength(1);
  await restarted.close();
});

test('rejects saveNow calls beyond pendingCallsMax', async () => {
  const fixture = await new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());
  const waiting = Array.from({ length: defaultLimits.pendingCallsMax }, () =>
    fixture.service.saveNow(),
  );
  const error = { code: 'RSL_OVERLOADED', limit: 'pendingCallsMax' };
  const rejection = expect(fixture.service.saveNow()).rejects.toMatchObject(error);
  fixture.execute('1=1');
  await rejection;
  const slots = (await Promise.all(waiting)).map(({ meta }) => meta.slot);
  expect(new Set(slots)).toEqual(new Set([1]));
  expect((await fixture.service.saveNow()).meta.slot).toBe(1);
  await fixture.close();
});
