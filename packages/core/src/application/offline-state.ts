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
 * Executes decided slots against a state machine without a running replica. It tracks sessions,
 * replicated time and ballots as a replica would, but joins no group and returns no results.
 */
export class OfflineState {
  readonly state: ReplicatedState;
  readonly #runner: StateMachineRunner;

  private constructor(machine: StateMachine, runner: StateMachineRunner) {
    this.#runner = runner;
    this.state = new LocalReplicatedState(runner, machine);
  }

  /** Opens the state before slot 1. `skip` must match the `skip` option of the replicas. */
  static async open(
    machine: StateMachine,
    skip: ReadonlySet<Slot> = new Set(),
  ): Promise<OfflineState> {
    const noProposals = new ProposalQueue({ self: 1, runId: 1, limits: defaultLimits });
    const runner = new StateMachineRunner(machine, 1, noProposals, skip);
    runner.begin(0, (await machine.open?.()) ?? 0);
    return new OfflineState(machine, runner);
  }

  /** `slot` must be `state.executedThrough + 1`. Throws RSL_STATE_MACHINE_FAILED. */
  execute(slot: Slot, value: Value): void {
    this.#runner.execute(slot, value, false);
  }
}
