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

/** A replica can protect only the slots whose outcomes its log has recorded, and not lost. */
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
    if (random.chance(50)) this.#skip(random.chance(50) ? [process] : context.processes, slot);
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
      const stateMachine = Object.assign(machine, { slotSkipped: () => void (hasSkipped = true) });
      const log = await openSurvivorLog(logDirectory, { group: groupName });
      return replay({ stateMachine, log, snapshots: data.snapshotDirectory, skip: [slot] });
    }).catch(ignoreDiskFault);
    if (!hasSkipped || store !== process.log.store || !isProtected(process, slot)) return;
    check(value === undefined, () => `a recovery from node ${id} left out executed slot ${slot}`);
    if (isRslError(error, 'RSL_REPLAY_MISMATCH')) context.count('offlineSkipsRefused');
  }

  async #renew(process: SimProcess): Promise<void> {
    const context = this.#context;
    const { faultProfile } = context.plan;
    // With these faults, the member may come to need the renewal while the call is pending.
    if (hasDataLossFaults(faultProfile) || faultProfile.replicaLoss > 0) return;
    if (faultProfile.membershipChange > 0 || !context.isMember(process)) return;
    const timeoutMs = 1_000;
    await context.call(this.#random.pick(context.processes), timeoutMs, ({ members }) =>
      members.renew(process.id, { timeoutMs }),
    );
    check(context.isMember(process), () => `a renewal discarded the log of member ${process.id}`);
    context.count('needlessRenewals');
  }
}
