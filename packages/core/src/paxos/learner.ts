/**
 * The learner role: tracks decided slots and dispatches them to the state machine in order. While a
 * slot is missing, later decisions must wait. Those far beyond the gap form the *backlog*: their
 * values are kept only in the log, to save memory.
 *
 * IDs such as (P5) refer to rules in docs/internals/protocol.md.
 */
import { ensures, old, requires } from '@rsl/contracts';
import { type Ballot, compareBallots, sameBallot, zeroBallot } from './ballot.ts';
import type { Executor } from './executor.ts';
import type { Outbox } from './outbox.ts';
import type { Slot } from './slot.ts';
import { sameValue, type Value, valueKindOf } from './value.ts';
import { type SlotRange, SlotRanges } from './learning/slot-ranges.ts';
import { ValueCache } from './learning/value-cache.ts';
import type { Vote } from './vote.ts';

/** A notice from the leader of `ballot`: its proposals in slots `base`..`through` are decided. */
interface Announcement {
  readonly ballot: Ballot;
  /** All slots before this one are decided too, but possibly in other ballots. */
  readonly base: Slot;
  readonly through: Slot;
}

export class Learner {
  readonly #executor: Executor;
  /** Decided values that cannot be dispatched yet, because an earlier slot is missing. */
  readonly #decided: Map<Slot, Value>;
  /**
   * The slots in the backlog. A 1b omits their values. A `stop` (the value that ends a
   * configuration) is kept out of the backlog, because a new leader must see it in the 1b.
   */
  readonly #backlog: SlotRanges;
  readonly #cache: ValueCache;
  /** The latest announcement from the highest ballot seen. */
  #announcement: Announcement = { ballot: zeroBallot, base: 0, through: 0 };
  #knownThrough: Slot; // The highest slot known to be decided.

