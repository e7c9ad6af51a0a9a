/**
 * Applies repairs that the situation does not call for, without any override. Each must be refused
 * or have no effect. The usual checkers detect a replica whose history has changed.
 */
import { InvalidOptionError, isRslError, type RslError, type Slot } from '@rsl/core';
import { openSurvivorLog } from '@rsl/log-file/inspect';
import { replay } from '@rsl/snapshot/offline';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import { hasDataLossFaults } from '../faults/fault-profile.ts';
import { groupName, logDirectory } from '../nodes/data-directory.ts';
import type { SimProcess } from '../nodes/process.ts';
import { SimMachine } from '../sim-machine.ts';
import { runTool } from './offline-tool.ts';
import type { CallOutcome, OperatorContext } from './operator-context.ts';

/** On its own, a log protects only the slots whose outcomes it has recorded, and not lost. */
const isProtected = ({ data, log }: SimProcess, slot: Slot): boolean =>
  log.hasOutcomesOf(slot) && !log.wasDamaged && !data.wasRolledBack;

/** The offline tools pass on the system errors that the disk faults inject. */
function ignoreDiskFault(error: NodeJS.ErrnoException): CallOutcome<never> {
  if (/^E[A-Z]+$/.test(error.code ?? '')) return {};
  throw error;
}

export class NeedlessRepairs {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#random = context.faults.random.fork('needless repairs');
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (!context.faults.shouldInject('needlessRepair', random)) return;
    const process = random.pick(context.processes);
    const slot = process.log.decidedThrough - random.nextInt(random.pick([3, 20]));
    context.faults.recordFault('needlessRepair', process.id);
    if (random.chance(25) && this.#keepsMembers) this.#killAndSkip(process);
    else if (random.chance(50)) this.#skip(random.chance(50) ? [process] : context.processes, slot);
    else if (random.chance(70)) context.spawn(this.#skipOffline(process, slot));
    else context.spawn(this.#renew(process));
  }

  /** Returns true if `error` refuses the skip with which the process was started. */
  handleRefusal({ startedSkip }: SimProcess, error: RslError): boolean {
    if (!(error instanceof InvalidOptionError) || error.option !== 'skip') return false;
    this.#context.count('skipsRefused');
    return startedSkip.length > 0;
  }

  #skip(processes: readonly SimProcess[], slot: Slot): void {
    const { faults } = this.#context;
    for (const process of processes.filter(({ node }) => node !== undefined)) {
      process.nextSkip = () => (faults.isFaultPhase && isProtected(process, slot) ? [slot] : []);
      if (this.#random.chance(50)) void process.close();
      else faults.crash(process, 20 + this.#random.nextInt(500));
    }
  }

  /** False if faults may remove the only member that knows of a slot, or its data. */
  get #keepsMembers(): boolean {
    const { faultProfile } = this.#context.plan;
    const { membershipChange, replicaLoss } = faultProfile;
    return !hasDataLossFaults(faultProfile) && replicaLoss === 0 && membershipChange === 0;
  }

  /** Skips the slot that `process` has just executed, before any replica can have recorded it. */
  #killAndSkip(process: SimProcess): void {
    const { faults, processes } = this.#context;
    const slot = process.replica?.status().executedThrough ?? 0;
    if (slot === 0 || !this.#context.isMember(process)) return;
    // A replica without a group would skip the slot at once, and then diverge.
    if (processes.some(({ replica }) => replica?.status().groupId === undefined)) return;
    for (const other of processes) {
      other.nextSkip = () => (faults.isFaultPhase ? [slot] : []);
      faults.crash(other, 20 + this.#random.nextInt(500));
      this.#context.spawn(this.#withdrawSkip(other));
    }
  }

  /** Restarts the process without the skip, which must still be unconfirmed. */
  async #withdrawSkip(process: SimProcess): Promise<void> {
    const context = this.#context;
    await context.sleep(1_000 + this.#random.nextInt(2_000));
    process.nextSkip = undefined;
    if (process.startedSkip.length === 0 || !process.isUp) return;
    const { alarms = [], skippedSlots = [] } = process.node?.status() ?? {};
    check(skippedSlots.length === 0, () => `node ${process.id} skips an executed slot`);
    if (alarms.some(({ kind }) => kind === 'skip-unconfirmed')) context.count('skipsWithdrawn');
    context.faults.crash(process, 20);
  }

  /** Does the dry run of a recovery. The node keeps running, so its files may become unreadable. */
  async #skipOffline(process: SimProcess, slot: Slot): Promise<void> {
    if (!isProtected(process, slot)) return;
    const context = this.#context;
    const { data, id } = process;
    const { store } = process.log;
    const version = context.checkers.versions.highestSupported;
    const hasStore = context.plan.stateOnDisk;
    let hasSkipped = false;
    const options = { interruptPercent: 0, random: this.#random };
    const { error, value } = await runTool(context, process, options, async () => {
      const machine = new SimMachine({ id, version, hasStore, onDeviation() {} });
      const stateMachine = Object.assign(machine, {
        slotSkipped: () => {
          hasSkipped = true;
        },
      });
      const log = await openSurvivorLog(logDirectory, { group: groupName });
      return replay({ stateMachine, log, snapshots: data.snapshotDirectory, skip: [slot] });
    }).catch(ignoreDiskFault);
    if (!hasSkipped || store !== process.log.store || !isProtected(process, slot)) return;
    check(value === undefined, () => `a recovery from node ${id} left out executed slot ${slot}`);
    if (isRslError(error, 'RSL_REPLAY_MISMATCH')) context.count('offlineSkipsRefused');
  }

  async #renew(process: SimProcess): Promise<void> {
    const context = this.#context;
    // With other faults, the member may come to need the renewal while the call is pending.
    if (!this.#keepsMembers || !context.isMember(process)) return;
    const timeoutMs = 1_000;
    await context.call(this.#random.pick(context.processes), timeoutMs, ({ members }) =>
      members.renew(process.id, { timeoutMs }),
    );
    check(context.isMember(process), () => `a renewal discarded the log of member ${process.id}`);
    context.count('needlessRenewals');
  }
}
