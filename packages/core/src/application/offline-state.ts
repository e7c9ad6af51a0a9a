/** Replays decided slots outside a replica, for offline tools. */
import type { GroupSettings } from '../codec/group-settings.ts';
import { OutcomeCollector } from '../codec/recorded-outcomes.ts';
import { SingleOutcome } from '../codec/single-outcome.ts';
import { RslError } from '../errors/errors.ts';
import { defaultLimits } from '../limits.ts';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { SlotRecord } from '../ports/decided-log.ts';
import type { ReplicatedState } from '../ports/optional-parts.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import { type JournalOptions, OutcomeJournal } from './outcome-journal.ts';
import { StateMachineRunner } from './state-machine-runner.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';
import { LocalReplicatedState } from './replicated-state.ts';
import type { Caller } from './slot-plan.ts';
import { type OpenedPosition, openPosition, StoredState } from './stored-state.ts';

/**
 * Opens a state machine for an offline tool. Throws RSL_WRONG_STATE unless its storage is empty.
 * The tool must not build on a stored state, nor overwrite what may be the last copy of it.
 */
async function openEmpty(machine: StateMachine): Promise<OpenedPosition | undefined> {
  const position = await openPosition(machine);
  if (position === undefined || position.slot === 0) return position;
  const problem = `the state machine has a stored state of slot ${position.slot}`;
  const advice = 'give this tool a state machine whose storage is empty, such as a temporary file';
  throw new RslError('RSL_WRONG_STATE', `${problem}; ${advice}`);
}

/** How to execute a log, and what to verify the execution against. */
export interface OfflineOptions extends Omit<JournalOptions, 'isOffline' | 'recorded'> {
  /** Must include the slots that the replicas skip. */
  readonly skip?: ReadonlySet<Slot>;
  /** Those of `skip` that the replicas do not skip. */
  readonly skippedOffline?: readonly Slot[];
  /** What the slots produced originally. Slots without a record are not verified. */
  readonly outcomes?: readonly OutcomesRecord[];
}

/**
 * Executes decided slots against a state machine without a running replica. It updates the rest of
 * the replicated state, such as client sessions, as a replica would. Results are discarded.
 */
export class OfflineState {
  readonly state: ReplicatedState;
  readonly #runner: StateMachineRunner;
  /** The record of the next slot, if the journal has no others. */
  readonly #expected: SingleOutcome;
  readonly #skippedOffline: Slot[];

  private constructor(
    machine: StateMachine,
    runner: StateMachineRunner,
    expected: SingleOutcome,
    skippedOffline: Slot[],
  ) {
    this.#expected = expected;
    this.#skippedOffline = skippedOffline;
    this.#runner = runner;
    this.state = new LocalReplicatedState(runner, machine);
  }

  /**
   * Creates a state with no slots executed. `group` is the group's name. Throws RSL_WRONG_STATE if
   * the machine has a stored state.
   */
  static async open(
    machine: StateMachine,
    group: string,
    {
      outcomes = [],
      skip,
      skippedOffline: extraSkips = [],
      ...journalOptions
    }: OfflineOptions = {},
  ): Promise<OfflineState> {
    const self = 1; // Any ID will do, because nothing is proposed.
    const noProposals = new ProposalQueue({ self, runId: 1, limits: defaultLimits });
    const stored = new StoredState(group, await openEmpty(machine));
    const collector = new OutcomeCollector();
    for (const record of outcomes) collector.add(record);
    const [expected, skippedOffline] = [new SingleOutcome(), [...extraSkips]];
    const recorded = outcomes.length === 0 ? expected : collector.outcomes;
    const journal = new OutcomeJournal(machine.releases, {
      ...journalOptions,
      recorded,
      isOffline: true,
    });
    const runner = new StateMachineRunner(machine, self, noProposals, {
      skip,
      skippedOffline,
      stored,
      journal,
      limits: { ...defaultLimits, streamBytesMax: 0 }, // No stream reads the executed slots.
    });
    return new OfflineState(machine, runner, expected, skippedOffline);
  }

  /** The group's settings after the last executed slot. */
  get settings(): GroupSettings {
    return this.#runner.settings;
  }

  /** Returns who has sent command `i` of the batch. Call it only while that batch executes. */
  callerOf(i: number): Caller {
    return this.#runner.callerOf(i);
  }

  /** The number of executed slots whose outcomes have matched their record. */
  get verifiedSlots(): number {
    return this.#runner.journal.verifiedSlots;
  }

  /**
   * Executes `slot`, which must be `state.executedThrough + 1`. May throw RSL_STATE_MACHINE_FAILED,
   * RSL_INCOMPATIBLE or RSL_REPLAY_MISMATCH. `record` takes the place of the `outcomes` option,
   * and of the slots that the replicas skip.
   */
  execute(slot: Slot, value: Value, record?: SlotRecord): void {
    if (record !== undefined) this.#expected.set(slot, record.outcomes, record.runtime ?? '');
    if (record?.isSkipped === true) {
      this.#runner.skippedSlots.add(slot);
      const position = this.#skippedOffline.indexOf(slot);
      if (position >= 0) this.#skippedOffline.splice(position, 1);
    }
    this.#runner.execute(slot, value, /* isNew */ false); // The slot is being replayed.
  }
}
