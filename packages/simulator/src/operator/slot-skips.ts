/** The two ways in which an operator asks for a skip: `rsl skip`, and the `skip` option. */
import { InvalidOptionError, type ReplicaId, type Slot } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import type { OperatorContext } from './operator-context.ts';

export interface SkipAttempt {
  readonly slot: Slot;
  readonly without: readonly ReplicaId[];
  /** When the operator abandons the attempt. */
  readonly forMs: number;
  /** The members that the operator does not reach. */
  readonly omitted: readonly SimProcess[];
}

export type SkipResult =
  | { readonly kind: 'agreed' | 'abandoned' | 'unproven' }
  | { readonly kind: 'refused'; readonly reason: string };

const repeatMs = 250;

export class SlotSkips {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  /** The members that have held up the latest attempt. */
  readonly objectors = new Set<ReplicaId>();
  /** Called whenever a member has accepted a request. */
  onRequested: (process: SimProcess) => void = () => {};

  constructor(context: OperatorContext, random: SeededRandom) {
    this.#context = context;
    this.#random = random;
  }

  /** True if a running member reports the skip. */
  isAgreed(slot: Slot): boolean {
    const { runningMembers } = this.#context;
    return runningMembers.some(({ node }) => node?.status().skippedSlots.includes(slot));
  }

  /** Repeats the request to every member, as `rsl skip` does. */
  async runCommand({ forMs, omitted, slot, without }: SkipAttempt): Promise<SkipResult> {
    const context = this.#context;
    const ask = async (process: SimProcess) => {
      await context.sleep(this.#random.nextInt(this.#random.pick([1, 1, 20])) / 10);
      const outcome = await context.call(process, 3_000, ({ replica }) =>
        replica.skipSlot(slot, { without }),
      );
      if (outcome.value?.isAgreed === false) this.onRequested(process);
      return outcome;
    };
    const untilMs = context.faults.world.nowMs + forMs;
    do {
      const members = context.runningMembers.filter((process) => !omitted.includes(process));
      const outcomes = await Promise.all(members.map(ask));
      const refusal = outcomes.find(({ error }) => error instanceof InvalidOptionError)?.error;
      if (refusal !== undefined) return { kind: 'refused', reason: refusal.message };
      if (outcomes.some(({ value }) => value?.isAgreed)) return { kind: 'agreed' };
      const objections = outcomes.flatMap(({ value }) => value?.objections ?? []);
      this.objectors.clear();
      for (const { member } of objections) this.objectors.add(member);
      if (objections.some(({ isFinal }) => isFinal)) return { kind: 'unproven' };
      await context.sleep(repeatMs);
    } while (context.faults.world.nowMs < untilMs);
    return { kind: 'abandoned' };
  }

  /** Restarts the members with the option, and removes it in the end, without another restart. */
  async useOption({ forMs, omitted, slot, without }: SkipAttempt): Promise<SkipResult> {
    const context = this.#context;
    const members = context.runningMembers.filter((process) => !omitted.includes(process));
    for (const process of members) {
      process.skipOptions = { skip: [slot], skipWithout: without };
      this.restart(process);
      if (this.#random.chance(30)) await context.sleep(this.#random.nextInt(500));
    }
    await context.waitFor(() => this.isAgreed(slot), forMs);
    for (const process of members) process.skipOptions = {};
    return { kind: this.isAgreed(slot) ? 'agreed' : 'abandoned' };
  }

  restart(process: SimProcess): void {
    if (process.node !== undefined && this.#random.chance(70)) void process.close();
    else this.#context.faults.crash(process, 20 + this.#random.nextInt(500));
  }
}
