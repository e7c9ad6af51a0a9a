/** Mutants of the mechanisms that save messages, ticks and copies. */
import { inFile, type Mutant } from '../mutant.ts';

const efficiencyTest = 'packages/core/test/engine/efficiency.test.ts';

export const efficiencyMutants: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/proposals/proposal-queue.ts',
    ['packages/core/src/proposals/proposal-queue.test.ts'],
    [
      {
        name: 'gives a range of results to the listener of its first command',
        rule: 'P9',
        find: 'Math.min(to, ring.callOf(from).to)',
        replace: 'to',
      },
      {
        name: 'resolves a cancelled command within a range',
        rule: 'P9',
        find: ' && ring.states[ring.indexOf(s)] === stateSent',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/proposer.ts',
    [efficiencyTest],
    [
      {
        name: 'announces the last decision of a burst only with a heartbeat',
        rule: 'L1',
        find: 'this.#notices.flush(this.#options.learner.dispatchedThrough);\n    this.#f',
        replace: 'this.#f',
      },
      {
        name: 'ignores a subscription to decisions',
        rule: 'L1',
        find: 'nowMs + subscriptionMs',
        replace: 'nowMs - subscriptionMs',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/ticker.ts',
    [efficiencyTest],
    [
      {
        name: 'keeps sleeping while a call is pending',
        rule: 'L1',
        find: ' || !this.#context.isIdle()',
        replace: '',
      },
      {
        name: 'sleeps past a heartbeat',
        rule: 'L1',
        find: 'idleDeadlineMs - nowMs,',
        replace: 'idleDeadlineMs,',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/read-bytes.ts',
    ['packages/transport-tcp/test/read-bytes.test.ts'],
    [
      {
        name: 'lets new reads overtake the bytes that a stream holds',
        rule: 'P12',
        find: ' && stream.readableLength === 0',
        replace: '',
      },
      {
        name: 'keeps reading a paused socket',
        rule: 'bounds',
        find: 'return !socket.isPaused();',
        replace: 'return true;',
      },
    ],
  ),
];
