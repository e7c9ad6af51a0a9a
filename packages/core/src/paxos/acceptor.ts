/**
 * The acceptor role: makes promises and casts votes (Paxos Made Simple, 2.2 and 2.3).
 *
 * - A slot is *dispatched* once it is decided and passed to the state machine.
 * - The *backlog* holds the decided slots that wait in the log for an earlier, missing slot.
 * - The *base* of a ballot is the first slot in which its leader needs this acceptor's vote.
 *
 * IDs such as (P1) refer to rules in docs/internals/protocol.md.
 */
import { ensures, ensuresAll, old, requires } from '@rsl/contracts';
import { type Ballot, compareBallots, sameBallot, zeroBallot } from './ballot.ts';
import { type AcceptorState, captureAcceptorState } from './contracts/acceptor-state.ts';
import { on1aClauses } from './contracts/on-1a.ts';
import { on2aClauses } from './contracts/on-2a.ts';
import type { Send } from './effect.ts';
import type { Learner } from './learner.ts';
import type { LogRecord } from './log-record.ts';
import type { ReplicaId } from './membership.ts';
import type { DurableMessage, Phase1a, Phase1b, Phase2a, SlotReport } from './messages.ts';
import type { Outbox } from './outbox.ts';
import type { UserData } from './settings.ts';
import type { Slot } from './slot.ts';
import { sameValue, type Value } from './value.ts';
import type { Vote } from './vote.ts';

export interface AcceptorOptions {
  readonly self: ReplicaId;
  readonly firstSlot: Slot;
  readonly promised: Ballot;
  /** The current configuration's number. Restored votes of other configurations are discarded. */
  readonly configuration: number;
  /** The first slot of the current configuration. Defaults to 1. */
  readonly configurationFirstSlot?: Slot;
  readonly votes: ReadonlyMap<Slot, Vote>;
  /** The ballots of lost votes: votes whose values are corrupt in the log. */
  readonly lost: ReadonlyMap<Slot, Ballot>;
  readonly voteAheadSlotsMax: number;
  readonly replyValueBytesMax: number;
  readonly learner: Learner;
  /** Holds the application-defined number that is sent in every 2b. */
  readonly userData?: Pick<UserData, 'votePayload'> | undefined;
}

/** `#votes` counts as full at this many times `voteAheadSlotsMax` votes. See `#slotMax`. */
const voteWindowsMax = 3;
/** The most votes moved to the backlog per 2a. A 2a adds one vote, so moving two frees memory. */
const backlogSlotsPer2a = 2;
/**
 * Decided votes that closely follow a missing slot stay in memory. Their total size is limited to
 * this multiple of `replyValueBytesMax`. See `moveVotesToBacklog`.
 */
const nearGapBytesFactor = 16;

export class Acceptor {
  readonly #options: AcceptorOptions;
  readonly #learner: Learner;
  /** The newest vote in each slot above `learner.dispatchedThrough`. */
  readonly #votes: Map<Slot, Vote>;
  readonly #lostVotes: Map<Slot, Ballot>;
  #promised: Ballot;
  #firstSlot: Slot;
  #forgottenThrough = 0;
  /** The last result of `watermark()`. The next call resumes its scan from there. */
  #lastWatermark = { ballot: zeroBallot, base: 0, through: 0 };

  constructor(options: AcceptorOptions) {
    this.#options = options;
    this.#learner = options.learner;
    this.#promised = options.promised;
    this.#firstSlot = options.firstSlot;
    const isCurrent = (ballot: Ballot): boolean => ballot.configuration === options.configuration;
    this.#votes = new Map([...options.votes].filter(([, vote]) => isCurrent(vote.ballot)));
    this.#lostVotes = new Map([...options.lost].filter(([, ballot]) => isCurrent(ballot)));
    this.forgetDispatchedVotes();
  }

  get promised(): Ballot {
    return this.#promised;
  }

  get firstSlot(): Slot {
    return this.#firstSlot;
  }

  get votes(): ReadonlyMap<Slot, Vote> {
    return this.#votes;
  }

