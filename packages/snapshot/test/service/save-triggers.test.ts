import type { SnapshotMeta } from '@rsl/core/protocol';
import { MemorySnapshotDisk } from '@rsl/core/testing';
import { expect, test } from 'vitest';
import { saveCallersMax } from '../../src/service/snapshot-saver.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { membershipOf, ServiceFixture, nextTurn } from '../service-fixture.ts';

test('what a peer needs and nobody has is saved, unless it is here', async () => {
  const stage = await new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());
  await stage.run(7);
  stage.sendRequest({ kind: 'save-needed', neededSlot: 5 });
  await stage.until('saved', () => stage.slots[0] === 7);
  stage.execute('8=8');
  stage.sendRequest({ kind: 'save-needed', neededSlot: 7 });
  await stage.run(3);
  expect(stage.slots).toEqual([7]);
  await stage.close();
});

test('a leader that leaves saving to followers saves once for one without a state', async () => {
  // Long seed 6982: each of the two waited for a snapshot of the other.
  const stage = new ServiceFixture(new KeyValueMachine());
  stage.membership = membershipOf(2);
  await stage.start(new MemorySnapshotDisk(), { everySlots: 3, followersOnly: true });
  stage.sendRequest({ kind: 'leadership-changed', isLeader: true });
  await stage.run(7);
  expect(stage.slots).toEqual([]);
  stage.sendRequest({ kind: 'save-needed', neededSlot: 5 });
  await stage.until('saved', () => stage.slots[0] === 7);
  await stage.run(10);
  expect(stage.slots).toEqual([7]);
  await stage.close();
});

test('a newest one that is gone is not offered any more, and the next is saved', async () => {
  const shelf = new MemorySnapshotDisk();
  const stage = await new ServiceFixture(new KeyValueMachine()).start(shelf);
  await stage.run(3);
  const { meta } = await stage.service.saveNow();
  stage.execute('4=4');
  stage.service.pauseSaving();
  shelf.snapshots.clear();
  const read = {
    kind: 'read',
    digest: meta.digest,
    offset: 0,
    bytesMax: 100,
    requestId: 1,
  } as const;
  const { code } = await stage.request(read, 'read-failed');
  expect(code).toBe('RSL_SNAPSHOT_GONE');
  await stage.until('it is not offered', () => stage.slots.length === 0);
  expect(stage.responsesOf('snapshots').at(-1)?.snapshots).toEqual([]);
  stage.service.resumeSaving();
  await stage.until('saved', () => stage.slots[0] === 4);
  await stage.close();
});

test('only what was executed here is said to be comparable, of common slots', async () => {
  const options = { compareEverySlots: 10, everySlots: 7 };
  const source = await new ServiceFixture(new KeyValueMachine()).start(
    new MemorySnapshotDisk(),
    options,
  );
  await source.run(25);
  await source.until('saved', () => source.slots[0] === 21);
  const common = source.responsesOf('state-digest');
  expect(common.map(({ slot }) => slot)).toEqual([10, 20]);
  const meta = source.service.snapshots.find(({ slot }) => slot === 20) as SnapshotMeta;
  expect(common[1]).toMatchObject({ digest: meta.digest, layout: meta.layout });
  const other = await new ServiceFixture(new KeyValueMachine()).start(
    new MemorySnapshotDisk(),
    options,
  );
  await other.run(19);
  await other.copyFrom(source, meta);
  await other.run(6);
  expect(other.responsesOf('state-digest').map(({ slot }) => slot)).toEqual([10]);
  for (const stage of [source, other]) await stage.close();
});

test('who lacks results of sessions that others have has nothing to be compared', async () => {
  const options = { compareEverySlots: 5 };
  const one = await new ServiceFixture(new KeyValueMachine()).start(
    new MemorySnapshotDisk(),
    options,
  );
  one.setMembership(one.membership);
  const session = one.standalone.openSession(60_000);
  one.standalone.executeInSession({ ...session, firstSequence: 1, acknowledged: 0 }, 'a=1');
  // The same state, on a disk: a start does not execute these slots again, and so has no results.
  const log = one.log.copy();
  const machine = Object.assign(new KeyValueMachine(), { open: async () => 2 });
  machine.map.set('a', '1');
  const other = await new ServiceFixture(machine, log).start(new MemorySnapshotDisk(), options);
  await one.run(4);
  one.standalone.executeInSession({ ...session, firstSequence: 2, acknowledged: 1 }, 'b=2');
  await one.run(4);
  other.setMembership(other.membership);
  for (const { value } of await one.log.read(3, 11)) {
    other.standalone.executeValue(value);
    await nextTurn();
  }
  await one.until('compared', () => one.responsesOf('state-digest').length === 2);
  await other.until('compared', () =>
    other.responsesOf('state-digest').some(({ slot }) => slot === 10),
  );
  const [first, second] = one.responsesOf('state-digest');
  const othersFirst = other.service.snapshots.find(({ slot }) => slot === 5);
  expect(othersFirst?.digest).not.toBe(first?.digest);
  expect(other.responsesOf('state-digest')).toEqual([second]);
  for (const stage of [one, other]) await stage.close();
});

test('what a start executes again counts for the next save, and for the log', async () => {
  const shelf = new MemorySnapshotDisk();
  const large = (i: number): string => `${i % 50}=${'x'.repeat(200 * 1024)}`;
  const everyBytes = 10 * 200 * 1024;
  const first = await new ServiceFixture(new KeyValueMachine()).start(shelf, { everyBytes });
  await first.run(17, large);
  await first.until('saved', () => first.slots.length === 1);
  const [saved = 0] = first.slots;
  await first.close();

  const again = await new ServiceFixture(new KeyValueMachine(), first.log).start(shelf, {
    everyBytes,
  });
  const replayed = again.responsesOf('replayed');
  expect(replayed.map(({ slot }) => slot)).toEqual([saved + 6]);
  expect(replayed[0]?.bytes).toBeGreaterThanOrEqual(1024 * 1024);
  // As if it had never stopped.
  await again.run(8, large);
  await again.until('saved', () => again.slots[0] === 2 * saved);
  expect(again.responsesOf('replayed')).toHaveLength(1);
  await again.close();
});

test('a bounded number of callers waits for a snapshot', async () => {
  const stage = await new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk());
  const waiting = Array.from({ length: saveCallersMax }, () => stage.service.saveNow());
  const error = { code: 'RSL_OVERLOADED', limit: 'saveCallersMax' };
  const refused = expect(stage.service.saveNow()).rejects.toMatchObject(error);
  stage.execute('1=1');
  await refused;
  const slots = (await Promise.all(waiting)).map(({ meta }) => meta.slot);
  expect(new Set(slots)).toEqual(new Set([1]));
  expect((await stage.service.saveNow()).meta.slot).toBe(1);
  await stage.close();
});
