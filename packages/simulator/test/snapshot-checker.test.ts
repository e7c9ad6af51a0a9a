/** Tests that the simulator's SnapshotChecker detects each kind of violation. */
import { DigestMachine, SeededRandom } from '@rsl/testing';
import { expect, test } from 'vitest';
import { SnapshotChecker } from '../src/checkers/snapshots.ts';
import { DataDirectory, snapshotDirectory } from '../src/nodes/data-directory.ts';
import type { SimProcess } from '../src/nodes/process.ts';
import { type StateSummary, RecordingStateMachine } from '../src/recording-state-machine.ts';
import { fileCalls } from '../src/system/node-fs.ts';
import { createHosts } from './system/fixture.ts';

const pathOf = (slot: number): string =>
  `${snapshotDirectory}/${String(slot).padStart(16, '0')}.snapshot`;

/** Attaches a checker to a fake node that has only an ID and a disk. */
function createFixture() {
  const { host } = createHosts();
  const writer = host.spawn();
  const data = new DataDirectory(host.disk);
  const options = { node: { snapshots: { keep: 1 } } };
  const process = { id: 1, data, log: data.log, options } as SimProcess;
  const checker = new SnapshotChecker();
  checker.watch(process, (run) => run());
  fileCalls.mkdir(writer, snapshotDirectory, { recursive: true });
  const syncDirectory = (): void => host.disk.find(snapshotDirectory)?.sync();
  const writeSnapshot = (slot: number): void =>
    fileCalls.writeFile(writer, pathOf(slot), 'a snapshot', { flush: true });
  const commitSnapshot = (slot: number): void => {
    writeSnapshot(slot);
    syncDirectory();
  };
  const truncate = (before: number): void => {
    checker.onTruncate(process, before);
    data.log.firstSlot = before;
  };
  const remove = (slot: number, how: 'discarded' | 'quarantined'): void => {
    if (how === 'discarded') fileCalls.unlink(writer, pathOf(slot));
    else fileCalls.rename(writer, pathOf(slot), `${pathOf(slot)}.corrupt`);
    syncDirectory();
  };
  return { process, data, writeSnapshot, commitSnapshot, truncate, remove };
}

test('detects a log that is truncated beyond the latest durable snapshot', () => {
  const { commitSnapshot, truncate, writeSnapshot } = createFixture();
  commitSnapshot(10);
  writeSnapshot(20);
  truncate(11);
  expect(() => truncate(12)).toThrow(/below 12, but its durable snapshots end at slot 10/);
});

for (const reason of ['discarded', 'quarantined'] as const) {
  test(`detects the removal of the last snapshot that connects to the log: ${reason}`, () => {
    const { commitSnapshot, remove, truncate } = createFixture();
    commitSnapshot(10);
    commitSnapshot(20);
    truncate(15);
    remove(10, reason);
    expect(() => remove(20, reason)).toThrow(/its snapshot at 20, but its log starts at 15/);
  });
}

test('repairs a corrupt snapshot once the log depends on it', () => {
  const { commitSnapshot, data, truncate } = createFixture();
  commitSnapshot(10);
  commitSnapshot(20);
  truncate(11);
  data.damageSnapshot(20, new SeededRandom(1));
  expect(data.intactSnapshotSlots).toEqual([10]);
  truncate(12);
  expect(data.intactSnapshotSlots).toEqual([10, 20]);
});

for (const method of ['revert', 'copy'] as const) {
  test(`knows which snapshots of a restored directory are corrupt: ${method}`, () => {
    const { commitSnapshot, data, remove, truncate } = createFixture();
    commitSnapshot(10);
    commitSnapshot(20);
    truncate(11);
    data.damageSnapshot(20, new SeededRandom(1));
    data.restore(data.copy(), method);
    expect(data.intactSnapshotSlots).toEqual([10]);
    remove(20, 'quarantined');
    expect(() => remove(10, 'quarantined')).toThrow(/its snapshot at 10, but its log starts at 11/);
  });

  test(`keeps the intended loss of all snapshots in a restored directory: ${method}`, () => {
    const { commitSnapshot, data, remove, truncate } = createFixture();
    commitSnapshot(10);
    commitSnapshot(20);
    truncate(11);
    data.isSnapshotLossExpected = true;
    for (const slot of [10, 20]) data.damageSnapshot(slot, new SeededRandom(1));
    const copy = data.copy();
    data.wipe();
    data.restore(copy, method);
    remove(10, 'quarantined');
    expect(data.intactSnapshotSlots).toEqual([]);
    expect(() => remove(20, 'quarantined')).not.toThrow();
  });
}

test('detects too many snapshots', () => {
  const { commitSnapshot, process } = createFixture();
  for (const slot of [1, 2, 3]) commitSnapshot(slot);
  expect(SnapshotChecker.isWithinBound(process)).toBe(true);
  commitSnapshot(4);
  expect(SnapshotChecker.isWithinBound(process)).toBe(false);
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
