import type { RetiredError } from '../../errors/errors.ts';
import {
  type Member,
  type Membership,
  memberOf,
  type ReplicaId,
  votersOf,
} from '../../paxos/membership.ts';
import { MemoryDisk } from '../../testing/memory-disk.ts';
import { MemorySnapshotDisk } from '../../testing/memory-snapshot-disk.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { PeerAddress } from '../../ports/transport.ts';
import type { SeededRandom } from '../../testing/seeded-random.ts';
import type { MembershipChanger, SimMembershipEdit, SimProcess } from '../process.ts';
import type { FaultContext } from './fault-context.ts';

export interface MembershipFaultsOptions {
  readonly faultContext: FaultContext;
  /** Those that take part. Whoever comes is put into it, and whoever goes is taken out. */
  readonly activeProcesses: SimProcess[];
  /** All that there are. */
  readonly allProcesses: readonly SimProcess[];
  /** Every one so far, the newest last. */
  readonly configurations: () => readonly Membership[];
  readonly addressOf: (id: ReplicaId) => PeerAddress;
  /** Its medium is another one now. */
  readonly onDiskReplaced: (process: SimProcess) => void;
}

/** One after the other most often, and sometimes two at a time. */
const pauseMs = 400;
const lateMs = 2_500;
/** For each level of `replicaLoss`. */
const goneAtOncePercent = 20;
const announcedMs = 0.15;

/** Who is a member changes while all else goes wrong; and some are gone for good. */
export class MembershipFaults {
  readonly #options: MembershipFaultsOptions;
  readonly #random: SeededRandom;
  readonly #chance: SeededRandom;
  #nextMs = 0;
  /** Until then a change that was asked for may still come. */
  #openUntilMs = 0;
  readonly #retired = new Set<SimProcess>();
  /** Configurations that came of it. */
  completedChanges = 0;

  constructor(options: MembershipFaultsOptions) {
    this.#options = options;
    this.#random = options.faultContext.random.fork('members');
    this.#chance = options.faultContext.random.fork('first to know');
  }

