/**
 * Changes the membership at random, and destroys replicas permanently. A removed replica *retires*
 * (stops with a `RetiredError`) once no member needs its log. Wiping a replica's disks gives it a
 * new *store ID*, so the group no longer recognizes it as the same member.
 */
import type { Alarm, Member, Membership, ReplicaId, RetiredError, Slot } from '@rsl/core';
import { memberOf, peerIdsOf, votersOf } from '@rsl/core/protocol';
import type { SeededRandom } from '@rsl/testing';
import type { MemberAddresses } from '@rsl/node';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';

export interface MembershipFaultsOptions {
  readonly faultContext: FaultContext;
  /** The processes that are not spares, retired or destroyed. This class modifies the array. */
  readonly activeProcesses: SimProcess[];
  readonly allProcesses: readonly SimProcess[];
  /** Every configuration so far, oldest first. */
  readonly configurations: () => readonly Membership[];
}

interface MembershipEdit {
  readonly add?: readonly ReplicaId[];
  /** The role of the added members. */
  readonly role?: 'voter' | 'observer';
  readonly remove?: readonly ReplicaId[];
  readonly promote?: readonly ReplicaId[];
  readonly demote?: readonly ReplicaId[];
  readonly renew?: readonly ReplicaId[];
}

/** The gap between changes is 0, 1 or 5 times this value. A zero gap makes changes overlap. */
const changeGapMs = 400;
/** How long after its timeout a change may still take effect. */
const graceMs = 2_500;
/** The chance that `onNewConfiguration` destroys a replica, per level of `replicaLoss` (0 to 3). */
const lossPercentPerLevel = 20;
/** How long `onNewConfiguration` lets a replica announce the configuration before destroying it. */
const announceMs = 0.15;

export class MembershipFaults {
  readonly #options: MembershipFaultsOptions;
  readonly #random: SeededRandom;
  readonly #lossRandom: SeededRandom;
  #nextChangeMs = 0;
  /** Until this time, a requested change may still take effect. */
  #pendingUntilMs = 0;
  readonly #retired = new Set<SimProcess>();
  completedChanges = 0;

  constructor(options: MembershipFaultsOptions) {
    this.#options = options;
    this.#random = options.faultContext.random.fork('members');
    this.#lossRandom = options.faultContext.random.fork('first to know');
  }

