/** Tests that the simulator's SnapshotChecker detects each kind of violation. */
import { DigestMachine, MemoryDisk, MemorySnapshotDisk } from '@rsl/testing';
import { expect, test } from 'vitest';
import { SnapshotChecker } from '../src/checkers/snapshots.ts';
import type { SimProcess } from '../src/process.ts';
import { type StateSummary, RecordingStateMachine } from '../src/recording-state-machine.ts';

/** Attaches a checker to a fake process that has only an ID and disks. */
function createFixture() {
  const process = {
    id: 1,
    disk: new MemoryDisk(),
    snapshotDisk: new MemorySnapshotDisk(),
  } as SimProcess;
  const checker = new SnapshotChecker();
  checker.attachDisks(process, (run) => run());
  const { disk, snapshotDisk } = process;
  const commitSnapshot = (slot: number): void => {
    const membership = { group: 'g', number: 1, firstSlot: 1, members: [], previous: [] };
    const meta = { slot, membership, layout: 1, bytes: 9, digest: `${slot}` };
    snapshotDisk.put({ meta, bytes: new Uint8Array(9) });
    snapshotDisk.on.committed('save');
  };
  return { process, checker, disk, snapshotDisk, commitSnapshot };
}

test('detects a log that is truncated beyond the latest snapshot', () => {
  const { disk, commitSnapshot } = createFixture();
  commitSnapshot(10);
  disk.truncate(11);
  expect(() => disk.truncate(12)).toThrow(
    /truncated its log below 12, but its snapshot ends at 10/,
  );
});

for (const reason of ['discarded', 'quarantined'] as const) {
  test(`detects the removal of the last snapshot that connects to the log: ${reason}`, () => {
    const { disk, commitSnapshot, snapshotDisk } = createFixture();
    commitSnapshot(10);
    commitSnapshot(20);
    disk.truncate(15);
    snapshotDisk.remove([10], reason);
    expect(() => snapshotDisk.remove([20], reason)).toThrow(/the snapshots at 20, but its log/);
  });
}

test('repairs a corrupt snapshot once the log depends on it', () => {
  const { disk, commitSnapshot, snapshotDisk } = createFixture();
  commitSnapshot(10);
  commitSnapshot(20);
  disk.truncate(11);
  snapshotDisk.damage(20, 1);
  expect(snapshotDisk.intactSlots).toEqual([10]);
  disk.truncate(12);
  expect(snapshotDisk.intactSlots).toEqual([10, 20]);
});

test('detects too many snapshots', () => {
  const { commitSnapshot, snapshotDisk } = createFixture();
  snapshotDisk.snapshotsMax = 1;
  for (const slot of [1, 2, 3]) commitSnapshot(slot);
  expect(() => commitSnapshot(4)).toThrow('has 4 snapshots, more than 3');
});

test('detects a loaded state that was never saved, and differing saves of one slot', () => {
  const { process } = createFixture();
  const summary: StateSummary = { slot: 3, digest: 7, stateChecksum: 1 };
  process.onState('saved', summary);
  process.onState('loaded', summary);
  expect(() => process.onState('loaded', { ...summary, stateChecksum: 2 })).toThrow(/never saved/);
  expect(() => process.onState('loaded', { ...summary, slot: 4 })).toThrow(/never saved/);
  expect(() => process.onState('saved', { ...summary, stateChecksum: 2 })).toThrow(
    /differs \(P7\)/,
  );
});

test('RecordingStateMachine reports the same summary on save and on load', async () => {
  const reports: [string, StateSummary][] = [];
  const createRecorder = (): RecordingStateMachine =>
    new RecordingStateMachine(
      new DigestMachine(),
      () => {},
      (event, state) => void reports.push([event, state]),
    );
  const source = createRecorder();
  Object.assign(source, { slot: 5, digest: 6 });
  const savedChunks = async function* (): AsyncGenerator<Uint8Array> {
    yield* source.save(1);
  };
  await createRecorder().load(savedChunks(), 1);
  expect(reports.map(([event]) => event)).toEqual(['saved', 'loaded']);
  expect(reports[1]?.[1]).toEqual(reports[0]?.[1]);
});
