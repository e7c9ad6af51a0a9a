/** Violates the contracts of the code that connects the engine thread to the application. */
import {
  SharedStatusWriter,
  allocateSharedStatus,
  type StatusUpdate,
} from '../../src/worker/shared-status.ts';
import { initialGroupSettings } from '../../src/codec/group-settings.ts';
import { encodeProgress } from '../../src/worker/ring-records.ts';
import { ApplicationProxy } from '../../src/worker/application-proxy.ts';
import { RingReader, allocateRing, RingWriter } from '../../src/worker/ring.ts';
import { SlotFeed } from '../../src/worker/slot-feed.ts';
import { StagedSubBatches } from '../../src/worker/staged-sub-batches.ts';
import { progressRecordKind } from '../../src/worker/messages.ts';
import { zeroBallot } from '../../src/paxos/ballot.ts';
import { noOp } from '../../src/paxos/value.ts';
import { systemClock } from '../../src/system/system-clock.ts';
import { testViolation } from './test-violation.ts';

const noop = (): void => undefined;

testViolation('ring-1: unread records are never overwritten', () => {
  const memory = allocateRing(4_096);
  // Move the read position past the write position.
  new Int32Array(memory)[0] = 8;
  new RingWriter(memory, noop).tryWrite(1, []);
});

testViolation('ring-2: record kinds are 1 to 255', () => {
  new RingWriter(allocateRing(4_096), noop).tryWrite(256, []);
});

testViolation('shared-status-1: a status fits its buffer', () => {
  const update = { status: { reason: 'x'.repeat(200_000) } } as unknown as StatusUpdate;
  new SharedStatusWriter(allocateSharedStatus(1)).tryWriteStatus(update);
});

testViolation('staged-1: commands go only to the leader that they were staged for', () => {
  const staged = new StagedSubBatches(7, new SharedArrayBuffer(4));
  staged.add({ configuration: 1, round: 1, proposer: 1 }, new Uint8Array(8));
  let roundReads = 0;
  // The leader's ballot changes while the sub-batches are being taken.
  staged.takeSubBatches(
    {
      configuration: 1,
      get round() {
        roundReads += 1;
        return roundReads > 1 ? 2 : 1;
      },
      proposer: 1,
    },
    1,
    1,
  );
});

/** Creates a feed whose faulty log returns slot n + 1 when slot n is requested. */
function createFeed(
  whenDurable: (callback: () => void) => void = (callback) => callback(),
): SlotFeed {
  return new SlotFeed({
    ring: new RingWriter(allocateRing(4_096), noop),
    log: {
      read: (from) => {
        const stored = [{ slot: from + 1, ballot: undefined, value: noOp }];
        return { then: (read: (records: typeof stored) => void) => read(stored) } as never;
      },
    },
    readBytesMax: 1_000,
    whenDurable,
    onFailure: noop,
  });
}

testViolation('feed-1: slots are dispatched in order, each once (P7)', () => {
  const feed = createFeed();
  feed.start(0, 0);
  feed.dispatch(2, noOp);
});

testViolation('feed-2: no slot is omitted or sent twice (P7)', () => {
  createFeed().start(0, 3);
});

/** Reports each `executedThrough` to a `ApplicationProxy` whose feed has sent slots up to 5. */
function reportProgress(...executedThrough: readonly number[]): void {
  const memory = allocateRing(4_096);
  const ring = new RingWriter(memory, noop);
  const feed = createFeed();
  feed.start(5, 5);
  const application = new ApplicationProxy({
    runId: 7,
    inputRing: new RingReader(memory),
    releasedBytes: new SharedArrayBuffer(4),
    slotFeed: () => feed,
    onEvent: noop,
    onReadsReady: noop,
    hasSnapshots: false,
    sendToService: noop,
    onSnapshotInstalled: noop,
    onTurnEnd: noop,
    onStopped: noop,
  });
  for (const through of executedThrough) {
    const sessions = { batchDueInMs: undefined };
    const progress = {
      timeMs: 0,
      highestBatchBallot: zeroBallot,
      wakeAtMs: undefined,
      timerBackoffMs: 0,
      sessions,
    };
    const record = { ...progress, executedThrough: through, settings: initialGroupSettings };
    ring.tryWrite(progressRecordKind, encodeProgress(record));
  }
  application.drainRing();
}

testViolation('remote-1: executedThrough never decreases (P7)', () => reportProgress(5, 4));

testViolation('remote-2: only sent slots are executed, unless a snapshot is loaded (P7)', () =>
  reportProgress(6),
);