  get lostVotes(): ReadonlyMap<Slot, Ballot> {
    return this.#lostVotes;
  }

  /**
   * Promises a higher ballot and reports the local votes and decided values. Answers a repeated 1a
   * with another 1b, once earlier writes are durable. Returns false if it sent a nack instead.
   */
  on1a(from: ReplicaId, message: Phase1a, out: Outbox): boolean {
    const before = old(() => this.#capture());
    const outboxStart = old(() => out.length);
    const isPromised = this.#handle1a(from, message, out);
    ensuresAll(on1aClauses, () => {
      return { message, before, after: this.#capture(), effects: out.effectsSince(outboxStart) };
    });
    return isPromised;
  }

  #handle1a(from: ReplicaId, { ballot, bytesMax, fromSlot }: Phase1a, out: Outbox): boolean {
    const order = compareBallots(ballot, this.#promised);
    if (order < 0) {
      out.send(from, { kind: 'nack', ballot, promised: this.#promised });
      return false;
    }
    const records: LogRecord[] = order > 0 ? [{ kind: 'promise', ballot }] : [];
    this.#promised = ballot;
    const replyBytesMax = Math.min(bytesMax, this.#options.replyValueBytesMax);
    out.persist(records, [this.#create1b(ballot, fromSlot, replyBytesMax)]);
    return true;
  }

  /**
   * Promises this replica's own ballot. Once the promise is durable, sends the 1a to `others` and a
   * 1b to this replica. That 1b has no size limit, because it does not cross the network.
   */
  promiseOwnBallot(message: Phase1a, others: readonly ReplicaId[], out: Outbox): void {
    const { configuration, self } = this.#options;
    const { ballot, fromSlot } = message;
    requires(
      () => compareBallots(ballot, this.#promised) > 0,
      'campaign-1: above the promise (P1)',
    );
    requires(() => ballot.proposer === self, 'campaign-2: the ballot is this replica’s own');
    requires(() => ballot.configuration === configuration, 'campaign-3: same configuration (R6)');
    this.#promised = ballot;
    const sendsAfterWrite: Send<DurableMessage>[] = others.map((to) => ({ to, message }));
    sendsAfterWrite.push(this.#create1b(ballot, fromSlot, /* bytesMax */ Infinity));
    out.persist([{ kind: 'promise', ballot }], sendsAfterWrite);
    ensures(() => sameBallot(this.#promised, ballot), 'campaign-4: the ballot is promised (P1)');
  }

  on2a(from: ReplicaId, message: Phase2a, out: Outbox): void {
    const { configuration } = this.#options;
    const { ballot, base, slot } = message;
    requires(() => ballot.configuration === configuration, '2a-24: same configuration (R1)');
    requires(() => slot >= base, '2a-25: the slot is not below the base (P6)');
    const before = old(() => this.#capture());
    const decided = old(() => this.#learner.decidedValue(slot));
    const outboxStart = old(() => out.length);
    const slotMax = this.#slotMax(message);
    this.#handle2a(from, message, slotMax, out);
    ensuresAll(on2aClauses, () => {
      const effects = out.effectsSince(outboxStart);
      return { message, decided, slotMax, before, after: this.#capture(), effects };
    });
  }

  #handle2a(from: ReplicaId, message: Phase2a, slotMax: Slot, out: Outbox): void {
    const { ballot, base, slot, value } = message;
    if (compareBallots(ballot, this.#promised) < 0) {
      out.send(from, { kind: 'nack', ballot, promised: this.#promised });
      return;
    }
    if (this.#learner.isDecided(slot)) this.#on2aWhenDecided(from, message, out);
    else if (slot <= slotMax) this.vote(ballot, base, slot, value, out);
  }

  /**
   * Returns the highest slot to vote in. The voting window is `voteAheadSlotsMax` slots long, and
   * normally starts after the last dispatched slot. To let a member vote while it catches up, the
   * start of the window moves past:
   * 1. Slots of earlier configurations.
   * 2. Slots below the base.
   * 3. Slots that this 2a reports as decided, if this acceptor voted in them in the same ballot.
   *
   * For example, with a window of 100 and slot 10 dispatched, the limit is 110. A base of 501
   * raises it to 600. Once slots 501 to 550 are voted in and reported as decided, it is 650.
   *
   * Cases 2 and 3 apply only while `#votes` has room, which bounds the memory that votes use.
   */
  #slotMax({ ballot, base, decidedThrough, slot }: Phase2a): Slot {
    const { configurationFirstSlot = 1, voteAheadSlotsMax } = this.#options;
    const start = Math.max(this.#learner.dispatchedThrough, configurationFirstSlot - 1);
    const hasRoom = this.#votes.size < voteWindowsMax * voteAheadSlotsMax || this.#votes.has(slot);
    if (slot <= start + voteAheadSlotsMax || !hasRoom) return start + voteAheadSlotsMax;
    const votedAndDecidedThrough = Math.min(decidedThrough, this.watermark(ballot, base));
    return Math.max(start, base - 1, votedAndDecidedThrough) + voteAheadSlotsMax;
  }

  /** Frees memory by moving a few votes to the backlog, if they are decided but follow a gap. */
  moveVotesToBacklog(out: Outbox): void {
    const learner = this.#learner;
    if (learner.knownThrough <= learner.dispatchedThrough) return;
    const { replyValueBytesMax, voteAheadSlotsMax } = this.#options;
    const nearThrough = learner.dispatchedThrough + voteAheadSlotsMax;
    let bytes = 0;
    let count = 0;
    for (const [slot, vote] of this.#votes) {
      bytes += vote.value.bytes.length;
      // Keep the votes just after the gap in memory. A short gap is soon filled, and moving a vote
      // means writing its value to the log again.
      const isNear = slot <= nearThrough && bytes <= nearGapBytesFactor * replyValueBytesMax;
      if (isNear || !learner.tryAddToBacklog(slot, vote, out)) continue;
      this.forget(slot);
      count += 1;
      if (count === backlogSlotsPer2a) return;
    }
  }

  /** Votes in `ballot`, which is at or above the promise. Sends the 2b once the vote is durable. */
  vote(ballot: Ballot, base: Slot, slot: Slot, value: Value, out: Outbox): void {
    requires(
      () => compareBallots(ballot, this.#promised) >= 0,
      'vote-1: not below the promise (P1)',
    );
    requires(() => !this.#learner.isDecided(slot), 'vote-2: not in a decided slot (P1)');
    requires(() => slot >= base, 'vote-3: not below the base (P6)');
    const previousVote = this.#votes.get(slot);
    if (previousVote !== undefined && sameBallot(previousVote.ballot, ballot)) {
      if (sameValue(previousVote.value, value)) return this.acknowledge(ballot, base, out);
      const reason = `rejected a second value for slot ${slot} in the same ballot`;
      return out.add({ kind: 'violation', reason });
    }
    // Record the vote and raise the promise, so that no lower ballot can be promised later.
    const vote: Vote = { ballot, value };
    this.#promised = ballot;
    this.#votes.set(slot, vote);
    this.#lostVotes.delete(slot);
    out.persist([{ kind: 'vote', slot, vote }], [this.#create2b(ballot, base)]);
    ensures(() => sameBallot(this.#promised, ballot), 'vote-4: a vote raises the promise (P1)');
    ensures(() => this.#votes.get(slot)?.value === value, 'vote-5: the vote is retained');
  }

  /** Answers a heartbeat or a repeated 2a with a 2b, once all earlier writes are durable. */
  acknowledge(ballot: Ballot, base: Slot, out: Outbox): void {
    out.persist([], [this.#create2b(ballot, base)]);
  }

  /**
   * Returns the highest slot that a 2b may acknowledge. Every slot from `base` through the returned
   * slot is decided or has a vote in `ballot`.
   */
  watermark(ballot: Ballot, base: Slot): Slot {
    const isCached =
      sameBallot(this.#lastWatermark.ballot, ballot) && this.#lastWatermark.base === base;
    const { dispatchedThrough } = this.#learner;
    let through = Math.max(base - 1, dispatchedThrough, isCached ? this.#lastWatermark.through : 0);
    while (this.#isDecidedOrVoted(ballot, through + 1))
      through = this.#endOfBacklogRange(through + 1);
    if (isCached) this.#lastWatermark.through = through;
    else this.#lastWatermark = { ballot, base, through };
    ensures(
      () => this.#isRangeDecidedOrVoted(ballot, Math.max(base, dispatchedThrough + 1), through),
      'watermark-1: every slot from the base on is decided or has a vote in the ballot (P6)',
    );
    return through;
  }

  /** Drops the vote in a slot whose decided value has been written to the log. */
  forget(slot: Slot): void {
    requires(() => this.#learner.isDecided(slot), 'forget-1: the slot is decided (P11)');
    this.#votes.delete(slot);
    this.#lostVotes.delete(slot);
  }

  /** Drops the votes in dispatched slots, whose values are in the log and the learner's cache. */
  forgetDispatchedVotes(): void {
    const through = this.#learner.dispatchedThrough;
    // Iterate over the newly dispatched slots or over the map, whichever is smaller.
    if (through - this.#forgottenThrough <= this.#votes.size) {
      for (let s = this.#forgottenThrough + 1; s <= through; s += 1) this.#votes.delete(s);
    } else {
      for (const s of this.#votes.keys()) if (s <= through) this.#votes.delete(s);
    }
    if (through - this.#forgottenThrough <= this.#lostVotes.size) {
      for (let s = this.#forgottenThrough + 1; s <= through; s += 1) this.#lostVotes.delete(s);
    } else if (this.#lostVotes.size > 0) {
      for (const s of this.#lostVotes.keys()) if (s <= through) this.#lostVotes.delete(s);
    }
    this.#forgottenThrough = through;
    ensures(
      () => [...this.#votes.keys(), ...this.#lostVotes.keys()].every((s) => s > through),
      'forget-2: no votes remain for dispatched slots',
    );
  }

  truncate(newFirstSlot: Slot): void {
    const { dispatchedThrough } = this.#learner;
    requires(
      () => newFirstSlot <= dispatchedThrough + 1,
      'truncate-1: only dispatched slots (P11)',
    );
    const previous = old(() => this.#capture());
    this.#firstSlot = Math.max(this.#firstSlot, newFirstSlot);
    ensures(() => this.#firstSlot >= previous.firstSlot, 'truncate-2: firstSlot never decreases');
    ensures(
      () => this.#isUnchangedAbove(previous, previous.dispatchedThrough),
      'truncate-3: the promise and the votes are unchanged (P11)',
    );
  }

  /** Called after a snapshot of `slot` has been loaded into the state machine. */
  onSnapshotInstalled(slot: Slot): void {
    const { dispatchedThrough } = this.#learner;
    requires(() => slot <= dispatchedThrough, 'install-1: the slot counts as dispatched (R8)');
    const previous = old(() => this.#capture());
    this.#firstSlot = Math.max(this.#firstSlot, slot + 1);
    this.forgetDispatchedVotes();
    ensures(
      () => this.#isUnchangedAbove(previous, dispatchedThrough),
      'install-2: the promise and later votes are unchanged (P11)',
    );
  }

  #capture(): AcceptorState {
    return captureAcceptorState(this, this.#learner);
  }

  #isUnchangedAbove({ lost, promised, votes }: AcceptorState, through: Slot): boolean {
    const isUnchanged = (slot: Slot): boolean =>
      this.#votes.get(slot) === votes.get(slot) && this.#lostVotes.get(slot) === lost.get(slot);
    const later = [...votes.keys(), ...lost.keys()].filter((slot) => slot > through);
    return sameBallot(this.#promised, promised) && later.every(isUnchanged);
  }

  /** Handles a 2a for a decided slot. If the values differ, replies with the decided value. */
  #on2aWhenDecided(from: ReplicaId, { ballot, base, slot, value }: Phase2a, out: Outbox): void {
    const decided = this.#learner.decidedValue(slot);
    if (decided !== undefined && !sameValue(decided, value)) {
      const decidedThrough = this.#learner.dispatchedThrough;
      out.send(from, {
        kind: 'learn-reply',
        fromSlot: slot,
        values: [decided],
        firstSlot: this.#firstSlot,
        decidedThrough,
      });
      return;
    }
    this.acknowledge(ballot, base, out);
  }

  #isRangeDecidedOrVoted(ballot: Ballot, from: Slot, through: Slot): boolean {
    for (let slot = from; slot <= through; slot = this.#endOfBacklogRange(slot) + 1)
      if (!this.#isDecidedOrVoted(ballot, slot)) return false;
    return true;
  }

  /**
   * Returns the end of the backlog range that contains `slot`, or `slot` if there is no such range.
   */
  #endOfBacklogRange(slot: Slot): Slot {
    return this.#learner.backlog.endOfRangeAt(slot) ?? slot;
  }

  #isDecidedOrVoted(ballot: Ballot, slot: Slot): boolean {
    if (this.#learner.isDecided(slot)) return true;
    const vote = this.#votes.get(slot);
    return vote !== undefined && sameBallot(vote.ballot, ballot);
  }

  #create2b(ballot: Ballot, base: Slot): Send<DurableMessage> {
    const through = this.watermark(ballot, base);
    const payload = this.#options.userData?.votePayload ?? 0n;
    return { to: ballot.proposer, message: { kind: '2b', ballot, through, payload } };
  }

  /** Builds a 1b that reports the slots from `fromSlot` on, up to `bytesMax` bytes of values. */
  #create1b(ballot: Ballot, fromSlot: Slot, bytesMax: number): Send<DurableMessage> {
    const allReports = this.#collectReports(fromSlot);
    const reports = allReports.slice(0, countReportsThatFit(allReports, bytesMax));
    const message: Phase1b = {
      kind: '1b',
      ballot,
      fromSlot,
      nextSlot: allReports[reports.length]?.slot,
      firstSlot: this.#firstSlot,
      decidedThrough: this.#learner.dispatchedThrough,
      reports,
    };
    return { to: ballot.proposer, message };
  }

  #collectReports(fromSlot: Slot): SlotReport[] {
    const first = Math.max(fromSlot, this.#learner.dispatchedThrough + 1);
    const bySlot = new Map<Slot, SlotReport>();
    for (const [slot, ballot] of this.#lostVotes) bySlot.set(slot, { slot, state: 'lost', ballot });
    for (const [slot, { ballot, value }] of this.#votes) {
      const lost = this.#lostVotes.get(slot);
      // Report the lost vote if its ballot is higher, since its value may have been different.
      if (lost !== undefined && compareBallots(ballot, lost) < 0) continue;
      bySlot.set(slot, { slot, state: 'voted', ballot, value });
    }
    for (const [slot, value] of this.#learner.undispatched) {
      bySlot.set(slot, { slot, state: 'decided', value });
    }
    const { backlog } = this.#learner;
    const reports = [...bySlot.values()].filter(({ slot }) => slot >= first && !backlog.has(slot));
    for (const { from, through } of backlog.ranges) {
      if (through >= first) reports.push({ slot: Math.max(from, first), state: 'logged', through });
    }
    return reports.sort((a, b) => a.slot - b.slot);
  }
}

/**
 * The size assumed for a report without a value. It must not be zero, because after damage to the
 * log there can be enough `lost` reports to overflow a frame.
 */
const emptyReportBytes = 64;

/** Counts the leading reports whose values fit in `bytesMax`. Always includes the first report. */
function countReportsThatFit(reports: readonly SlotReport[], bytesMax: number): number {
  let bytes = 0;
  const firstExcess = reports.findIndex((report, i) => {
    bytes += 'value' in report ? report.value.bytes.length : emptyReportBytes;
    return i > 0 && bytes > bytesMax;
  });
  return firstExcess < 0 ? reports.length : firstExcess;
}
