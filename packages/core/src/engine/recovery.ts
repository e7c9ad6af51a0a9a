/** Scans the log at startup and rebuilds the state that the protocol resumes from. */
import { unreachable } from '@rsl/contracts';
import { copyBytes } from '@rsl/bytes';
import { OutcomeCollector, type RecordedOutcomes } from '../codec/recorded-outcomes.ts';
import { CorruptionError } from '../errors/errors.ts';
import { type Ballot, compareBallots, higherBallot, zeroBallot } from '../paxos/ballot.ts';
import { SlotRanges } from '../paxos/learning/slot-ranges.ts';
import type {
  LogRecord,
  RecordedDivergence,
  RecordedLimit,
  StoreVersion,
} from '../paxos/log-record.ts';
import type { Membership } from '../paxos/membership.ts';
import type { RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import { type Value, valueKindOf } from '../paxos/value.ts';
import type { Vote } from '../paxos/vote.ts';
import type { LogInfo, LogStore, VoteBounds } from '../ports/log-store.ts';

export interface RecoveredState {
  readonly info: LogInfo;
  /** The Paxos state, including the promise, votes and decisions. */
  readonly restored: RestoredState;
  /** The newest configuration in the log, or undefined if the replica never joined one. */
  readonly membership: Membership | undefined;
  /**
   * The initial membership that the replica accepted during group creation. It accepts at most one.
   */
  readonly acceptedMembership: Membership | undefined;
  readonly startCount: number; // How many times a replica has started on this log before.
  readonly lastStartNonce: number; // The random nonce of the previous start, or 0 if none.
  readonly executionLimit?: RecordedLimit | undefined;
  /** How far each peer's log had advanced at its last report. Used to detect a rolled-back log. */
  readonly storeVersions: readonly StoreVersion[];
  /** The slots that an operator chose not to execute, in ascending order. */
  readonly skippedSlots: readonly Slot[];
  /** See `SkippedSlotsRecord.pending`. */
  readonly pendingSkips?: readonly Slot[];
  /** Set if the replica's state differed from another member's, and this is still unresolved. */
  readonly recordedDivergence: RecordedDivergence | undefined;
  /** What executing the slots produced originally. */
  readonly outcomes?: RecordedOutcomes;
}

/** How many slots past the decided prefix may have their decided values loaded into memory. */
const loadedSlotsMax = 64;
/**
 * The most slots that a *lost tail* (durable records missing from the end of the log) may span.
 * Recovery fails above this limit, because tracking each slot takes memory.
 */
const lostTailSlotsMax = 1_000_000;

/**
 * Scans the log and loads the votes and values of the slots above its decided prefix.
 *
 * The prefix ends before the first corrupt ("lost") slot. If slots 1 to 10 are decided and slot 4
 * is corrupt, the prefix ends at 3, and the replica fetches slot 4 from a peer. Slots 5 to 10 go
 * into the *backlog*: the decided slots whose values stay on disk until they can be executed.
 */
export async function recoverLog(log: Pick<LogStore, 'recover'>): Promise<RecoveredState> {
  const scan = new RecoveryScan();
  const info = await log.recover((record) => scan.visit(record));
  // A group that was created from a backup has no log for the slots in that backup.
  const firstSlot = Math.max(info.firstSlot, (scan.membership?.initialState?.slot ?? 0) + 1);
  // Treat truncated slots as decided, even if their `decided-through` record never became durable.
  scan.decideThrough(firstSlot - 1);
  const { votes, decided, decidedThrough, leaseMs, membership, acceptedMembership } = scan;
  // A vote with a corrupt value was still cast, so its ballot counts as promised.
  const promised = [...info.damaged.values()].reduce(higherBallot, scan.promised);
  const lostVotes = new Map([...info.damaged].filter(([slot]) => slot >= firstSlot));
  let firstMissing = decidedThrough + 1; // The first slot that is corrupt or not marked decided.
  for (const slot of lostVotes.keys()) firstMissing = Math.min(firstMissing, slot);
  scan.backlog.add(firstMissing + 1, decidedThrough);
  for (const slot of lostVotes.keys()) scan.backlog.delete(slot);
  if (info.lostTail !== undefined) addLostTail(lostVotes, info.lostTail, scan);
  const { startCount, lastStartNonce, storeVersions } = scan;
  const slots = { firstSlot, decidedThrough: firstMissing - 1, backlog: scan.backlog.ranges };
  return {
    info,
    restored: { promised, votes, decided, lost: lostVotes, leaseMs, ...slots },
    membership,
    acceptedMembership,
    startCount,
    lastStartNonce,
    // A lost tail may have held the record that lifted the limit.
    executionLimit: info.lostTail === undefined ? scan.executionLimit : undefined,
    storeVersions,
    outcomes: scan.outcomes.outcomes,
    skippedSlots: scan.skippedSlots,
    pendingSkips: scan.pendingSkips,
    recordedDivergence: scan.recordedDivergence,
  };
}

/** Adds to `lost` each slot whose newest vote may have been in the lost tail of the log. */
function addLostTail(
  lost: Map<Slot, Ballot>,
  { through, ballot }: VoteBounds,
  { backlog, votes, decided, decidedThrough }: RecoveryScan,
): void {
  if (through - decidedThrough > lostTailSlotsMax) {
    const problem = `the log has lost slots ${decidedThrough + 1} to ${through}`;
    const unknownOffset = 0;
    throw new CorruptionError(
      'log',
      unknownOffset,
      `${problem}, and at most ${lostTailSlotsMax} can be repaired`,
    );
  }
  for (let slot = decidedThrough + 1; slot <= through; slot += 1) {
    const vote = votes.get(slot);
    // A surviving vote in a lower ballot may have been superseded by a vote that is now lost.
    const hasNewestVote = vote !== undefined && compareBallots(vote.ballot, ballot) >= 0;
    if (backlog.has(slot)) continue;
    if (hasNewestVote || decided.has(slot)) continue;
    lost.set(slot, higherBallot(ballot, lost.get(slot) ?? ballot));
  }
}

/** Folds the records of a log into their combined state. */
class RecoveryScan {
  readonly votes = new Map<Slot, Vote>();
  readonly decided = new Map<Slot, Value>();
  readonly backlog = new SlotRanges();
  readonly outcomes = new OutcomeCollector();
  promised: Ballot = zeroBallot;
  decidedThrough: Slot = 0;
  membership: Membership | undefined;
  acceptedMembership: Membership | undefined;
  startCount = 0;
  lastStartNonce = 0;
  executionLimit: RecordedLimit | undefined;
  storeVersions: readonly StoreVersion[] = [];
  leaseMs = 0;
  skippedSlots: readonly Slot[] = [];
  pendingSkips: readonly Slot[] = [];
  recordedDivergence: RecordedDivergence | undefined;

  visit(record: LogRecord): void {
    switch (record.kind) {
      case 'promise':
        this.promised = higherBallot(this.promised, record.ballot);
        return;
      case 'vote':
        return this.#onVote(record.slot, record.vote);
      case 'decided':
        return this.#onDecided(record.slot, record.value);
      case 'decided-through':
        return this.decideThrough(record.slot);
      case 'outcomes':
        return this.outcomes.add(record);
      case 'configuration':
        this.membership = newerMembership(this.membership, record.membership);
        return;
      case 'creation':
        this.acceptedMembership = record.membership;
        return;
      case 'start':
        if (record.count < this.startCount) return;
        this.startCount = record.count;
        this.lastStartNonce = record.nonce;
        this.executionLimit = record.limit;
        return;
      case 'store-versions':
        this.storeVersions = record.storeVersions;
        return;
      case 'lease':
        this.leaseMs = Math.max(this.leaseMs, record.leaseMs);
        return;
      case 'skipped-slots':
        this.skippedSlots = record.slots;
        this.pendingSkips = record.pending ?? [];
        return;
      case 'divergence':
        this.recordedDivergence = record.difference;
        return;
      default:
        unreachable(record);
    }
  }

  /** Marks the slots up to `slot` as decided, and drops their values from memory. */
  decideThrough(slot: Slot): void {
    this.decidedThrough = Math.max(this.decidedThrough, slot);
    this.backlog.deleteThrough(this.decidedThrough);
    for (const bySlot of [this.votes, this.decided]) {
      for (const key of bySlot.keys()) if (key <= this.decidedThrough) bySlot.delete(key);
    }
  }

  #onDecided(slot: Slot, value: Value): void {
    if (slot <= this.decidedThrough) return;
    this.votes.delete(slot);
    // Always load a stop, the value that ends a configuration. A 1b must include that value, or a
    // new leader could propose in the slots after it.
    if (slot <= this.decidedThrough + loadedSlotsMax || valueKindOf(value) === 'stop') {
      this.decided.set(slot, copyValue(value));
      return;
    }
    this.backlog.add(slot);
  }

  #onVote(slot: Slot, { ballot, value }: Vote): void {
    this.promised = higherBallot(this.promised, ballot);
    if (this.backlog.has(slot) || this.decided.has(slot)) return;
    if (slot > this.decidedThrough) this.votes.set(slot, { ballot, value: copyValue(value) });
  }
}