  tick(): void {
    const { faultContext, activeProcesses, allProcesses } = this.#options;
    const hasSpares = activeProcesses.length !== allProcesses.length;
    if (!hasSpares && faultContext.faultProfile.membershipChange === 0) return;
    const { nowMs } = faultContext.world;
    this.reactivateMembers();
    if (faultContext.shouldInject('replicaLoss', this.#random))
      this.#destroyReplica(this.#random.pick(activeProcesses));
    if (nowMs < this.#nextChangeMs || !faultContext.shouldInject('membershipChange', this.#random))
      return;
    this.#nextChangeMs = nowMs + this.#random.pick([0, changeGapMs, 5 * changeGapMs]);
    const candidates = activeProcesses.filter(({ node }) => node !== undefined);
    const membership = this.#options.configurations().at(-1);
    if (candidates.length === 0 || membership === undefined) return;
    const timeoutMs = this.#random.pick([1_000, 5_000, 15_000]);
    if (!faultContext.lossBudget.tryBeginChange(timeoutMs)) return;
    const edit = this.#randomEdit(membership);
    const [retainedVoters, newVoterIds] = votersAfter(membership, edit);
    if (!faultContext.lossBudget.allowsNextVoters(retainedVoters, newVoterIds)) return;
    const caller = this.#random.pick(candidates);
    faultContext.recordFault('membershipChange', caller.id);
    this.#requestChange(caller, edit, timeoutMs);
  }

  /**
   * Sometimes destroys the first replica that persists a configuration, right after it announces
   * that configuration. The decision then survives only in the votes of the other replicas.
   */
  onNewConfiguration(process: SimProcess): void {
    const { faultContext, activeProcesses } = this.#options;
    const percent = faultContext.faultProfile.replicaLoss * lossPercentPerLevel;
    if (!faultContext.isFaultPhase || !this.#lossRandom.chance(percent)) return;
    faultContext.world.schedule(announceMs, () => {
      if (faultContext.isFaultPhase && activeProcesses.includes(process))
        this.#destroyReplica(process);
    });
  }

  /**
   * Deactivates a replica that has retired. If it has since been added again, it stays active and
   * is restarted. Returns false if the retirement is a bug: `configuration` did not remove the
   * replica.
   */
  handleRetirement(process: SimProcess, { configuration }: RetiredError): boolean {
    const { id, log } = process;
    const isMemberOf = (m: Membership): boolean => memberOf(m, id, log.store ?? '') !== undefined;
    const configurations = this.#options.configurations();
    const removingConfiguration = configurations.find(({ number }) => number === configuration);
    if (removingConfiguration === undefined || isMemberOf(removingConfiguration)) return false;
    if (this.isMember(process)) {
      // The replica is a member now. Its retirement is valid only if it was a member, was removed
      // by `configuration`, and was then added again.
      return configurations.some((m) => m.number < configuration && isMemberOf(m));
    }
    this.#retire(process);
    return true;
  }

  #retire(process: SimProcess): void {
    this.#deactivate(process);
    this.#retired.add(process);
  }

  /**
   * Returns true if every active process whose ID is in the latest configuration has executed
   * `slot`. In that case, also kills any non-members that are still behind, as an operator would.
   * They cannot catch up, because the group does not serve them.
   */
  tryFinishCatchUp(slot: Slot): boolean {
    const { activeProcesses, configurations } = this.#options;
    const { members = [] } = configurations().at(-1) ?? {};
    const behind = activeProcesses.filter(({ recorder }) => (recorder?.slot ?? 0) < slot);
    if (behind.some(({ id }) => members.some((member) => member.id === id))) return false;
    for (const process of behind) {
      if (process.isUp) process.kill();
      this.#retire(process);
    }
    return true;
  }

  /**
   * On an `unknown-members` alarm, restarts the replica with the current members as its `peers`.
   */
  handleAlarms(process: SimProcess, alarms: readonly Alarm[]): void {
    if (!alarms.some(({ kind }) => kind === 'unknown-members')) return;
    const peers = this.#currentPeersOf(process);
    if (Object.keys(peers).every((id) => id in process.peers)) return;
    process.peers = peers;
    void process.close();
  }

  /** Brings back any retired replica that has been added again. */
  reactivateMembers(): void {
    for (const process of this.#retired) if (this.isMember(process)) this.#activate(process.id);
  }

  #currentPeersOf({ id: self }: SimProcess): MemberAddresses {
    const { members = [], previous = [] } = this.#options.configurations().at(-1) ?? {};
    return this.#addressesOf(peerIdsOf([...members, ...previous], self));
  }

  #addressesOf(ids: readonly ReplicaId[]): MemberAddresses {
    const listed = this.#options.allProcesses.filter(({ id }) => ids.includes(id));
    return Object.fromEntries(listed.map(({ address, id }) => [id, address]));
  }

  isMember({ id, log }: SimProcess): boolean {
    const membership = this.#options.configurations().at(-1);
    return membership !== undefined && memberOf(membership, id, log.store ?? '') !== undefined;
  }

  #requestChange(caller: SimProcess, edit: MembershipEdit, timeoutMs: number): void {
    const { lossBudget, world } = this.#options.faultContext;
    this.#pendingUntilMs = Math.max(this.#pendingUntilMs, world.nowMs + timeoutMs + graceMs);
    const { add = [], role = 'voter', ...rest } = edit;
    const change = { ...rest, add: this.#addressesOf(add) };
    caller
      .call(({ members }) => members.change(change, { role, timeoutMs }))
      .then(
        ({ waitingFor, configuration }) => {
          this.completedChanges += 1;
          if (waitingFor.length === 0) lossBudget.markConfigurationCaughtUp(configuration);
        },
        // Rejected changes are expected.
        () => undefined,
      );
  }

  #randomEdit(membership: Membership): MembershipEdit {
    const random = this.#random;
    const { allProcesses, activeProcesses } = this.#options;
    const members = membership.members.map(({ id }) => id);
    const destroyed = members.filter((id) => !activeProcesses.some((process) => process.id === id));
    const spares = allProcesses.map(({ id }) => id).filter((id) => !members.includes(id));
    const voters = votersOf(membership).map(({ id }) => id);
    // Restart some destroyed members with empty disks, and `renew` them with their new store IDs.
    const restarted = destroyed.filter(() => random.chance(30));
    for (const id of restarted) this.#activate(id);
    if (restarted.length > 0) return { renew: restarted };
    const roll = random.nextInt(10);
    if (roll === 0) return { ...this.#addEdit(spares), remove: members };
    if (roll === 1) return { demote: [random.pick(voters)] };
    if (roll === 2) return { promote: [random.pick(members)] };
    if (roll < 5) return this.#addEdit(spares.slice(0, 1 + random.nextInt(2)));
    const removed = destroyed.length > 0 ? destroyed : [random.pick(members)];
    if (roll < 7) return { remove: removed };
    return { ...this.#addEdit(spares.slice(0, removed.length)), remove: removed };
  }

  #addEdit(ids: readonly ReplicaId[]): MembershipEdit {
    for (const id of ids) this.#activate(id);
    const role = this.#random.chance(80) ? 'voter' : 'observer';
    return { add: ids, role };
  }

  #activate(id: ReplicaId): void {
    const { allProcesses, activeProcesses } = this.#options;
    const process = allProcesses.find((p) => p.id === id);
    if (process === undefined || activeProcesses.includes(process)) return;
    // Wipe the disks only if the replica is not a member, and no pending change could add it.
    const canWipe =
      !this.isMember(process) && this.#options.faultContext.world.nowMs > this.#pendingUntilMs;
    if (this.#retired.delete(process) && canWipe && this.#random.chance(70)) process.data.wipe();
    activeProcesses.push(process);
    process.peers = this.#currentPeersOf(process);
    if (!process.isUp) process.start();
  }

  #destroyReplica(victim: SimProcess): void {
    const { faultContext } = this.#options;
    const { lossBudget } = faultContext;
    if (this.#options.activeProcesses.length < 2 || !lossBudget.mayLoseData(victim.id)) return;
    lossBudget.recordLoss(victim.id);
    faultContext.recordFault('replicaLoss', victim.id);
    victim.losePower();
    this.#deactivate(victim);
    victim.data.wipe();
  }

  #deactivate(process: SimProcess): void {
    const { activeProcesses } = this.#options;
    const index = activeProcesses.indexOf(process);
    if (index >= 0) activeProcesses.splice(index, 1);
  }
}

/**
 * Returns the voters after `edit` in two lists: the members that keep their store, and the IDs of
 * the voters that are added or get a new store.
 */
function votersAfter(membership: Membership, edit: MembershipEdit): [Member[], ReplicaId[]] {
  const { add = [], demote = [], promote = [], remove = [], renew = [] } = edit;
  const voters = votersOf(membership);
  const withNewStore = voters.map(({ id }) => id).filter((id) => renew.includes(id));
  const promoted = membership.members.filter(({ id }) => promote.includes(id));
  const removed = new Set([...remove, ...demote, ...withNewStore]);
  const retained = new Set([...voters.filter(({ id }) => !removed.has(id)), ...promoted]);
  const added = edit.role === 'observer' ? [] : add;
  return [[...retained], [...added, ...withNewStore]];
}
