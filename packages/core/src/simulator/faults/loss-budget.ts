import {
  type Member,
  type Membership,
  type ReplicaId,
  type StoreId,
  votersOf,
} from '../../paxos/membership.ts';

export interface LossBudgetOptions {
  /** Of the medium that it has now. */
  readonly storeOf: (id: ReplicaId) => StoreId;
  /** Every configuration so far. */
  readonly configurations: () => Iterable<Membership>;
  /** The members of each that may still follow, also if nobody waits for it any more. */
  readonly possibleNextMembers: () => readonly (readonly Member[])[];
  readonly nowMs: () => number;
  /** More than a minority may lose something in this seed. */
  readonly isUnlimited: boolean;
}

/** So long a leader may take somebody for up who is not. */
const heardMs = 2_500;

const nameOf = ({ id, store }: Pick<Member, 'id' | 'store'>): string => `${id} ${store}`;

/**
 * Which members have lost something that was durable. A configuration bears that for a minority of
 * them, until the next one has everything; beyond it only this is demanded, that nothing wrong is
 * answered.
 */
export class LossBudget {
  readonly #options: LossBudgetOptions;
  readonly #lost = new Set<string>();
  readonly #wiped = new Set<ReplicaId>();
  #isOpen = false;
  /** Earlier configurations are needed no more. */
  #settled = 0;
  #lostMs = -Infinity;
  #changes = { untilMs: -Infinity, after: 0 };

  constructor(options: LossBudgetOptions) {
    this.#options = options;
  }

  /** The group is formed: before that nobody may lose what all have agreed on. */
  enable(): void {
    this.#isOpen = true;
  }

  /**
   * Somebody wants another configuration, which may come for so long: who is lost meanwhile may be
   * more than it bears. False if somebody was lost just now, and may still be taken for up.
   */
  tryBeginChange(forMs: number): boolean {
    const { configurations, nowMs } = this.#options;
    if (nowMs() - this.#lostMs < heardMs) return false;
    this.#changes = { untilMs: nowMs() + forMs + heardMs, after: [...configurations()].length };
    return true;
  }

  /**
   * Members that stay and replicas that come could vote: no more of them have lost something than a
   * minority. A member whose medium is gone is missed by the name of that.
   */
  canTolerate(stay: readonly Member[], come: readonly ReplicaId[]): boolean {
    const names = [...stay.map(nameOf), ...come.map((id) => this.#nameOf(id))];
    const lost = names.filter((name) => this.#lost.has(name));
    return this.#options.isUnlimited || lost.length <= Math.floor((names.length - 1) / 2);
  }

  /** Its store has a vote in the newest configuration. */
  isVoter(id: ReplicaId): boolean {
    const newest = [...this.#options.configurations()].at(-1);
    return newest !== undefined && votersOf(newest).map(nameOf).includes(this.#nameOf(id));
  }

  get #isChanging(): boolean {
    const { configurations, nowMs } = this.#options;
    const { after, untilMs } = this.#changes;
    return nowMs() < untilMs && [...configurations()].length === after;
  }

  /** Every member of this one has everything that was decided before it (R5). */
  markSettled(number: number): void {
    this.#settled = Math.max(this.#settled, number);
  }

  canLose(id: ReplicaId): boolean {
    if (!this.#isOpen || this.#isChanging) return false;
    // Its new store may take the place of the lost one at any time.
    if (this.isWiped(id) && !this.#options.isUnlimited) return false;
    const name = this.#nameOf(id);
    const { configurations, isUnlimited, possibleNextMembers } = this.#options;
    const needed = [...configurations()].filter(({ number }) => number >= this.#settled);
    return [...needed.map(({ members }) => members), ...possibleNextMembers()].every((members) => {
      const voters = members.filter(({ role }) => role === 'voter').map(nameOf);
      const others = voters.filter((each) => each !== name && this.#lost.has(each));
      const bearable = isUnlimited ? voters.length : Math.floor((voters.length - 1) / 2);
      return !voters.includes(name) || others.length < bearable;
    });
  }

  recordLoss(id: ReplicaId): void {
    this.#lost.add(this.#nameOf(id));
    this.#lostMs = this.#options.nowMs();
  }

  /** Its store is another one from now on: that has no vote until a configuration names it. */
  recordWipe(id: ReplicaId): void {
    this.#wiped.add(id);
  }

  isWiped(id: ReplicaId): boolean {
    if (!this.#wiped.has(id)) return false;
    const newest = [...this.#options.configurations()].at(-1);
    return newest?.members.some((member) => nameOf(member) === this.#nameOf(id)) !== true;
  }

  #nameOf(id: ReplicaId): string {
    return nameOf({ id, store: this.#options.storeOf(id) });
  }
}
