/** Scans the log at startup and rebuilds the state that the protocol resumes from. */
import { copyBytes } from '../codec/bytes.ts';
import { CorruptionError } from '../errors/errors.ts';
import { missingSlotError } from '../errors/missing-slot.ts';
import { type Ballot, compareBallots, higherBallot, zeroBallot } from '../paxos/ballot.ts';
import type { LogRecord, RecordedDifference, StoreVersion } from '../paxos/log-record.ts';
import type { Membership } from '../paxos/membership.ts';
import type { RestoredState } from '../paxos/protocol.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';
import type { Vote } from '../paxos/vote.ts';
import type { LogInfo, LogStore, StoredValue, VoteBounds } from '../ports/log-store.ts';
import { unreachable } from '../unreachable.ts';

export interface RecoveredState {
  readonly info: LogInfo;
  readonly restored: RestoredState;
  /** The newest configuration in the log, or undefined if the replica never joined one. */
  readonly membership: Membership | undefined;
  /** The initial membership that the replica accepted during bootstrap. It accepts at most one. */
  readonly bootstrapMembership: Membership | undefined;
  readonly startCount: number; // How many times a replica has started on this log before.
  readonly lastStartNonce: number; // The random nonce of the previous start, or 0 if none.
  /** Each peer's last reported start count and log position, to detect a rollback of its log. */
  readonly storeVersions: readonly StoreVersion[];
  /** The slots that are not executed, ascending. `openEngineResources` applies the options. */
  readonly skippedSlots: readonly Slot[];
  /** The difference from another member that was unresolved when the replica last ran. */
  readonly difference: RecordedDifference | undefined;
}

const readBytesMax = 1024 * 1024;
/** Recovery fails if the decided values after a corrupt slot need more memory than this. */
const repairBytesMax = 256 * 1024 * 1024;
/** Recovery fails if a lost tail spans more slots than this, because each slot takes memory. */
const lostTailSlotsMax = 1_000_000;

/**
 * Scans the log and loads the votes and values of the slots above its decided prefix. If a slot is
 * corrupt ("lost"), the prefix ends before it, so that the replica fetches the slot from a peer.
 */
export async function recoverLog(log: Pick<LogStore, 'recover' | 'read'>): Promise<RecoveredState> {
  const scan = new RecoveryScan();
  const info = await log.recover((record) => scan.visit(record));
  // A group that was bootstrapped from a backup has no log for the slots in that backup.
  const firstSlot = Math.max(info.firstSlot, (scan.membership?.initialState?.slot ?? 0) + 1);
  // Truncated slots were decided, even if the record that marked them so never became durable.
  scan.decideThrough(firstSlot - 1);
  const { votes, decided, decidedThrough, leaseMs, membership, bootstrapMembership } = scan;
  // A vote with a corrupt value was still cast, so its ballot counts as promised.
  const promised = [...info.damaged.values()].reduce(higherBallot, scan.promised);
  const lost = new Map([...info.damaged].filter(([slot]) => slot >= firstSlot));
  let gapSlot = decidedThrough + 1; // The first slot that is corrupt or not marked as decided.
  for (const slot of lost.keys()) gapSlot = Math.min(gapSlot, slot);
  for (const { slot, value } of await readIntactValues(log, gapSlot + 1, decidedThrough, lost)) {
    decided.set(slot, value);
  }
  if (info.lostTail !== undefined) addLostTail(lost, info.lostTail, scan);
  const { startCount, lastStartNonce, storeVersions } = scan;
  return {
    info,
    restored: { promised, votes, decided, lost, firstSlot, leaseMs, decidedThrough: gapSlot - 1 },
    membership,
    bootstrapMembership,
    startCount,
    lastStartNonce,
    storeVersions,
    skippedSlots: scan.skippedSlots,
    difference: scan.difference,
  };
}

/** Adds to `lost` each slot whose newest vote may have been in the lost tail of the log. */
function addLostTail(
  lost: Map<Slot, Ballot>,
  { through, ballot }: VoteBounds,
  { votes, decided, decidedThrough }: RecoveryScan,
): void {
  if (through - decidedThrough > lostTailSlotsMax) {
    const problem = `the log has lost slots ${decidedThrough + 1} to ${through}`;
    throw new CorruptionError(
      'log',
      0,
      `${problem}, and at most ${lostTailSlotsMax} can be repaired`,
    );
  }
  for (let slot = decidedThrough + 1; slot <= through; slot += 1) {
    const vote = votes.get(slot);
    // A surviving vote in a lower ballot may have been superseded by a vote that is now lost.
    const hasNewestVote = vote !== undefined && compareBallots(vote.ballot, ballot) >= 0;
    if (hasNewestVote || decided.has(slot)) continue;
    lost.set(slot, higherBallot(ballot, lost.get(slot) ?? ballot));
  }
}

