import type { RetiredError } from '../../change-errors.ts';
import {
  type Member,
  type Membership,
  memberOf,
  type ReplicaId,
  votersOf,
} from '../../paxos/membership.ts';
import { MemoryDisk } from '../memory-disk.ts';
import { MemoryShelf } from '../memory-shelf.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { PeerAddress } from '../../ports/transport.ts';
import type { SeededRandom } from '../seeded-random.ts';
import type { MembersHand, SimEdit, SimProcess } from '../sim-process.ts';
import type { Field } from './field.ts';

export interface MemberChangesOptions {
  readonly field: Field;
  /** Those that take part. Whoever comes is put into it, and whoever goes is taken out. */
  readonly inPlay: SimProcess[];
  /** All that there are. */
  readonly all: readonly SimProcess[];
  /** Every one so far, the newest last. */
  readonly configurations: () => readonly Membership[];
  readonly addressOf: (id: ReplicaId) => PeerAddress;
  /** Its medium is another one now. */
  readonly replaced: (process: SimProcess) => void;
}

/** One after the other most often, and sometimes two at a time. */
const pauseMs = 400;
const lateMs = 2_500;
/** For each level of `gone`. */
const goneAtOncePercent = 20;
const announcedMs = 0.15;

/** Who is a member changes while all else goes wrong; and some are gone for good. */
export class MemberChanges {
  readonly #options: MemberChangesOptions;
  readonly #random: SeededRandom;
  readonly #chance: SeededRandom;
  #nextMs = 0;
  /** Until then a change that was asked for may still come. */
  #openUntilMs = 0;
  readonly #retired = new Set<SimProcess>();
  /** Configurations that came of it. */
  made = 0;

  constructor(options: MemberChangesOptions) {
    this.#options = options;
    this.#random = options.field.random.fork('members');
    this.#chance = options.field.random.fork('first to know');
  }

