/**
 * Replaces a group with a new one on other hosts, from a backup or from a survivor of a lost
 * majority. Later brings back some nodes of the old group, which must not disturb the new one.
 */
import { basename } from 'node:path';
import { silentLogger } from '@rsl/core';
import { Quorum } from '@rsl/core/internal';
import { votersOf } from '@rsl/core/protocol';
import { restoreBackup } from '@rsl/node';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { InheritedState } from '../checkers/checker-set.ts';
import { dataDir, groupName } from '../nodes/data-directory.ts';
import { openSimulatedHost } from '../nodes/modes.ts';
import type { SimProcess } from '../nodes/process.ts';
import { SimGroup } from '../sim-group.ts';
import type { DiskImage } from '../system/disk.ts';
import { mountPoint } from '../system/disk.ts';
import type { HostProcess } from '../system/host.ts';
import { setIp } from './address-changes.ts';
import { backupDirectory } from './backups.ts';
import { runTool } from './offline-tool.ts';
import { recoverFromSurvivors } from './survivor-recovery.ts';

/** Where the operator puts the backup on each new host. */
const copyDirectory = `${mountPoint}/copy`;
/** The time in which the last packets of the old group arrive. */
const drainMs = 1_000;

/** What a new group starts from. */
interface Source {
  readonly image: DiskImage;
  /** The path to restore, once the image is in `copyDirectory`. */
  readonly backup: string;
  readonly state: InheritedState;
}

export class DisasterRecovery {
  readonly #old: SimGroup;
  readonly #random: SeededRandom;
  /** The survivor whose log was marked as abandoned. */
  #abandoned: SimProcess | undefined;

  constructor(old: SimGroup, random: SeededRandom) {
    this.#old = old;
    this.#random = random;
  }

  /** Waits until there is a backup, if the run may need one. Call while there are no faults. */
  async prepare(): Promise<void> {
    const { backups, context } = this.#old.operator;
    if (context.plan.faultProfile.restore === 0) return;
    await context.timeline.runUntil('a backup', () => {
      if (backups.completed.length === 0 && context.isIdle) backups.start();
      return backups.completed.length > 0;
    });
  }

  /**
   * Stops the old group, and returns a new one that is ready for `create`. Returns undefined and
   * changes nothing if there is neither a backup nor a survivor.
   */
  async replace(): Promise<SimGroup | undefined> {
    const old = this.#old;
    const random = this.#random;
    const { backups, context } = old.operator;
    const { faults, plan, timeline } = context;
    const { majorityLoss, restore } = plan.faultProfile;
    const survivors = majorityLoss > 0 ? this.#pickSurvivors() : [];
    const canRestore = restore > 0 && backups.completed.length > 0;
    if (survivors.length === 0 && !canRestore) return undefined;
    const usesBackup = canRestore && (survivors.length === 0 || random.chance(50));
    faults.recordFault(usesBackup ? 'restore' : 'majorityLoss', 0);
    context.isDecommissioned = true;
    for (const process of old.allProcesses) {
      process.isDisabled = true;
      if (random.chance(50)) process.losePower();
      else process.kill();
    }
    old.abandon();
    await timeline.advance(drainMs);
    await timeline.runUntil("the operator's steps to end", () => context.isIdle);
    const source = usesBackup ? this.#fetchBackup() : await this.#recover(survivors);
    context.count(usesBackup ? 'restores' : 'recoveries');
    return this.#createSuccessor(source);
  }

  /** Returns a minority of the voters, among those whose files no fault has damaged. */
  #pickSurvivors(): SimProcess[] {
    const { context } = this.#old.operator;
    const voters = context.membership === undefined ? [] : votersOf(context.membership);
    const candidates = context.runningMembers.filter(
      ({ data, log }) =>
        log.configuration > 0 &&
        !log.wasDamaged &&
        !data.wasSnapshotDamaged &&
        voters.some(({ store }) => store === log.store),
    );
    while (candidates.length > Math.max(1, Math.floor(voters.length / 2)))
      candidates.splice(this.#random.nextInt(candidates.length), 1);
    return candidates;
  }

