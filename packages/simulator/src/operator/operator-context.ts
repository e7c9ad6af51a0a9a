/** The state and the basic actions that all of the operator's procedures share. */
import { type Membership, type ReplicaId, RslError, type StateMachine } from '@rsl/core';
import { memberOf, peerIdsOf } from '@rsl/core/protocol';
import type { MemberAddresses, RslNode } from '@rsl/node';
import type { CheckerSet } from '../checkers/checker-set.ts';
import { callDeadlineMs } from '../client-turn.ts';
import type { FaultContext } from '../faults/fault-context.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { SimulationPlan } from '../simulation-plan.ts';
import type { OperatorStep } from '../simulation-report.ts';
import type { Timeline } from '../timeline.ts';

export interface OperatorOptions {
  readonly faults: FaultContext;
  readonly plan: SimulationPlan;
  readonly timeline: Timeline;
  readonly checkers: CheckerSet;
  /** The processes that are not spares, retired or destroyed. The operator modifies the array. */
  readonly processes: SimProcess[];
}

/** How a call ended. Both fields are undefined if the node was down, or exited during the call. */
export interface CallOutcome<T> {
  readonly value?: T;
  readonly error?: RslError;
}

const pollMs = 50;
/** How long a node gets to close before it is killed, as by a service manager. */
const stopTimeoutMs = 2_000;

export class OperatorContext {
  readonly faults: FaultContext;
  readonly plan: SimulationPlan;
  readonly timeline: Timeline;
  readonly checkers: CheckerSet;
  readonly processes: SimProcess[];
  readonly counts: Partial<Record<OperatorStep, number>> = {};
  #procedureCount = 0;
  /** True once the operator has given up on this group. It then starts no more nodes. */
  isDecommissioned = false;

  constructor(options: OperatorOptions) {
    this.faults = options.faults;
    this.plan = options.plan;
    this.timeline = options.timeline;
    this.checkers = options.checkers;
    this.processes = options.processes;
  }

  /** The latest configuration that any replica has stored. */
  get membership(): Membership | undefined {
    return this.checkers.decisions.configurations.at(-1);
  }

  /** The active processes whose ID is in the latest configuration, with whatever data. */
  get runningMembers(): SimProcess[] {
    const { members = [] } = this.membership ?? {};
    return this.processes.filter(({ id }) => members.some((member) => member.id === id));
  }

  /** True if the latest configuration lists the process with the data that it has now. */
  isMember({ id, log }: SimProcess): boolean {
    const { membership } = this;
    return membership !== undefined && memberOf(membership, id, log.store ?? '') !== undefined;
  }

  addressesOf(ids: readonly ReplicaId[]): MemberAddresses {
    const listed = this.faults.allProcesses.filter(({ id }) => ids.includes(id));
    return Object.fromEntries(listed.map(({ address, id }) => [id, address]));
  }

  /** The other entries of an up-to-date `members` option. */
  currentPeersOf({ id: self }: SimProcess): MemberAddresses {
    const { members = [], previous = [] } = this.membership ?? {};
    return this.addressesOf(peerIdsOf([...members, ...previous], self));
  }

  count(step: OperatorStep): void {
    this.counts[step] = (this.counts[step] ?? 0) + 1;
  }

  /** True if no procedure is running in the background. */
  get isIdle(): boolean {
    return this.#procedureCount === 0;
  }

  /** Lets a procedure continue in the background. If it throws, the simulation fails. */
  spawn(procedure: Promise<unknown>): void {
    this.#procedureCount += 1;
    procedure.then(() => (this.#procedureCount -= 1), this.timeline.fail);
  }

  sleep(forMs: number): Promise<void> {
    return new Promise((resolve) => this.faults.world.schedule(forMs, resolve));
  }

  async waitFor(isDone: () => boolean, timeoutMs: number): Promise<void> {
    for (let waitedMs = 0; waitedMs < timeoutMs && !isDone(); waitedMs += pollMs)
      await this.sleep(pollMs);
  }

  /** Calls a node, and lets the checkers detect a hang. Rejects if the error is no RslError. */
  async call<T>(
    process: SimProcess,
    timeoutMs: number,
    run: (node: RslNode<StateMachine>) => Promise<T>,
  ): Promise<CallOutcome<T>> {
    if (process.node === undefined) return {};
    const { calls } = this.checkers;
    const deadlineMs = this.faults.world.nowMs + callDeadlineMs(timeoutMs);
    const call = calls.begin({ description: `the operator's call of ${process.id}`, deadlineMs });
    let onExit = (): void => {};
    try {
      return await new Promise<CallOutcome<T>>((resolve, reject) => {
        onExit = () => resolve({});
        process.exitListeners.add(onExit);
        process.call(run).then((value) => resolve({ value }), reject);
      });
    } catch (error) {
      if (error instanceof RslError && error.code !== 'RSL_INTERNAL') return { error };
      throw error;
    } finally {
      calls.end(call);
      process.exitListeners.delete(onExit);
    }
  }

  /** Stops a node, and keeps it from being restarted until `start`. */
  async stop(process: SimProcess, { isGraceful = true } = {}): Promise<void> {
    process.isDisabled = true;
    if (isGraceful && process.node !== undefined) {
      void process.close({ transfer: true });
      await this.waitFor(() => !process.isUp, stopTimeoutMs);
    }
    process.kill();
  }

  start(process: SimProcess): void {
    if (this.isDecommissioned) return;
    process.isDisabled = false;
    if (!process.isUp && this.processes.includes(process)) process.start();
  }
}