  constructor(
    executor: Executor,
    decided: ReadonlyMap<Slot, Value>,
    cacheBytesMax: number,
    backlog: readonly SlotRange[] = [],
  ) {
    this.#executor = executor;
    this.#backlog = new SlotRanges(backlog);
    this.#backlog.deleteThrough(executor.dispatchedThrough);
    this.#decided = new Map([...decided].filter(([slot]) => slot > executor.dispatchedThrough));
    this.#cache = new ValueCache(executor.dispatchedThrough + 1, cacheBytesMax);
    this.#knownThrough = executor.dispatchedThrough;
    // Avoid `Math.max(...keys)`, which fails if the keys exceed the limit on function arguments.
    for (const slot of this.#decided.keys()) this.noteDecidedThrough(slot);
    this.noteDecidedThrough(this.#backlog.ranges.at(-1)?.through ?? 0);
  }

  get dispatchedThrough(): Slot {
    return this.#executor.dispatchedThrough;
  }

  /** The highest slot that this replica knows to be decided, even if it lacks the value. */
  get knownThrough(): Slot {
    return this.#knownThrough;
  }

  get cacheFirstSlot(): Slot {
    return this.#cache.firstSlot;
  }

  /** The decided values in memory above `dispatchedThrough`, which a 1b must report. */
  get undispatched(): ReadonlyMap<Slot, Value> {
    return this.#decided;
  }

  get backlog(): Pick<SlotRanges, 'endOfRangeAt' | 'has' | 'isEmpty' | 'ranges'> {
    return this.#backlog;
  }

  isDecided(slot: Slot): boolean {
    return slot <= this.dispatchedThrough || this.#decided.has(slot) || this.#backlog.has(slot);
  }

  /** Returns the decided value, or undefined if the value is not in memory. */
  decidedValue(slot: Slot): Value | undefined {
    return this.#decided.get(slot) ?? this.#cache.at(slot);
  }

  /** Records a decision. The caller has counted a quorum or received the value from a peer. */
  decide(slot: Slot, value: Value): void {
    const knownValue = this.decidedValue(slot);
    requires(
      () => knownValue === undefined || sameValue(knownValue, value),
      'decide-1: a slot has one decided value (P5)',
    );
    this.#knownThrough = Math.max(this.#knownThrough, slot);
    if (slot > this.dispatchedThrough && knownValue === undefined) this.#decided.set(slot, value);
    ensures(() => this.isDecided(slot), 'decide-2: a decided slot stays decided');
    ensures(() => this.#knownThrough >= slot, 'decide-3: knownThrough covers the slot (L6)');
  }

  /**
   * Moves `slot` to the backlog and returns true, if the value of `vote` is known to be decided.
   */
  tryAddToBacklog(slot: Slot, vote: Vote, out: Outbox): boolean {
    if (this.isDecided(slot) || !this.#isVoteAnnounced(slot, vote)) return false;
    if (valueKindOf(vote.value) === 'stop') return false;
    // Write a `decided` record. Without it, the vote would look undecided after a restart.
    out.persist([{ kind: 'decided', slot, value: vote.value }]);
    this.#backlog.add(slot);
    return true;
  }

  /** Records an `Announcement`, unless it is outdated. */
  onAnnouncement(ballot: Ballot, base: Slot, through: Slot): void {
    const before = old(() => this.#announcement);
    this.#knownThrough = Math.max(this.#knownThrough, through, base - 1);
    const order = compareBallots(ballot, this.#announcement.ballot);
    if (order < 0 || (order === 0 && through <= this.#announcement.through)) return;
    // Within a ballot, keep the lowest `base`, because earlier announcements remain true.
    const lowestBase = order === 0 ? Math.min(base, this.#announcement.base) : base;
    this.#announcement = { ballot, base: lowestBase, through };
    ensures(
      () => compareBallots(this.#announcement.ballot, before.ballot) >= 0,
      'announce-1: an older ballot’s announcement never replaces a newer one (P8)',
    );
    ensures(
      () => this.#announcement.through >= before.through,
      'announce-2: the announced slot never decreases within a ballot (P8)',
      () => sameBallot(this.#announcement.ballot, before.ballot),
    );
  }

  /** Records that the slots up to `through` are decided, without recording their values. */
  noteDecidedThrough(through: Slot): void {
    const before = old(() => this.#knownThrough);
    this.#knownThrough = Math.max(this.#knownThrough, through);
    ensures(() => this.#knownThrough >= before, 'announce-3: knownThrough never decreases (L6)');
  }

  /**
   * Dispatches decided slots up to the first gap. This replica's own vote is used as the decided
   * value only if its ballot and slot match the leader's announcement.
   */
  dispatchDecided(votes: ReadonlyMap<Slot, Vote>, out: Outbox): void {
    while (this.#executor.stoppedAt === undefined && !this.#executor.isPaused) {
      const slot = this.dispatchedThrough + 1;
      const value = this.#decided.get(slot) ?? this.#valueIfAnnounced(votes.get(slot), slot);
      if (value === undefined || !this.#executor.tryAdmit(slot, value)) return;
      requires(
        () => this.#isVoteAnnounced(slot, votes.get(slot)),
        'dispatch-1: a vote proves a decision only in the announced ballot and range (P8)',
        () => !this.#decided.has(slot),
      );
      this.#decided.delete(slot);
      this.#backlog.deleteThrough(slot);
      this.#cache.add(slot, value);
      this.#executor.dispatch(slot, value, out);
    }
  }

  /** Called after a snapshot of `slot` has been loaded into the state machine. */
  onSnapshotInstalled(slot: Slot): void {
    requires(
      () => this.dispatchedThrough === slot,
      'install-4: the slot counts as dispatched (R8)',
    );
    const laterSlots = old(() => [...this.#decided.keys()].filter((s) => s > slot));
    for (const s of this.#decided.keys()) if (s <= slot) this.#decided.delete(s);
    this.#backlog.deleteThrough(slot);
    this.#cache.skipThrough(slot);
    this.#knownThrough = Math.max(this.#knownThrough, slot);
    ensures(
      () => laterSlots.every((s) => this.#decided.has(s)),
      'install-5: decisions after the snapshot are retained (P11)',
    );
  }

  #isVoteAnnounced(slot: Slot, vote: Vote | undefined): boolean {
    const { ballot, base, through } = this.#announcement;
    return vote !== undefined && sameBallot(vote.ballot, ballot) && slot >= base && slot <= through;
  }

  #valueIfAnnounced(vote: Vote | undefined, slot: Slot): Value | undefined {
    const { ballot, base, through } = this.#announcement;
    if (vote === undefined || slot < base || slot > through) return undefined;
    return sameBallot(vote.ballot, ballot) ? vote.value : undefined;
  }
}
