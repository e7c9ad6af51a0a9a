/** Backs up a running node to a directory on its host. */
import type { Slot } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { SimProcess } from '../nodes/process.ts';
import { mountPoint } from '../system/disk.ts';
import type { OperatorContext } from './operator-context.ts';

export const backupDirectory = `${mountPoint}/backups`;
const timeoutMs = 5_000;

/** A backup that `RslNode.backup` has confirmed. */
export interface Backup {
  /** The node on whose host the backup is. */
  readonly process: SimProcess;
  readonly slot: Slot;
  readonly file: string;
}

export class Backups {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  readonly completed: Backup[] = [];

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#random = context.faults.random.fork('backups');
  }

  tick(): void {
    if (this.#context.faults.shouldInject('backup', this.#random)) this.start();
  }

  /** Starts a backup of a random member. Another backup to the same directory may be running. */
  start(): void {
    const { runningMembers } = this.#context;
    if (runningMembers.length > 0)
      this.#context.spawn(this.#backUp(this.#random.pick(runningMembers)));
  }

  async #backUp(process: SimProcess): Promise<void> {
    const context = this.#context;
    const { checkers, faults } = context;
    const { highestAcknowledgedSlot } = checkers.reads;
    if (process.node === undefined || highestAcknowledgedSlot === 0) return;
    faults.recordFault('backup', process.id);
    if (faults.isFaultPhase && this.#random.chance(15)) {
      const crash = (): unknown => faults.isFaultPhase && faults.crash(process, 100);
      faults.world.schedule(this.#random.nextInt(30), crash);
    }
    const { value } = await context.call(process, timeoutMs, (node) =>
      node.backup(backupDirectory, { timeoutMs }),
    );
    if (value === undefined) return;
    check(value.slot >= highestAcknowledgedSlot, () => {
      return `a backup ends at slot ${value.slot}, but ${highestAcknowledgedSlot} was acknowledged`;
    });
    context.count('backups');
    this.completed.push({ process, slot: value.slot, file: value.location });
  }
}