  #fetchBackup(): Source {
    const { checkers, operator } = this.#old;
    const { file, process, slot } = this.#random.pick(operator.backups.completed);
    const image = process.host.disk.takeImage(backupDirectory);
    return { image, backup: `${copyDirectory}/${basename(file)}`, state: checkers.stateAt(slot) };
  }

  async #recover(survivors: readonly SimProcess[]): Promise<Source> {
    const { context } = this.#old.operator;
    let source: Source | undefined;
    const procedure = async (): Promise<void> => {
      const recovered = await recoverFromSurvivors(context, survivors, this.#random);
      const { directory, state, survivor } = recovered;
      this.#abandoned = survivor;
      source = { image: survivor.host.disk.takeImage(directory), backup: copyDirectory, state };
    };
    context.spawn(procedure());
    await context.timeline.runUntil('the recovery program', () => source !== undefined);
    return source as Source;
  }

  #createSuccessor(source: Source): SimGroup {
    const old = this.#old;
    const group = new SimGroup(old.environment, this.#random.fork('successor'));
    const takesOverIps = this.#random.chance(60);
    const highestWallMs = Math.max(...old.allProcesses.map((p) => p.hostClock.highestWallMs));
    group.checkers.inherit(source.state, old.checkers.versions.highestSupported);
    group.checkers.watches.inherit(old.checkers.watches);
    group.checkers.effects.inherit(old.checkers.effects);
    for (const [i, process] of group.allProcesses.entries()) {
      const predecessor = old.allProcesses[i] as SimProcess;
      const [oldIp, newIp] = [predecessor.host.ip, process.host.ip];
      if (takesOverIps) setIp(process, oldIp);
      predecessor.host.ip = takesOverIps ? newIp : oldIp;
      predecessor.address = `${predecessor.host.ip}:7000`;
      predecessor.outdatedAddress = undefined;
      process.nextVersion = old.checkers.versions.highestSupported;
      // The old group's clocks have determined the time in the inherited state.
      process.hostClock.highestWallMs = Math.max(highestWallMs, source.state.timeMs);
    }
    group.operator.creation.prepare = (process) => this.#restore(group, process, source);
    return group;
  }

  /** Repeats the restore until it succeeds, and sometimes after that. */
  async #restore({ operator }: SimGroup, process: SimProcess, source: Source): Promise<void> {
    const options = { interruptPercent: 30, random: this.#random };
    const restore = { backup: source.backup, group: groupName };
    const program = (tool: HostProcess): Promise<unknown> =>
      process.options.mode === 'host'
        ? restoreOnHost(tool, process, restore)
        : restoreBackup({ ...restore, dataDir });
    process.host.disk.restoreImage(copyDirectory, source.image, 'copy');
    for (;;) {
      const { error, value } = await runTool(operator.context, process, options, program);
      if (value !== undefined && this.#random.chance(70)) return;
      operator.context.count('restoresRepeated');
      if (error !== undefined) {
        const hasFault = process.expectedErrorCodes.size + process.expectedStartErrorCodes.size > 0;
        check(hasFault, () => `a restore on node ${process.id} failed with ${String(error)}`);
      }
    }
  }

  /**
   * Starts old nodes that form no quorum, and runs `checkHealth` on the new group meanwhile. The
   * guide forbids this, but also promises that the new group rejects such nodes.
   */
  async bringBackOldNodes(successor: SimGroup, checkHealth: () => Promise<void>): Promise<void> {
    const { checkers, clients, operator, processes } = this.#old;
    const { faults, timeline } = successor.operator.context;
    // A node without data joins the first group that contacts it, as the guide warns.
    if (successor.processes.some(({ log }) => log.configuration === 0)) return;
    const allowLosses = faults.lossBudget.forbidLosses();
    const quorums = checkers.decisions.configurations.map((membership) => new Quorum(membership));
    const returning = new Set<SimProcess>();
    for (const process of processes.filter(({ log }) => log.configuration > 0)) {
      const ids = new Set([...returning, process].map(({ id }) => id));
      if (quorums.some((quorum) => quorum.isMetBy(ids)) || this.#random.chance(20)) continue;
      returning.add(process);
      operator.context.count('oldNodesReturned');
    }
    const abandoned = this.#abandoned;
    abandoned?.expectedStartErrorCodes.add('RSL_WRONG_STORE');
    checkers.outcomes.isSuperseded = true;
    clients.isPaused = false;
    for (const process of returning) {
      if (this.#random.chance(50))
        process.peers = successor.operator.context.currentPeersOf(process);
      // The node's new address may be one that it lists for a peer, which `startNode` would refuse.
      const peers = Object.entries(process.peers);
      process.peers = Object.fromEntries(peers.filter(([, at]) => at !== process.address));
      process.isDisabled = false;
      process.start();
    }
    await timeline.advance(2_000);
    check(abandoned?.node === undefined, () => `node ${abandoned?.id} started on abandoned data`);
    await checkHealth();
    clients.isPaused = true;
    for (const process of returning) await operator.context.stop(process, { isGraceful: false });
    allowLosses();
  }
}

/** A host refuses to repeat a restore, so this first checks whether the host has the group. */
async function restoreOnHost(
  tool: HostProcess,
  { address, id }: SimProcess,
  restore: { readonly backup: string; readonly group: string },
): Promise<true> {
  const options = { id, members: { [id]: address }, logger: silentLogger };
  const host = await openSimulatedHost(tool, { ...options, log: { segmentBytes: 64 * 1024 } });
  try {
    if (!host.listGroups().includes(restore.group)) await host.restoreBackup(restore);
  } finally {
    await host.close();
  }
  return true;
}
