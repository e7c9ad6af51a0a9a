/** Mutants of leadership signals, replica events, skipped slots and defined machines. */
import { inFile, type Mutant } from '../mutant.ts';

const leadershipTests = [
  'packages/core/src/application/leadership-tracker.test.ts',
  'packages/core/test/leadership.test.ts',
];
const leadershipTest = 'packages/core/test/leadership.test.ts';
const eventsTest = 'packages/core/src/events.test.ts';
const skipRecordTest = 'packages/core/test/skipped-slot.test.ts';
const skippedSlotsTest = 'packages/core/test/application/skipped-slots.test.ts';
const machineTest = 'packages/core/test/machine-execution.test.ts';

const leadershipTracker = inFile(
  'packages/core/src/application/leadership-tracker.ts',
  leadershipTests,
  [
    {
      name: 'does not pad fencing tokens to a fixed width',
      rule: 'P2',
      find: "value.toString(16).padStart(digits, '0');",
      replace: "value.toString(16).padStart(Math.min(1, digits), '0');",
    },
    {
      name: 'orders fencing tokens by proposer first',
      rule: 'P2, R6',
      find: '`${hex(configuration, 8)}${hex(round, 8)}${hex(proposer, 4)}`',
      replace: '`${hex(proposer, 4)}${hex(configuration, 8)}${hex(round, 8)}`',
    },
    {
      name: 'never aborts the leadership signal',
      rule: 'L2',
      find: 'controller?.abort();',
      replace: '',
    },
  ],
);

const stepDown = inFile(
  'packages/core/src/engine/effect-performer.ts',
  [leadershipTest],
  [
    {
      name: 'does not end the leadership when becoming a follower',
      rule: 'L2',
      find: `application.leadership.end();
        metrics.onLeadershipLost();`,
      replace: 'metrics.onLeadershipLost();',
    },
  ],
);

const shutdown = inFile(
  'packages/core/src/engine/local-engine.ts',
  [leadershipTest],
  [
    {
      name: 'does not end the leadership when the replica stops',
      rule: 'L2',
      find: `this.#application.leadership.end();
    this.#application.close`,
      replace: 'this.#application.close',
    },
    {
      name: 'does not end the leadership when a store rollback is detected',
      rule: 'S2a, L2',
      find: `this.#protocol = undefined;
    this.#application.leadership.end();`,
      replace: 'this.#protocol = undefined;',
      killers: ['packages/core/src/engine/local-engine.test.ts'],
    },
  ],
);

const events = inFile(
  'packages/core/src/events.ts',
  [eventsTest],
  [
    {
      name: 'emits events after stopped',
      rule: 'L2',
      find: 'if (this.#stoppedEvent !== undefined) return;',
      replace: '',
    },
    {
      name: 'lets the exception of a listener unwind the delivery of events',
      rule: 'L2',
      find: `process.nextTick(() => {
      throw error;
    });`,
      replace: 'throw error;',
    },
    {
      name: 'stops silently when nobody listens for the failure',
      rule: 'L2',
      find: 'this.#raiseOnceClosed(error, closing);',
      replace: 'void [this.#raiseOnceClosed, closing];',
    },
  ],
);

const stateMachines = [
  ...inFile(
    'packages/core/src/engine/skipped-slots.ts',
    [skipRecordTest],
    [
      {
        name: 'forgets a recorded skipped slot that the option omits',
        rule: 'P7',
        find: '(skip.has(slot) || !isFarAhead(slot))',
        replace: 'skip.has(slot)',
      },
      {
        name: 'retains a skipped slot far beyond the log',
        rule: 'P7',
        find: 'slot > lastSlot + limits.slotsInFlightMax',
        replace: 'slot > lastSlot + limits.slotsInFlightMax * Infinity',
      },
      {
        name: 'does not record the removal of a skipped slot',
        rule: 'P7',
        find: 'added.length === 0 && removed.length === 0',
        replace: 'added.length === 0',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/application/restore.ts',
    [skipRecordTest],
    [
      {
        name: 'replays without recording the skipped slots',
        rule: 'P7',
        find: 'await skipPlan?.record();',
        replace: '',
      },
      {
        name: 'skips a slot that the saved state includes',
        rule: 'P7',
        find: 'runner.hasApplied(skipped)',
        replace: 'runner.hasApplied(skipped + 1)',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/worker/engine-worker.ts',
    [skipRecordTest],
    [
      {
        name: 'replays on a worker without recording the skipped slots',
        rule: 'P7',
        find: 'await skipPlan.record();',
        replace: 'await Promise.resolve(skipPlan);',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/offline/replay.ts',
    ['packages/snapshot/test/offline/replay.test.ts'],
    [
      {
        name: 'replays a recorded skipped slot offline',
        rule: 'P7',
        find: '[...log.skippedSlots, ...skip]',
        replace: 'skip',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/application/state-machine-runner.ts',
    [skippedSlotsTest],
    [
      {
        name: 'executes a slot that is configured to be skipped',
        rule: 'P7',
        find: 'if (!isApplied && !isSkipped) return',
        replace: 'if (!isApplied) return',
      },
      {
        name: 'does not fail the commands of a skipped slot',
        rule: 'P7',
        find: 'this.#dispatcher.dispatch(isSkipped ? new SlotSkippedError(slot) : undefined);',
        replace: 'this.#dispatcher.dispatch();',
      },
      {
        name: 'ignores the time and ballot of a skipped slot',
        rule: 'P7, P9, P10',
        find: "isUsableBatch = valueKindOf(value) === 'batch' && this.#openBatch(value);",
        replace:
          "isUsableBatch = valueKindOf(value) === 'batch' && !isSkipped && this.#openBatch(value);",
      },
    ],
  ),
  ...inFile(
    'packages/core/src/machine/running-machine.ts',
    [machineTest],
    [
      {
        name: 'treats any error from a defined machine as a result',
        rule: 'P7',
        find: "onException === 'stop'",
        replace: "onException === 'stop' && !(exception instanceof Error)",
      },
      {
        name: 'decodes an ApplicationError as a value',
        rule: 'P7',
        file: 'packages/core/src/machine/command-errors.ts',
        find: 'const kind = resultKinds.applicationError;',
        replace: 'const kind = resultKinds.value;',
      },
      {
        name: 'calls endSlot after a defined machine fails',
        rule: 'P7',
        find: 'throw exception;',
        replace: `{
        this.endSlot(batch);
        throw exception;
      }`,
      },
      {
        name: 'ignores the open hook of a defined machine',
        rule: 'P7, P9',
        find: 'if (definition.open !== undefined)',
        replace: 'if (definition.open === null)',
      },
    ],
  ),
];

export const leadershipMutants: readonly Mutant[] = [
  ...leadershipTracker,
  ...stepDown,
  ...shutdown,
  ...events,
  ...stateMachines,
];
