/** Tests when ReadGate holds linearizable reads back. */
import { expect, test } from 'vitest';
import type { ExecutionProgress } from '../../boundary.ts';
import { ChecksumHistory } from '../../codec/checksum-history.ts';
import { ReadGate } from './read-gate.ts';

function createGate() {
  const state = { awaitsPeerChecksums: false, differs: false, isUnresolved: false };
  const progress = { checksums: new ChecksumHistory(), executedThrough: 0 };
  const served: number[] = [];
  const gate = new ReadGate({
    application: { progress: progress as ExecutionProgress, onReadReady: (r) => served.push(r) },
    awaitsPeerChecksums: () => state.awaitsPeerChecksums,
    compare: () => void (state.isUnresolved = state.differs),
    hasUnresolvedDifference: () => state.isUnresolved,
  });
  return { gate, progress, served, state };
}

test('only the first read waits for the status of the peers', () => {
  const { gate, served, state } = createGate();
  state.awaitsPeerChecksums = true;
  gate.onReadReady(1);
  expect(served).toEqual([]);
  state.awaitsPeerChecksums = false;
  gate.release();
  state.awaitsPeerChecksums = true;
  gate.onReadReady(2);
  expect(served).toEqual([1, 2]);
});

test('the first read waits for the checksums of the slots that it would see', () => {
  const { gate, progress, served } = createGate();
  progress.executedThrough = 1;
  gate.onReadReady(1);
  expect(served).toEqual([]);
  progress.executedThrough = 2;
  progress.checksums.add(0, 0);
  gate.release();
  expect(served).toEqual([1]);
});

test('reads wait while a difference has no verdict', () => {
  const { gate, served, state } = createGate();
  state.differs = true;
  gate.onReadReady(1);
  gate.release();
  expect(served).toEqual([]);
  state.isUnresolved = false;
  gate.release();
  expect(served).toEqual([1]);
});
