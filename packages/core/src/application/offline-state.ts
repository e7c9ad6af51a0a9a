/** Replays decided slots outside a replica, for offline tools. */
import { defaultLimits } from '../limits.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { ReplicatedState } from '../ports/layer.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import { StateMachineRunner } from './state-machine-runner.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';
import { LocalReplicatedState } from './replicated-state.ts';

/**
 * Executes decided slots against a state machine without a running replica. It updates the rest of
 * the replicated state, such as client sessions, as a replica would. Results are discarded.
 */
export class OfflineState {
  readonly state: ReplicatedState;
  readonly #runner: StateMachineRunner;

  private constructor(machine: StateMachine, runner: StateMachineRunner) {
    this.#runner = runner;
    this.state = new LocalReplicatedState(runner, machine);
  }

  /** Creates a state with no slots executed. `skip` must match the replicas' `skip` option. */
  static async open(
    machine: StateMachine,
    skip: ReadonlySet<Slot> = new Set(),
  ): Promise<OfflineState> {
    const self = 1; // Any ID will do, because nothing is proposed.
    const noProposals = new ProposalQueue({ self, runId: 1, limits: defaultLimits });
    const runner = new StateMachineRunner(machine, self, noProposals, skip);
    const appliedThrough = (await machine.open?.()) ?? 0;
    runner.begin(/* executedThrough */ 0, appliedThrough);
    return new OfflineState(machine, runner);
  }

  /**
   * Executes `slot`, which must be `state.executedThrough + 1`. May throw RSL_STATE_MACHINE_FAILED.
   */
  execute(slot: Slot, value: Value): void {
    this.#runner.execute(slot, value, /* isNew */ false); // The slot is being replayed.
  }
}