  tick(): void {
    const { faultContext, activeProcesses } = this.#options;
    if (
      activeProcesses.length === this.#options.allProcesses.length &&
      faultContext.faultProfile.membershipChange === 0
    )
      return;
    const { nowMs } = faultContext.world;
    // Whoever was named again while it was down is needed.
    for (const process of this.#retired) if (this.isMember(process)) this.#bring(process.id);
    if (faultContext.shouldInject('replicaLoss', this.#random))
      this.#takeAway(this.#random.pick(activeProcesses));
    if (nowMs < this.#nextMs || !faultContext.shouldInject('membershipChange', this.#random))
      return;
    this.#nextMs = nowMs + this.#random.pick([0, pauseMs, 5 * pauseMs]);
    const hands = activeProcesses.filter(
      ({ membershipChanger, replica }) => membershipChanger !== undefined && replica !== undefined,
    );
    const membership = this.#options.configurations().at(-1);
    if (hands.length === 0 || membership === undefined) return;
    const forMs = this.#random.pick([1_000, 5_000, 15_000]);
    if (!faultContext.lossBudget.tryBeginChange(forMs)) return;
    const edit = this.#drawn(membership);
    if (!faultContext.lossBudget.canTolerate(...votersAfter(membership, edit))) return;
    const { membershipChanger: hand, id } = this.#random.pick(hands);
    faultContext.recordFault('membershipChange', id);
    this.#ask(hand as MembershipChanger, edit, forMs);
  }

  /**
   * It is the first that has the next configuration durably. It may be gone for good as soon as it
   * has announced that: then only the votes of the others say what was decided (R2).
   */
  onNewConfiguration(process: SimProcess): void {
    const { faultContext, activeProcesses } = this.#options;
    if (
      !faultContext.isFaultPhase ||
      !this.#chance.chance(faultContext.faultProfile.replicaLoss * goneAtOncePercent)
    )
      return;
    faultContext.world.schedule(announcedMs, () => {
      if (faultContext.isFaultPhase && activeProcesses.includes(process)) this.#takeAway(process);
    });
  }

  /**
   * It ends by itself; false unless the configuration that its error names is without it. One
   * that was named again, and has not heard of that in time, is started again as any member is.
   */
  handleRetirement(process: SimProcess, { configuration }: RetiredError): boolean {
    const { disk, id } = process;
    const isIn = (each: Membership): boolean => memberOf(each, id, disk.store ?? '') !== undefined;
    const all = this.#options.configurations();
    const named = all.find(({ number }) => number === configuration);
    if (named === undefined || isIn(named)) return false;
    if (this.isMember(process))
      return all.some((each) => each.number < configuration && isIn(each));
    this.#retire(process);
    return true;
  }

  /** It was removed, and has ended: it may come back, with its store or another. */
  #retire(process: SimProcess): void {
    this.#leave(process);
    this.#retired.add(process);
  }

  /** All who take part have executed this slot; strays end meanwhile. */
  haveAllExecuted(last: Slot): boolean {
    this.#endStrays();
    return this.#options.activeProcesses.every(({ recorder }) => (recorder?.slot ?? 0) >= last);
  }

  /**
   * Who was away while all that it knew were replaced finds nobody, and nobody looks for it: it is
   * no member any more. Several of them may know each other, and none the group. Whoever looks
   * after the machines ends them.
   */
  #endStrays(): void {
    const { activeProcesses } = this.#options;
    const finds = new Set(
      activeProcesses.filter((each) => this.isMember(each)).map(({ id }) => id),
    );
    if (finds.size === 0) return;
    for (let before = 0; before < finds.size; ) {
      before = finds.size;
      for (const each of activeProcesses)
        if (knownTo(each).some((id) => finds.has(id))) finds.add(each.id);
    }
    for (const process of activeProcesses.filter(({ id, replica }) => replica && !finds.has(id))) {
      process.kill();
      this.#retire(process);
    }
  }

  isMember({ disk, id }: SimProcess): boolean {
    const membership = this.#options.configurations().at(-1);
    return membership !== undefined && memberOf(membership, id, disk.store ?? '') !== undefined;
  }

  #ask(hand: MembershipChanger, edit: SimMembershipEdit, forMs: number): void {
    const { lossBudget, world } = this.#options.faultContext;
    this.#openUntilMs = Math.max(this.#openUntilMs, world.nowMs + forMs + lateMs);
    hand.change(edit, forMs).then(
      ({ waitingFor, number }) => {
        this.completedChanges += 1;
        if (waitingFor.length === 0) lossBudget.markSettled(number);
      },
      // To be told no is an operator's daily life.
      () => undefined,
    );
  }

  #drawn(membership: Membership): SimMembershipEdit {
    const random = this.#random;
    const { allProcesses, activeProcesses } = this.#options;
    const members = membership.members.map(({ id }) => id);
    const dead = members.filter((id) => !activeProcesses.some((process) => process.id === id));
    const others = allProcesses.map(({ id }) => id).filter((id) => !members.includes(id));
    const voters = votersOf(membership).map(({ id }) => id);
    const back = dead.filter(() => random.chance(30));
    for (const id of back) this.#bring(id);
    if (back.length > 0) return { renew: back };
    const kind = random.nextInt(10);
    if (kind === 0) return { ...this.#added(others), remove: members };
    if (kind === 1) return { demote: [random.pick(voters)] };
    if (kind === 2) return { promote: [random.pick(members)] };
    if (kind < 5) return this.#added(others.slice(0, 1 + random.nextInt(2)));
    const gone = dead.length > 0 ? dead : [random.pick(members)];
    if (kind < 7) return { remove: gone };
    return { ...this.#added(others.slice(0, gone.length)), remove: gone };
  }

  #added(ids: readonly ReplicaId[]): SimMembershipEdit {
    for (const id of ids) this.#bring(id);
    const role = this.#random.chance(80) ? 'voter' : 'observer';
    return { add: ids.map((id) => ({ ...this.#options.addressOf(id), role })) };
  }

  #bring(id: ReplicaId): void {
    const { allProcesses, activeProcesses } = this.#options;
    const process = allProcesses.find((each) => each.id === id);
    if (process === undefined || activeProcesses.includes(process)) return;
    // Nobody has named its store since, or could still do so.
    const isFree =
      !this.isMember(process) && this.#options.faultContext.world.nowMs > this.#openUntilMs;
    if (this.#retired.delete(process) && isFree && this.#random.chance(70)) this.#forget(process);
    activeProcesses.push(process);
    if (!process.isUp) process.start();
  }

  /** Its configuration has to do without it, for ever. */
  #takeAway(victim: SimProcess): void {
    const { faultContext } = this.#options;
    const { lossBudget } = faultContext;
    if (this.#options.activeProcesses.length < 2 || !lossBudget.canLose(victim.id)) return;
    lossBudget.recordLoss(victim.id);
    faultContext.recordFault('replicaLoss', victim.id);
    victim.kill();
    this.#leave(victim);
    this.#forget(victim);
  }

  #leave(process: SimProcess): void {
    const { activeProcesses } = this.#options;
    const at = activeProcesses.indexOf(process);
    if (at >= 0) activeProcesses.splice(at, 1);
  }

  #forget(process: SimProcess): void {
    process.disk = new MemoryDisk();
    process.snapshotDisk = new MemorySnapshotDisk();
    this.#options.onDiskReplaced(process);
  }
}

/** The addresses that it was started with count until it knows of members. */
function knownTo({ peers, replica }: SimProcess): ReplicaId[] {
  const members = replica?.status().members ?? [];
  return (members.length > 0 ? members : peers).map(({ id }) => id);
}

/** Those who stay, with the store that is named, and those who come with the one they have. */
function votersAfter(membership: Membership, edit: SimMembershipEdit): [Member[], ReplicaId[]] {
  const { add = [], demote = [], promote = [], remove = [], renew = [] } = edit;
  const voters = votersOf(membership);
  const renewed = voters.map(({ id }) => id).filter((id) => renew.includes(id));
  const raised = membership.members.filter(({ id }) => promote.includes(id));
  const gone = new Set([...remove, ...demote, ...renewed]);
  const stay = new Set([...voters.filter(({ id }) => !gone.has(id)), ...raised]);
  const added = add.filter(({ role }) => role === 'voter').map(({ id }) => id);
  return [[...stay], [...added, ...renewed]];
}
