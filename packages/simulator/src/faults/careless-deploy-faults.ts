/**
 * Restarts one member or all with *edited* code, which gives other outcomes for slots that have
 * executed before. A member that replays such a slot must stop there with RSL_REPLAY_MISMATCH, so
 * that nobody sees the changed result. The member then goes back to the previous code.
 *
 * A crash can leave the last slots without a record of their outcomes, and no replica could detect
 * an edit there. The edit therefore affects only slots for which the member's log has a record.
 */
import type { ReplayMismatchError, Slot } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import { eraseStore } from '../application/store-file.ts';
import { check } from '../checkers/check.ts';
import type { SimProcess } from '../nodes/process.ts';
import { editedSlotOf } from '../sim-machine.ts';
import type { FaultContext } from './fault-context.ts';

/** The chance that a supervisor starts the edited code again after it was refused. */
const retryPercent = 30;

export class CarelessDeployFaults {
  readonly #context: FaultContext;
  readonly #random: SeededRandom;
  /** The processes whose next start uses edited code, and the first slot that the edit affects. */
  readonly #edits = new Map<SimProcess, Slot>();
  /** How often a process stopped with RSL_REPLAY_MISMATCH. */
  refusedCount = 0;

  constructor(context: FaultContext) {
    this.#context = context;
    this.#random = context.random.fork('careless deploys');
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (!context.shouldInject('carelessDeploy', random)) return;
    const victims = random.chance(70) ? [context.pickVictim()] : context.processes;
    const recentSlots = random.pick([3, 20, Infinity]);
    for (const victim of victims) {
      context.recordFault('carelessDeploy', victim.id);
      this.#edits.set(victim, victim.log.decidedThrough - recentSlots);
      if (victim.node !== undefined && random.chance(50)) void victim.close();
      else context.crash(victim, 20 + random.nextInt(500));
    }
  }

  heal(): void {
    this.#edits.clear();
  }

  /** Called when a process starts. Returns whether its code changes the outcomes of a slot. */
  takeEdit(process: SimProcess): (slot: Slot) => boolean {
    const first = this.#edits.get(process) ?? Infinity;
    if (first < Infinity && !this.#random.chance(retryPercent)) this.#edits.delete(process);
    // A state on disk replays only the slots that it has lost.
    if (first < Infinity && process.host.random.chance(50)) eraseStore(process.host.disk);
    return (slot) => slot >= first && process.log.hasOutcomesOf(slot);
  }

  /** Checks that a process that is about to do `action` has not replayed a slot differently. */
  checkIsUnchanged({ id, stateMachine }: SimProcess, action: string): void {
    const slot = editedSlotOf(stateMachine);
    check(slot === undefined, () => {
      return `replica ${id} changed the outcomes of slot ${slot}, and went on to ${action}`;
    });
  }

  /** Returns false if the process had no reason to stop. A false mismatch disables a node. */
  handleMismatch({ stateMachine }: SimProcess, { slot }: ReplayMismatchError): boolean {
    if (slot !== editedSlotOf(stateMachine)) return false;
    this.refusedCount += 1;
    return true;
  }
}
