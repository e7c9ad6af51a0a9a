/**
 * Limits the faults that destroy durable data. Only a minority of a configuration's voters may lose
 * data, so that the simulator can require the group to keep making progress.
 */
import type { Member, Membership, ReplicaId, StoreId } from '@rsl/core';
import { votersOf } from '@rsl/core/protocol';

export interface LossBudgetOptions {
  /** Returns the ID of the replica's current store (its durable data). A wipe changes the ID. */
  readonly storeOf: (id: ReplicaId) => StoreId;
  readonly configurations: () => Iterable<Membership>;
  /** Returns the member list of each proposed configuration that may still be decided. */
  readonly possibleNextMembers: () => readonly (readonly Member[])[];
  readonly nowMs: () => number;
  /** Lets a majority lose data, for simulations that check only safety. */
  readonly allowsMajorityLoss: boolean;
}

/** How long the leader may take to notice that a replica has lost its data. */
const detectionMs = 2_500;

const storeKeyOf = ({ id, store }: Pick<Member, 'id' | 'store'>): string => `${id} ${store}`;

export class LossBudget {
  readonly #options: LossBudgetOptions;
  readonly #lostStores = new Set<string>();
  readonly #wiped = new Set<ReplicaId>();
  #isEnabled = false;
  #prohibitions = 0;
  #oldestNeededConfiguration = 0;
  #lastLossMs = -Infinity;
  #pendingChange = { untilMs: -Infinity, configurationCount: 0 };

  constructor(options: LossBudgetOptions) {
    this.#options = options;
  }

  /** Starts allowing losses. Call it once the group exists. */
  enable(): void {
    this.#isEnabled = true;
  }

  /** Forbids all losses until the returned function is called. */
  forbidLosses(): () => void {
    this.#prohibitions += 1;
    return () => {
      this.#prohibitions -= 1;
    };
  }

  get areLossesForbidden(): boolean {
    return !this.#isEnabled || this.#prohibitions > 0;
  }

  /**
   * Forbids new losses during a membership change, because the next configuration might not
   * tolerate them. Does nothing and returns false if a recent loss may still be undetected.
   */
  tryBeginChange(timeoutMs: number): boolean {
    const { configurations, nowMs } = this.#options;
    if (nowMs() - this.#lastLossMs < detectionMs) return false;
    const configurationCount = [...configurations()].length;
    this.#pendingChange = { untilMs: nowMs() + timeoutMs + detectionMs, configurationCount };
    return true;
  }

  /** Returns true if at most a minority of a proposed configuration's voters have lost data. */
  allowsNextVoters(retained: readonly Member[], added: readonly ReplicaId[]): boolean {
    const keys = [...retained.map(storeKeyOf), ...added.map((id) => this.#currentKeyOf(id))];
    const lostKeys = keys.filter((key) => this.#lostStores.has(key));
    return this.#options.allowsMajorityLoss || lostKeys.length <= Math.floor((keys.length - 1) / 2);
  }

  /** Returns true if the replica's current store is a voter in the latest configuration. */
  isVoter(id: ReplicaId): boolean {
    const latest = [...this.#options.configurations()].at(-1);
    const key = this.#currentKeyOf(id);
    return latest !== undefined && votersOf(latest).map(storeKeyOf).includes(key);
  }

  /** Returns true if some configuration, past or current, has this replica as its only voter. */
  wasEverOnlyVoter(id: ReplicaId): boolean {
    return [...this.#options.configurations()]
      .map(votersOf)
      .some((voters) => voters.length === 1 && voters[0]?.id === id);
  }

  get #isChanging(): boolean {
    const { configurations, nowMs } = this.#options;
    const { configurationCount, untilMs } = this.#pendingChange;
    return nowMs() < untilMs && [...configurations()].length === configurationCount;
  }

  /**
   * Records that the members of configuration `number` have every slot that precedes it. Earlier
   * configurations are then no longer needed.
   */
  markConfigurationCaughtUp(number: number): void {
    this.#oldestNeededConfiguration = Math.max(this.#oldestNeededConfiguration, number);
  }

  /** Returns true if a fault may destroy data on this replica now. */
  mayLoseData(id: ReplicaId): boolean {
    if (this.areLossesForbidden || this.#isChanging) return false;
    // A wiped replica may become a voter again at any time, so its new store must stay intact.
    if (this.isWiped(id) && !this.#options.allowsMajorityLoss) return false;
    const key = this.#currentKeyOf(id);
    const { configurations, allowsMajorityLoss, possibleNextMembers } = this.#options;
    const needed = [...configurations()].filter(
      ({ number }) => number >= this.#oldestNeededConfiguration,
    );
    return [...needed.map(({ members }) => members), ...possibleNextMembers()].every((members) => {
      const voters = members.filter(({ role }) => role === 'voter').map(storeKeyOf);
      const otherLosses = voters.filter((voter) => voter !== key && this.#lostStores.has(voter));
      const tolerated = allowsMajorityLoss ? voters.length : Math.floor((voters.length - 1) / 2);
      return !voters.includes(key) || otherLosses.length < tolerated;
    });
  }

  /** Returns true if the replica's current store has never lost data. */
  isIntact(id: ReplicaId): boolean {
    return !this.#lostStores.has(this.#currentKeyOf(id));
  }

  recordLoss(id: ReplicaId): void {
    this.#lostStores.add(this.#currentKeyOf(id));
    this.#lastLossMs = this.#options.nowMs();
  }

  /** Records that the replica has a new store, which cannot vote until a configuration lists it. */
  recordWipe(id: ReplicaId): void {
    this.#wiped.add(id);
  }

  /** Returns true if the replica was wiped and its new store is not a member yet. */
  isWiped(id: ReplicaId): boolean {
    if (!this.#wiped.has(id)) return false;
    const latest = [...this.#options.configurations()].at(-1);
    return latest?.members.some((member) => storeKeyOf(member) === this.#currentKeyOf(id)) !== true;
  }

  #currentKeyOf(id: ReplicaId): string {
    return storeKeyOf({ id, store: this.#options.storeOf(id) });
  }
}
