/**
 * Changes the membership at random, and destroys replicas permanently. A removed replica *retires*
 * (stops with a `RetiredError`) once no member needs its log. Wiping a replica's disks gives it a
 * new *store ID*, so the group no longer recognizes it as the same member.
 */
import type { Member, Membership, ReplicaId, ReplicaStatus, RetiredError, Slot } from '@rsl/core';
import { IllegalChangeError } from '@rsl/core';
import { memberOf, votersOf } from '@rsl/core/protocol';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { OperatorContext } from './operator-context.ts';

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
/** The chance that a new configuration costs a replica, per level of `replicaLoss` (0 to 3). */
const lossPercentPerLevel = 20;
/** How long that replica may announce the configuration before it is destroyed. */
const announceMs = 0.15;

export class MembershipChanges {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  readonly #lossRandom: SeededRandom;
  #nextChangeMs = 0;
  /** Until this time, a requested change may still take effect. */
  #pendingUntilMs = 0;
  readonly #retired = new Set<SimProcess>();
  #lastEdit: MembershipEdit | undefined;
  completedChanges = 0;

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#random = context.faults.random.fork('members');
    this.#lossRandom = context.faults.random.fork('first to know');
    context.checkers.onNewConfiguration = (process) => this.#onNewConfiguration(process);
  }

  tick(): void {
    const { faults, processes } = this.#context;
    const random = this.#random;
    const { nowMs } = faults.world;
    this.reactivateMembers();
    if (this.#hasSpares && faults.shouldInject('replicaLoss', random))
      this.#destroyReplica(random.pick(processes));
    if (nowMs < this.#nextChangeMs || !faults.shouldInject('membershipChange', random)) return;
    this.#nextChangeMs = nowMs + random.pick([0, changeGapMs, 5 * changeGapMs]);
    this.requestRandomChange();
  }

  /** Does nothing if the group might not survive the change. */
  requestRandomChange(): void {
    const { faults, membership, processes } = this.#context;
    const random = this.#random;
    const candidates = processes.filter(({ node }) => node !== undefined);
    if (candidates.length === 0 || membership === undefined) return;
    const timeoutMs = random.pick([10, 1_000, 1_000, 5_000, 15_000]);
    if (!faults.lossBudget.tryBeginChange(timeoutMs)) return;
    // An impatient operator repeats the last request, whether or not it has succeeded.
    const repeated = random.chance(15) ? this.#lastEdit : undefined;
    const edit = (this.#lastEdit = repeated ?? this.#randomEdit(membership));
    if (!faults.lossBudget.allowsNextVoters(...votersAfter(membership, edit))) return;
    const calls = random.pick([1, 1, 2]);
    if (repeated !== undefined || calls > 1) this.#context.count('changesRepeated');
    for (let call = 0; call < calls; call += 1) {
      const caller = random.pick(candidates);
      faults.recordFault('membershipChange', caller.id);
      this.#request(caller, edit, timeoutMs).catch(this.#context.timeline.fail);
    }
    // The operator scales down by stopping a member and removing it, and keeps its data.
    const stopped = candidates.find(({ id }) => edit.remove?.includes(id));
    if (stopped !== undefined && random.chance(50))
      this.#context.spawn(this.#stopUntilRemoved(stopped, timeoutMs));
  }

  async #stopUntilRemoved(process: SimProcess, timeoutMs: number): Promise<void> {
    const context = this.#context;
    await context.stop(process, { isGraceful: false });
    const isRemoved = (): boolean => !context.runningMembers.includes(process);
    await context.waitFor(() => isRemoved() || !context.faults.isFaultPhase, timeoutMs);
    if (isRemoved()) context.count('removalsWhileDown');
    context.start(process);
  }

  /** True if some configuration lists the replica with the data that it has now. */
  #wasMember(id: ReplicaId, before = Infinity): boolean {
    const { checkers, faults } = this.#context;
    const store = faults.allProcesses.find((process) => process.id === id)?.log.store ?? '';
    return checkers.decisions.configurations.some(
      (membership) => membership.number < before && memberOf(membership, id, store) !== undefined,
    );
  }

  get #hasSpares(): boolean {
    return this.#context.plan.options.spares !== 0;
  }

  /** Adds nodes to a new group. The earlier members keep their outdated `members` option. */
  async grow(latecomers: readonly SimProcess[]): Promise<void> {
    const context = this.#context;
    const { faults, processes } = context;
    if (latecomers.length === 0) return;
    const allowLosses = faults.lossBudget.forbidLosses();
    const batches = this.#random.chance(50) ? [latecomers] : latecomers.map((process) => [process]);
    for (const batch of batches) {
      const add = batch.map(({ id }) => id);
      for (const id of add) this.#activate(id);
      for (const id of add) faults.recordFault('groupGrowth', id);
      const earlier = processes.filter((process) => !batch.includes(process));
      while (!(await this.#request(this.#random.pick(earlier), { add }, 3_000)))
        await context.sleep(100);
    }
    allowLosses();
    context.count('growths');
  }

  /** Waits until each member that lost its data is renewed, and asks for that if necessary. */
  async recover(): Promise<void> {
    const context = this.#context;
    await context.timeline.runUntil('members that lost their data to be renewed', () => {
      const members = context.runningMembers;
      const renew = members.filter((process) => !context.isMember(process)).map(({ id }) => id);
      if (renew.length > 0 && !context.plan.renewsLostStores && context.isIdle)
        context.spawn(this.#request(this.#random.pick(members), { renew }, 3_000));
      return renew.length === 0;
    });
  }

  /**
   * A node whose list shares no address with its group stores its own only when every member has
   * arrived or been removed. A destroyed member never arrives, so the operator removes it.
   */
  removeLostMembersAwaitedBy(process: SimProcess): void {
    const context = this.#context;
    if (!context.isIdle) return;
    const remove = (process.node?.status().members ?? [])
      .filter((one) => one.avoidedAddresses !== undefined && !one.connected && !one.needsRenewal)
      .map(({ id }) => id)
      .filter((id) => context.processes.every((one) => one.id !== id));
    if (remove.length > 0) context.spawn(this.#request(process, { remove }, 3_000));
  }

  /**
   * Sometimes destroys the first replica that persists a configuration, right after it announces
   * that configuration. The decision then survives only in the votes of the other replicas.
   */
  #onNewConfiguration(process: SimProcess): void {
    const { faults, processes } = this.#context;
    const percent = faults.faultProfile.replicaLoss * lossPercentPerLevel;
    if (!faults.isFaultPhase || !this.#lossRandom.chance(percent)) return;
    faults.world.schedule(announceMs, () => {
      if (faults.isFaultPhase && processes.includes(process)) this.#destroyReplica(process);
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
    const { configurations } = this.#context.checkers.decisions;
    const removingConfiguration = configurations.find(({ number }) => number === configuration);
    if (removingConfiguration === undefined || isMemberOf(removingConfiguration)) return false;
    if (this.#context.isMember(process)) {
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
    const { membership, processes } = this.#context;
    const { members = [] } = membership ?? {};
    const behind = processes.filter(({ recorder }) => (recorder?.slot ?? 0) < slot);
    if (behind.some(({ id }) => members.some((member) => member.id === id))) return false;
    for (const process of behind) {
      if (process.isUp) process.kill();
      this.#retire(process);
    }
    return true;
  }

  /** Reacts to a node's status, as the guides advise. */
  onStatus(process: SimProcess, { alarms, configuration }: ReplicaStatus): void {
    const context = this.#context;
    const group = process.node?.members.configChange.group;
    if (process.isLeader && group?.number === configuration && group.waitingFor.length === 0)
      context.faults.lossBudget.markConfigurationCaughtUp(configuration);
    if (!alarms.some(({ kind }) => kind === 'unknown-members')) return;
    const peers = context.currentPeersOf(process);
    if (Object.keys(peers).every((id) => id in process.startedPeers)) return;
    context.count('listsCorrected');
    process.peers = peers;
    void process.close();
  }

  /** Brings back any retired replica that has been added again. */
  reactivateMembers(): void {
    for (const process of this.#retired)
      if (this.#context.isMember(process)) this.#activate(process.id);
  }

  /** Returns true if the change is known to have taken effect. */
  async #request(caller: SimProcess, edit: MembershipEdit, timeoutMs: number): Promise<boolean> {
    const context = this.#context;
    const { lossBudget, world } = context.faults;
    this.#pendingUntilMs = Math.max(this.#pendingUntilMs, world.nowMs + timeoutMs + graceMs);
    const { add = [], role = 'voter', ...rest } = edit;
    const change = { ...rest, add: context.addressesOf(add) };
    const { members: before = [], number = 0 } = context.membership ?? {};
    const returning = add.filter((id) => this.#wasMember(id) && !before.some((m) => m.id === id));
    const isUpToDate = caller.node?.status().configuration === number;
    const { error, value } = await context.call(caller, timeoutMs, ({ members }) =>
      members.change(change, { role, timeoutMs }),
    );
    // A call that loses a race with the same change may have no time left to look again.
    const hasRaced = !isUpToDate || context.membership?.number !== number;
    check(hasRaced || !(error instanceof IllegalChangeError && error.rule === 'is-change'), () => {
      return `node ${caller.id} refused ${JSON.stringify(edit)}, because it is already in effect`;
    });
    if (value === undefined) return false;
    if (value.configuration <= number) context.count('changesConfirmed');
    else this.completedChanges += 1;
    if (returning.some((id) => this.#wasMember(id, number))) context.count('returnsWithOldData');
    if (edit.renew !== undefined) context.count('renewals');
    if (value.waitingFor.length === 0) lossBudget.markConfigurationCaughtUp(value.configuration);
    return true;
  }

  #randomEdit(membership: Membership): MembershipEdit {
    const random = this.#random;
    const { faults, processes } = this.#context;
    const members = membership.members.map(({ id }) => id);
    const destroyed = members.filter((id) => !processes.some((process) => process.id === id));
    const spares = faults.allProcesses.map(({ id }) => id).filter((id) => !members.includes(id));
    const voters = votersOf(membership).map(({ id }) => id);
    // Restart some destroyed members with empty disks, and `renew` them with their new store IDs.
    const restarted = destroyed.filter(() => random.chance(30));
    for (const id of restarted) this.#activate(id);
    const wiped = this.#context.runningMembers.filter((p) => !this.#context.isMember(p));
    const renew = restarted.length > 0 || random.chance(50) ? restarted : wiped.map(({ id }) => id);
    if (renew.length > 0) return { renew };
    const former = spares.filter((id) => this.#wasMember(id));
    if (former.length > 0 && random.chance(40)) return this.#addEdit([random.pick(former)]);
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
    const { faults, processes } = this.#context;
    const process = faults.allProcesses.find((p) => p.id === id);
    if (process === undefined || processes.includes(process)) return;
    // Wipe the disks only if the replica is not a member, and no pending change could add it.
    const canWipe =
      !faults.lossBudget.areLossesForbidden &&
      !this.#context.isMember(process) &&
      faults.world.nowMs > this.#pendingUntilMs;
    if (this.#retired.delete(process) && canWipe && this.#random.chance(50)) process.data.wipe();
    processes.push(process);
    process.peers = this.#context.currentPeersOf(process);
    if (!process.isUp) process.start();
  }

  #destroyReplica(victim: SimProcess): void {
    const { faults, processes } = this.#context;
    const { lossBudget } = faults;
    if (processes.length < 2 || !lossBudget.mayLoseData(victim.id)) return;
    lossBudget.recordLoss(victim.id);
    faults.recordFault('replicaLoss', victim.id);
    victim.losePower();
    this.#deactivate(victim);
    victim.data.wipe();
  }

  #deactivate(process: SimProcess): void {
    const { processes } = this.#context;
    const index = processes.indexOf(process);
    if (index >= 0) processes.splice(index, 1);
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
