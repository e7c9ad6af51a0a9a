/** Shows that each contract of the log's TypeScript code can fail. */
import { testViolation } from '@rsl/fixtures/test-violation.ts';
import { byteViewOf } from '@rsl/storage';
import { Committer } from '../src/committer.ts';
import type { NvmIdentity } from '../src/identity.ts';
import type { NativeLog } from '../src/native-log.ts';
import { packRecords, writePackedRecords } from '../src/record.ts';
import { RingState } from '../src/ring-state.ts';
import { forEachRecord } from '../src/scan.ts';
import { MiB, testClock, vote } from './records.ts';

const identity = { store: '0000000000000001', positionAtIdChange: 0, decidedAtIdChange: 0 };
const emptyRing = { head: 0, tail: 0, firstSlot: 1, ringBytes: MiB };
const packed = packRecords([vote(1), vote(2)]);
const createState = () => new RingState(identity as NvmIdentity, emptyRing, []);

/** Appends to a ring on `native`, and returns the deferred function that starts the commit. */
function appendTo(native: Partial<NativeLog>): () => void {
  let startCommit = (): void => {};
  const clock = { ...testClock, defer: (run: () => void) => void (startCommit = run) };
  new Committer('log', native as NativeLog, createState(), clock).append(packed, () => {});
  return startCommit;
}

/** Returns a ring with votes in slots 1 and 2, which share a span. */
function createStateWithVotes(): RingState {
  const state = createState();
  const memory = byteViewOf(new Uint8Array(packed.bytes));
  state.tail = writePackedRecords(memory, 0, packed);
  forEachRecord(memory, packed.bytes, 0, (...record) => void state.applyRecord(...record));
  return state;
}

testViolation('nvm-commit-1: one commit runs at a time', () => {
  const startCommit = appendTo({ flushInstruction: '', commit: () => undefined });
  startCommit();
  startCommit();
});

testViolation('nvm-commit-2: on a disk, the records of a commit end with a block', () => {
  const native = { flushInstruction: 'clwb' as NativeLog['flushInstruction'] };
  const startCommit = appendTo(native);
  // The committer has already chosen not to pad.
  native.flushInstruction = '';
  startCommit();
});

testViolation(
  'nvm-commit-3: an append succeeds only once the durable tail has passed its records',
  () => {
    const readState = () => ({ ...emptyRing, formatVersion: 1 });
    appendTo({ flushInstruction: 'clwb', commit: () => 'ok', readState })();
  },
);

testViolation('nvm-ring-1: the head passes only records of truncated slots', () => {
  const state = createStateWithVotes();
  state.truncate(2);
  state.advanceHead(state.tail);
});

testViolation('nvm-ring-2: the head moves only to the start of a span, or to the tail', () => {
  const state = createStateWithVotes();
  state.truncate(3);
  state.advanceHead(state.tail / 2);
});