/** Folds the records of a log into their combined state. */
class RecoveryScan {
  readonly votes = new Map<Slot, Vote>();
  readonly decided = new Map<Slot, Value>();
  promised: Ballot = zeroBallot;
  decidedThrough: Slot = 0;
  membership: Membership | undefined;
  bootstrapMembership: Membership | undefined;
  startCount = 0;
  lastStartNonce = 0;
  storeVersions: readonly StoreVersion[] = [];
  leaseMs = 0;
  skippedSlots: readonly Slot[] = [];
  difference: RecordedDifference | undefined;

  visit(record: LogRecord): void {
    switch (record.kind) {
      case 'promise':
        this.promised = higherBallot(this.promised, record.ballot);
        return;
      case 'vote':
        return this.#onVote(record.slot, record.vote);
      case 'decided':
        if (record.slot > this.decidedThrough)
          this.decided.set(record.slot, copyValue(record.value));
        return;
      case 'decided-through':
        return this.decideThrough(record.slot);
      case 'configuration':
        this.membership = newerMembership(this.membership, record.membership);
        return;
      case 'bootstrap':
        this.bootstrapMembership = record.membership;
        return;
      case 'start':
        if (record.count < this.startCount) return;
        this.startCount = record.count;
        this.lastStartNonce = record.nonce;
        return;
      case 'store-versions':
        this.storeVersions = record.storeVersions;
        return;
      case 'lease':
        this.leaseMs = Math.max(this.leaseMs, record.leaseMs);
        return;
      case 'skipped-slots':
        this.skippedSlots = record.slots;
        return;
      case 'divergence':
        this.difference = record.difference;
        return;
      default:
        unreachable(record);
    }
  }

  /** Marks the slots up to `slot` as decided, and drops their values from memory. */
  decideThrough(slot: Slot): void {
    this.decidedThrough = Math.max(this.decidedThrough, slot);
    for (const bySlot of [this.votes, this.decided]) {
      for (const key of bySlot.keys()) if (key <= this.decidedThrough) bySlot.delete(key);
    }
  }

  #onVote(slot: Slot, { ballot, value }: Vote): void {
    this.promised = higherBallot(this.promised, ballot);
    if (slot > this.decidedThrough) this.votes.set(slot, { ballot, value: copyValue(value) });
  }
}

/**
 * Reads the decided values that follow a corrupt slot. They stay in memory, and are reported in 1b
 * messages, until the corrupt slot has been learned again.
 */
async function readIntactValues(
  log: Pick<LogStore, 'read'>,
  from: Slot,
  through: Slot,
  lost: ReadonlyMap<Slot, Ballot>,
): Promise<readonly StoredValue[]> {
  const values: StoredValue[] = [];
  let bytes = 0;
  for (let slot = from; slot <= through; ) {
    if (lost.has(slot)) {
      slot += 1;
      continue;
    }
    let runEnd = slot;
    while (runEnd < through && !lost.has(runEnd + 1)) runEnd += 1;
    const stored = await log.read(slot, runEnd, readBytesMax);
    if (stored.length === 0) throw missingSlotError(slot);
    for (const { value } of stored) bytes += value.bytes.length;
    if (bytes > repairBytesMax) {
      const reason = `the decided values after it exceed the memory limit, ${repairBytesMax} bytes`;
      throw new CorruptionError('log', 0, `slot ${from - 1} cannot be read, and ${reason}`);
    }
    values.push(...stored);
    slot += stored.length;
  }
  return values;
}

/**
 * Returns the state that the protocol starts from once the state machine has loaded a snapshot of
 * `slot`. Everything up to `slot` counts as decided, even if the log ends earlier or has gaps. Sets
 * `isAwaitingSnapshot` if there is a gap between the snapshot and the start of the log.
 */
export function advanceToSnapshot(restored: RestoredState, slot: Slot): RestoredState {
  if (slot < restored.firstSlot - 1) return { ...restored, isAwaitingSnapshot: true };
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

/** Copies a value, because the log reuses its bytes after the visitor returns. */
const copyValue = ({ bytes, checksum }: Value): Value => ({ bytes: copyBytes(bytes), checksum });

function newerMembership(a: Membership | undefined, b: Membership): Membership {
  return a === undefined || b.number > a.number ? b : a;
}
