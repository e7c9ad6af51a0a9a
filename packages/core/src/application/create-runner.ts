/** Creates the `StateMachineRunner` of a running replica, with its journal and its timing. */
import type { CallScheduler, CallSchedulerOptions } from '../calls/call-scheduler.ts';
import type { RecordedOutcomes } from '../codec/recorded-outcomes.ts';
import { InstrumentedStateMachine } from '../metrics/metrics.ts';
import type { RecordedDivergence } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import type { RecentOutcomes } from '../ports/recent-outcomes.ts';
import type { SlotContext } from '../ports/state-machine.ts';
import { SlotTimer } from '../proposals/slot-timer.ts';
import { describeRuntime } from '../system/runtime-text.ts';
import { DueWork } from './due-work.ts';
import { OutcomeJournal } from './outcome-journal.ts';
import { StateMachineRunner } from './state-machine-runner.ts';
import { type OpenedPosition, StoredState } from './stored-state.ts';

export interface CreateRunnerOptions extends CallSchedulerOptions {
  readonly group: string;
  /** The slots whose commands the operator has chosen to skip instead of executing. */
  readonly skip: Iterable<Slot>;
  /**
   * Set if, before the restart, this replica's state or results differed from another member's.
   * Reads and commands are rejected until the engine finds that a quorum agrees with this replica.
   */
  readonly recordedDivergence?: RecordedDivergence | undefined;
  readonly startCount?: number;
  /** What the slots in the log produced when this replica first executed them. */
  readonly outcomes?: RecordedOutcomes | undefined;
  readonly acceptMismatchAt?: Slot | undefined;
  readonly recentOutcomes?: RecentOutcomes | undefined;
  /** What the state machine's `open` has returned, if it has that method. */
  readonly position?: OpenedPosition | undefined;
}

interface RunnerHooks {
  readonly onSlowExecution: () => void;
  readonly onException: (error: unknown, code: string, slot: SlotContext) => void;
}

export function createRunner(
  options: CreateRunnerOptions,
  { commands, costs, onRefused }: CallScheduler,
  { onException, onSlowExecution }: RunnerHooks,
): StateMachineRunner {
  const { clock, limits, metrics, self, skip, stateMachine } = options;
  const timer = new SlotTimer(clock, costs, onSlowExecution);
  const instrumented = new InstrumentedStateMachine(stateMachine, clock, metrics, timer);
  const runner = new StateMachineRunner(instrumented, self, commands, {
    skip,
    limits,
    stored: new StoredState(options.group, options.position),
    journal: createJournal(options),
    watchdog: stateMachine.watchdog,
    startsWithReplay: true,
    timer,
    dueWork: stateMachine.hasDueWork === true ? new DueWork(clock, onSlowExecution) : undefined,
    onException,
    onRefused,
  });
  instrumented.subBatches = () => runner.subBatches;
  return runner;
}

function createJournal(options: CreateRunnerOptions): OutcomeJournal {
  const { acceptMismatchAt, logger, outcomes, recordedDivergence, stateMachine } = options;
  const journal = new OutcomeJournal(stateMachine.releases, {
    recorded: outcomes,
    isRestart: (options.startCount ?? 0) > 0,
    recent: options.recentOutcomes,
    runtime: describeRuntime(stateMachine.runtimeParts),
    unfinishedSlot: stateMachine.watchdog?.unfinished?.slot,
    divergence: recordedDivergence,
    acceptMismatchAt,
    onMismatchAccepted: ({ code, slot }) =>
      logger.warn({ code, slot }, 'accepting a replay that differs from the original execution'),
  });
  // A quorum verifies the replay of an outvoted replica. Any other keeps its records, or else a
  // restart of all members could make them agree on results that no caller has received.
  if (recordedDivergence?.isOutvoted === true) journal.discard();
  return journal;
}
