/** Tests when ReadGate holds linearizable reads back. */
import { expect, test } from 'vitest';
import { ChecksumHistory } from '../../codec/checksum-history.ts';
import { ReadGate } from './read-gate.ts';

function createGate() {
  const progress = { checksums: new ChecksumHistory(), executedThrough: 0 };
  const served: number[] = [];
  const state = {
    awaitsStatus: false,
    differs: false,
    hasUnresolvedDifference: false,
    check: (): void => void (state.hasUnresolvedDifference = state.differs),
  };
  const application = { progress, onReadReady: (read: number) => served.push(read) };
  const gate = new ReadGate(application, state, state);
  return { gate, progress, served, state };
}

test('only the first read waits for the status of the peers', () => {
  const { gate, served, state } = createGate();
  state.awaitsStatus = true;
  gate.onReadReady(1);
  expect(served).toEqual([]);
  state.awaitsStatus = false;
  gate.release();
  state.awaitsStatus = true;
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
  state.hasUnresolvedDifference = false;
  gate.release();
  expect(served).toEqual([1]);
});