/**
 * Returns the state that the protocol starts from once the state machine has loaded a snapshot of
 * `slot`. Everything up to `slot` counts as decided, even if the log ends earlier or has gaps.
 */
export function advanceToSnapshot(restored: RestoredState, slot: Slot): RestoredState {
  if (slot <= restored.decidedThrough) return restored;
  const afterSnapshot = <T>(bySlot: ReadonlyMap<Slot, T>): ReadonlyMap<Slot, T> =>
    new Map([...bySlot].filter(([key]) => key > slot));
  return {
    ...restored,
    votes: afterSnapshot(restored.votes),
    decided: afterSnapshot(restored.decided),
    lost: afterSnapshot(restored.lost),
    firstSlot: slot + 1,
    decidedThrough: slot,
  };
}

/** Returns a state from which a replica replays only the slots before `slot` at startup. */
export async function deferFrom(
  log: Pick<LogStore, 'read'>,
  restored: RestoredState,
  slot: Slot,
): Promise<RestoredState> {
  const { decidedThrough } = restored;
  if (slot > decidedThrough) return restored;
  const backlog = new SlotRanges(restored.backlog);
  backlog.add(slot, decidedThrough);
  const decided = new Map(restored.decided);
  // If the prefix ends with a stop, a 1b must include that value, so it cannot stay on disk.
  const [last] = await log.read(decidedThrough, decidedThrough, /* bytesMax */ 1);
  if (last !== undefined && valueKindOf(last.value) === 'stop') {
    decided.set(decidedThrough, copyValue(last.value));
    backlog.delete(decidedThrough);
  }
  return { ...restored, decided, decidedThrough: slot - 1, backlog: backlog.ranges };
}

/** Copies a value, because the log reuses its bytes after the visitor returns. */
const copyValue = ({ bytes, checksum }: Value): Value => ({ bytes: copyBytes(bytes), checksum });

function newerMembership(a: Membership | undefined, b: Membership): Membership {
  return a === undefined || b.number > a.number ? b : a;
}
