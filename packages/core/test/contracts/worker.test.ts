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
import { StagedSubBatches } from '../../src/worker/staged-sub-batches.ts';
import { progressRecordKind } from '../../src/worker/messages.ts';
import { zeroBallot } from '../../src/paxos/ballot.ts';
import { noOp } from '../../src/paxos/value.ts';
import { systemClock } from '../../src/system/system-clock.ts';
import { testViolation } from '@rsl/fixtures/test-violation.ts';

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

/** Creates an `ApplicationProxy` that has sent the slots up to 5, and reads from `memory`. */
function createProxy(memory = allocateRing(4_096)): ApplicationProxy {
  const application = new ApplicationProxy({
    clock: systemClock,
    runId: 7,
    inputRing: new RingReader(memory),
    releasedBytes: new SharedArrayBuffer(4),
    slotRing: new RingWriter(allocateRing(4_096), noop),
    onEvent: noop,
    sendAgreement: () => {},
    onReadsReady: noop,
    hasSnapshots: false,
    sendToService: noop,
    onSnapshotInstalled: noop,
    onTurnEnd: noop,
    onStopped: noop,
  });
  application.skipThrough(5);
  return application;
}

function reportProgress(...executedThrough: readonly number[]): void {
  const memory = allocateRing(4_096);
  const ring = new RingWriter(memory, noop);
  const application = createProxy(memory);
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

testViolation('remote-3: no slot is omitted or sent twice (P7)', () =>
  createProxy().execute(7, noOp),
);

testViolation('remote-1: executedThrough never decreases (P7)', () => reportProgress(5, 4));

testViolation('remote-2: only sent slots are executed, unless a snapshot is loaded (P7)', () =>
  reportProgress(6),
);
