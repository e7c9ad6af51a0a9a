/** Mutants of the communication between the application and an engine on a worker thread. */
import { inFile, type Mutant } from '../mutant.ts';

const ringPropertyTest = 'packages/core/test/properties/ring.test.ts';
const startupTest = 'packages/core/test/worker/startup.test.ts';

const ring = inFile(
  'packages/core/src/worker/ring.ts',
  ['packages/core/src/worker/ring.test.ts', ringPropertyTest],
  [
    {
      name: 'overwrites an unread ring record',
      rule: 'P7',
      find: 'if (this.usedBytes + paddingBytes + recordBytes > this.capacity) return false;',
      replace: 'if (recordBytes > this.capacity) return false;',
    },
    {
      name: 'delivers the last fragment of a ring record as the whole record',
      rule: 'P7',
      find: 'else if (this.#fragments.length > 0) {',
      replace: 'else if (this.#fragments.length > 1e9) {',
    },
    {
      name: 'lets a ring record overtake the rest of a fragmented one',
      rule: 'P7',
      find: 'if (!this.flush()) return false;',
      replace: '',
    },
    {
      name: 'does not check the ring again before sleeping',
      rule: 'P7',
      find: 'if (this.loadHead() === Atomics.load(this.control, wordIndex.tail)) return true;',
      replace: 'return true;',
    },
    {
      name: 'does not wake a sleeping ring reader',
      rule: 'P7',
      find: 'if (Atomics.exchange(this.control, wordIndex.wantsWakeup, 0) === 1) this.#wake();',
      replace: '',
    },
  ],
);

const slotFeed = inFile(
  'packages/core/src/worker/slot-feed.ts',
  ['packages/core/src/worker/slot-feed.test.ts'],
  [
    {
      name: 'skips a slot that did not fit in the ring',
      rule: 'P7',
      find: 'const canSendNow = this.#sentThrough === this.#dispatchedThrough && !this.#isReading;',
      replace: 'const canSendNow = true;',
    },
    {
      name: 'reads slots back from the log before they are durable',
      rule: 'P7',
      find: 'this.#options.whenDurable(() => this.#read(from, through, skipCount));',
      replace: 'this.#read(from, through, skipCount);',
    },
    {
      name: 'spins on log reads while the ring is full',
      rule: 'L1',
      find: 'if (stored.every(({ slot, value }) => this.#send(slot, value))) this.sendBacklog();',
      replace: `for (const { slot, value } of stored) if (!this.#send(slot, value)) break;
        if (this.logReadCount < 100) this.sendBacklog();`,
    },
    {
      name: 'marks a replayed slot as live',
      rule: 'P7',
      find: 'live: slot > this.#replayThrough,',
      replace: 'live: true,',
    },
  ],
);

const commands: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/worker/staged-segments.ts',
    ['packages/core/src/worker/staged-segments.test.ts'],
    [
      {
        name: 'gives commands staged for one leader to the next',
        rule: 'P9',
        find: 'this.#retainOnly((segment) => sameBallot(segment.ballot, ballot));',
        replace: '',
      },
      {
        name: 'checks the ballot of only the first staged segment',
        rule: 'P9',
        find: '(!this.#hasMixedBallots && shouldRetain(first))',
        replace: 'shouldRetain(first)',
      },
      {
        name: 'never returns the credit for staged commands',
        rule: 'S5',
        find: 'Atomics.add(this.#releasedBytes, 0, bytes);',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/worker/command-feed.ts',
    ['packages/core/src/worker/command-feed.test.ts'],
    [
      {
        name: 'sends commands to the engine without credit',
        rule: 'S5',
        find: 'commands.queuedCount > 0 && credit.availableBytes > 0',
        replace: 'commands.queuedCount > 0',
      },
      {
        name: 'drops commands when the ring is full',
        rule: 'P9',
        find: 'if (!this.#options.ring.tryWrite(segmentRecordKind, next)) return false;',
        replace: 'this.#options.ring.tryWrite(segmentRecordKind, next);',
      },
      {
        name: 'does not requeue commands from void batches',
        rule: 'P9',
        find: 'commands.abandonOlderBallots(progress.highestBatchBallot);',
        replace: '',
      },
      {
        name: 'does not flush the rest of a fragmented command',
        rule: 'P9',
        find: 'if (!ring.flush() || !this.#sendProgress()',
        replace: 'if (!this.#sendProgress()',
      },
      {
        name: 'does not report execution progress to the engine',
        rule: 'Q1',
        find: 'if (executedThrough === this.#reportedThrough) return true;',
        replace: 'if (executedThrough >= 0) return true;',
      },
    ],
  ),
];

const signaling: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/worker/shared-status.ts',
    ['packages/core/src/worker/shared-status.test.ts'],
    [
      {
        name: 'accepts a torn read of the shared leader info',
        rule: 'P9',
        find: "if (version % 2 !== 0 || version !== this.load('version')) continue;",
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/worker/engine-event-queue.ts',
    ['packages/core/src/worker/engine-event-queue.test.ts'],
    [
      {
        name: 'drops leadership-ended when coalescing events',
        rule: 'L2',
        find: 'return index >= lastEndIndex;',
        replace: 'return index > lastEndIndex;',
      },
      {
        name: 'queues events without a limit while the application is stalled',
        rule: 'S5',
        find: 'this.#queue = coalesceEvents(this.#queue);',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/worker/engine-worker.ts',
    [startupTest],
    [
      {
        name: 'starts the engine before the log is replayed',
        rule: 'P7',
        find: 'if (executedThrough >= this.#replayThrough) this.#startEngine(',
        replace: 'if (executedThrough >= 0) this.#startEngine(',
      },
      {
        name: 'starts the engine before the application accepts slots',
        rule: 'P7',
        find: 'this.#isReplayStarted && resources !== undefined',
        replace: 'resources !== undefined',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/worker/engine-proxy.ts',
    ['packages/core/src/worker/engine-proxy-turns.test.ts'],
    [
      {
        name: 'serves local reads although its status shows a failure',
        rule: 'P7',
        find: '    this.#stopIfFailed(update);\n',
        replace: '',
      },
      {
        name: 'leaves the engine running after the application closes',
        rule: 'P7',
        find: "this.#options.send({ kind: 'close' });",
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/worker/worker-handle.ts',
    ['packages/core/src/worker/worker-handle.test.ts'],
    [
      {
        name: 'ignores an unexpected exit of the worker thread',
        rule: 'S4',
        find: "this.onError(new Error('it exited unexpectedly'));",
        replace: '',
      },
    ],
  ),
];

export const workerMutants: readonly Mutant[] = [...ring, ...slotFeed, ...commands, ...signaling];