  tick(): void {
    const { field, inPlay } = this.#options;
    if (inPlay.length === this.#options.all.length && field.mix.change === 0) return;
    const { nowMs } = field.world;
    // Whoever was named again while it was down is needed.
    for (const process of this.#retired) if (this.isMember(process)) this.#bring(process.id);
    if (field.happens('gone', this.#random)) this.#takeAway(this.#random.pick(inPlay));
    if (nowMs < this.#nextMs || !field.happens('change', this.#random)) return;
    this.#nextMs = nowMs + this.#random.pick([0, pauseMs, 5 * pauseMs]);
    const hands = inPlay.filter(({ hand, replica }) => hand !== undefined && replica !== undefined);
    const membership = this.#options.configurations().at(-1);
    if (hands.length === 0 || membership === undefined) return;
    const forMs = this.#random.pick([1_000, 5_000, 15_000]);
    if (!field.account.mayChange(forMs)) return;
    const edit = this.#drawn(membership);
    if (!field.account.bears(...votersAfter(membership, edit))) return;
    const { hand, id } = this.#random.pick(hands);
    field.count('change', id);
    this.#ask(hand as MembersHand, edit, forMs);
  }

  /**
   * It is the first that has the next configuration durably. It may be gone for good as soon as it
   * has announced that: then only the votes of the others say what was decided (R2).
   */
  onFirstToKnow(process: SimProcess): void {
    const { field, inPlay } = this.#options;
    if (!field.isStormy || !this.#chance.chance(field.mix.gone * goneAtOncePercent)) return;
    field.world.later(announcedMs, () => {
      if (field.isStormy && inPlay.includes(process)) this.#takeAway(process);
    });
  }

  /**
   * It ends by itself; false unless the configuration that its error names is without it. One
   * that was named again, and has not heard of that in time, is started again as any member is.
   */
  onRetires(process: SimProcess, { configuration }: RetiredError): boolean {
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
  haveExecuted(last: Slot): boolean {
    this.#endStrays();
    return this.#options.inPlay.every(({ witness }) => (witness?.slot ?? 0) >= last);
  }

  /**
   * Who was away while all that it knew were replaced finds nobody, and nobody looks for it: it is
   * no member any more. Several of them may know each other, and none the group. Whoever looks
   * after the machines ends them.
   */
  #endStrays(): void {
    const { inPlay } = this.#options;
    const finds = new Set(inPlay.filter((each) => this.isMember(each)).map(({ id }) => id));
    if (finds.size === 0) return;
    for (let before = 0; before < finds.size; ) {
      before = finds.size;
      for (const each of inPlay) if (knownTo(each).some((id) => finds.has(id))) finds.add(each.id);
    }
    for (const process of inPlay.filter(({ id, replica }) => replica && !finds.has(id))) {
      process.kill();
      this.#retire(process);
    }
  }

  isMember({ disk, id }: SimProcess): boolean {
    const membership = this.#options.configurations().at(-1);
    return membership !== undefined && memberOf(membership, id, disk.store ?? '') !== undefined;
  }

  #ask(hand: MembersHand, edit: SimEdit, forMs: number): void {
    const { account, world } = this.#options.field;
    this.#openUntilMs = Math.max(this.#openUntilMs, world.nowMs + forMs + lateMs);
    hand.change(edit, forMs).then(
      ({ awaits, number }) => {
        this.made += 1;
        if (awaits.length === 0) account.settled(number);
      },
      // To be told no is an operator's daily life.
      () => undefined,
    );
  }

  #drawn(membership: Membership): SimEdit {
    const random = this.#random;
    const { all, inPlay } = this.#options;
    const members = membership.members.map(({ id }) => id);
    const dead = members.filter((id) => !inPlay.some((process) => process.id === id));
    const others = all.map(({ id }) => id).filter((id) => !members.includes(id));
    const voters = votersOf(membership).map(({ id }) => id);
    const back = dead.filter(() => random.chance(30));
    for (const id of back) this.#bring(id);
    if (back.length > 0) return { renew: back };
    const kind = random.below(10);
    if (kind === 0) return { ...this.#added(others), remove: members };
    if (kind === 1) return { demote: [random.pick(voters)] };
    if (kind === 2) return { promote: [random.pick(members)] };
    if (kind < 5) return this.#added(others.slice(0, 1 + random.below(2)));
    const gone = dead.length > 0 ? dead : [random.pick(members)];
    if (kind < 7) return { remove: gone };
    return { ...this.#added(others.slice(0, gone.length)), remove: gone };
  }

  #added(ids: readonly ReplicaId[]): SimEdit {
    for (const id of ids) this.#bring(id);
    const role = this.#random.chance(80) ? 'voter' : 'observer';
    return { add: ids.map((id) => ({ ...this.#options.addressOf(id), role })) };
  }

  #bring(id: ReplicaId): void {
    const { all, inPlay } = this.#options;
    const process = all.find((each) => each.id === id);
    if (process === undefined || inPlay.includes(process)) return;
    // Nobody has named its store since, or could still do so.
    const isFree = !this.isMember(process) && this.#options.field.world.nowMs > this.#openUntilMs;
    if (this.#retired.delete(process) && isFree && this.#random.chance(70)) this.#forget(process);
    inPlay.push(process);
    if (!process.isUp) process.start();
  }

  /** Its configuration has to do without it, for ever. */
  #takeAway(victim: SimProcess): void {
    const { field } = this.#options;
    const { account } = field;
    if (this.#options.inPlay.length < 2 || !account.mayLose(victim.id)) return;
    account.lose(victim.id);
    field.count('gone', victim.id);
    victim.kill();
    this.#leave(victim);
    this.#forget(victim);
  }

  #leave(process: SimProcess): void {
    const { inPlay } = this.#options;
    const at = inPlay.indexOf(process);
    if (at >= 0) inPlay.splice(at, 1);
  }

  #forget(process: SimProcess): void {
    process.disk = new MemoryDisk();
    process.shelf = new MemoryShelf();
    this.#options.replaced(process);
  }
}

/** The addresses that it was started with count until it knows of members. */
function knownTo({ peers, replica }: SimProcess): ReplicaId[] {
  const members = replica?.status().members ?? [];
  return (members.length > 0 ? members : peers).map(({ id }) => id);
}

/** Those who stay, with the store that is named, and those who come with the one they have. */
function votersAfter(membership: Membership, edit: SimEdit): [Member[], ReplicaId[]] {
  const { add = [], demote = [], promote = [], remove = [], renew = [] } = edit;
  const voters = votersOf(membership);
  const renewed = voters.map(({ id }) => id).filter((id) => renew.includes(id));
  const raised = membership.members.filter(({ id }) => promote.includes(id));
  const gone = new Set([...remove, ...demote, ...renewed]);
  const stay = new Set([...voters.filter(({ id }) => !gone.has(id)), ...raised]);
  const added = add.filter(({ role }) => role === 'voter').map(({ id }) => id);
  return [[...stay], [...added, ...renewed]];
}
