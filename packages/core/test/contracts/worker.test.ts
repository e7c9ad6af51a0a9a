import {
  SharedStatusWriter,
  allocateSharedStatus,
  type StatusUpdate,
} from '../../src/worker/shared-status.ts';
import { writeProgress } from '../../src/worker/ring-records.ts';
import { RemoteApplication } from '../../src/worker/remote-application.ts';
import { RingReader, allocateRing, RingWriter } from '../../src/worker/ring.ts';
import { SlotFeed } from '../../src/worker/slot-feed.ts';
import { StagedSegments } from '../../src/worker/staged-segments.ts';
import { progressRecordKind } from '../../src/worker/messages.ts';
import { zeroBallot } from '../../src/paxos/ballot.ts';
import { noOp } from '../../src/paxos/value.ts';
import { testViolation } from './test-violation.ts';

const nobody = (): void => undefined;

testViolation('ring-1 nothing is written over before it was read', () => {
  const memory = allocateRing(4_096);
  // Its reader says that it has read what was never written.
  new Int32Array(memory)[0] = 8;
  new RingWriter(memory, nobody).tryWrite(1, []);
});

testViolation('ring-2 kinds are 1 … 255', () => {
  new RingWriter(allocateRing(4_096), nobody).tryWrite(256, []);
});

testViolation('board-1 a notice fits on the board', () => {
  const notice = { status: { reason: 'x'.repeat(200_000) } } as unknown as StatusUpdate;
  new SharedStatusWriter(allocateSharedStatus(1)).tryWriteStatus(notice);
});

testViolation('staged-1 commands go to the leader that they were taken for, or to nobody', () => {
  const staged = new StagedSegments(7, new SharedArrayBuffer(4));
  staged.add({ configuration: 1, round: 1, proposer: 1 }, new Uint8Array(8));
  let looks = 0;
  // The leader changes while they are taken.
  staged.takeSegments(
    {
      configuration: 1,
      get round() {
        looks += 1;
        return looks > 1 ? 2 : 1;
      },
      proposer: 1,
    },
    1,
    1,
  );
});

/** A feed whose log has one value in every slot that it is asked for, under another number. */
function feed(run: (durable: () => void) => void = (durable) => durable()): SlotFeed {
  return new SlotFeed({
    ring: new RingWriter(allocateRing(4_096), nobody),
    log: {
      read: (from) => {
        const stored = [{ slot: from + 1, ballot: undefined, value: noOp }];
        return { then: (read: (all: typeof stored) => void) => read(stored) } as never;
      },
    },
    readBytesMax: 1_000,
    whenDurable: run,
    onFailure: nobody,
  });
}

testViolation('feed-1 slots are released in their order, each once (P7)', () => {
  const fed = feed();
  fed.start(0, 0);
  fed.dispatch(2, noOp);
});

testViolation('feed-2 no slot is left out or sent twice (P7)', () => {
  feed().start(0, 3);
});

/** An engine that is told how far its application has come. */
function told(...executedThrough: readonly number[]): void {
  const memory = allocateRing(4_096);
  const ring = new RingWriter(memory, nobody);
  const fed = feed();
  fed.start(5, 5);
  const application = new RemoteApplication({
    epoch: 7,
    commands: new RingReader(memory),
    staged: new SharedArrayBuffer(4),
    feed: () => fed,
    onEvent: nobody,
    onReadsReady: nobody,
    hasLayers: false,
    onLayerRequest: nobody,
    onSnapshotInstalled: nobody,
    onTurnEnd: nobody,
    onStopped: nobody,
  });
  for (const through of executedThrough) {
    const sessions = { nextExpiryInMs: undefined };
    const progress = { timeMs: 0, highestBatchBallot: zeroBallot, wakeAtMs: undefined, sessions };
    ring.tryWrite(progressRecordKind, writeProgress({ ...progress, executedThrough: through }));
  }
  application.drainRing();
}

testViolation('remote-1 what is executed stays executed (P7)', () => told(5, 4));

testViolation('remote-2 only what was sent is executed, or what a layer has loaded (P7)', () =>
  told(6),
);
