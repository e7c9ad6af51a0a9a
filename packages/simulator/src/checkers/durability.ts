/** Checks that no promise, vote or lease grant is sent before it is durable on the sender. */
import type { Ballot, Slot } from '@rsl/core';
import { decodeMessage } from '@rsl/core/internal';
import {
  compareBallots,
  formatBallot,
  type Phase1b,
  type Phase2b,
  readFrame,
  sameBallot,
  zeroBallot,
} from '@rsl/core/protocol';
import type { DataDirectory } from '../nodes/data-directory.ts';
import type { ObservedLog } from '../nodes/observed-log.ts';
import { check } from './check.ts';
import type { DecisionChecker } from './decisions.ts';

/** The wire codes of 1a, 1b, 2a, 2b, heartbeat and lease-grant. */
const checkedKinds = new Set([1, 2, 3, 4, 6, 12]);
const [channelOffset, kindOffset] = [2, 3];
const paxosChannel = 0;

type ReportedVote = Extract<Phase1b['reports'][number], { readonly state: 'voted' }>;

/** A member's highest 2b in a ballot. A 2b acknowledges the ballot's slots up to `through`. */
interface Highest2b {
  ballot: Ballot;
  through: Slot;
}

export class DurabilityChecker {
  readonly #decisions: DecisionChecker;
  /** For each ballot, every `base` (first slot to vote in) that its leader has sent. */
  readonly #bases = new Map<string, Set<Slot>>();
  readonly #highest2bs = new Map<number, Highest2b>();
  /** The lease duration that each ballot's heartbeats request. */
  readonly #leaseDurationsMs = new Map<string, number>();
  /** The members that have sent a heartbeat. */
  readonly leaders = new Set<number>();
  #cachedKey = { ballot: zeroBallot, key: formatBallot(zeroBallot) };

  constructor(decisions: DecisionChecker) {
    this.#decisions = decisions;
  }

  onFrame(from: number, data: DataDirectory, frame: Uint8Array): void {
    if (frame[channelOffset] !== paxosChannel || !checkedKinds.has(frame[kindOffset] ?? 0)) return;
    this.#onMessage(from, data, decodeMessage(readFrame(frame)));
  }

  #onMessage(from: number, data: DataDirectory, message: ReturnType<typeof decodeMessage>): void {
    const { log } = data;
    switch (message?.kind) {
      case '1a':
        return this.#checkPromise(from, message.ballot, '1a');
      case '1b':
        this.#checkPromise(from, message.ballot, '1b');
        return this.#checkReports(from, log, message);
      case '2a':
        this.#onBase(message.ballot, message.base);
        return this.#decisions.onProposed(message.ballot, message.slot, message.value.checksum);
      case '2b':
        return this.#check2b(from, data, message);
      case 'lease-grant':
        return this.#checkGrant(from, log, message.ballot);
      case 'heartbeat':
        this.leaders.add(from);
        if (message.leaseMs > 0)
          this.#leaseDurationsMs.set(this.#ballotKey(message.ballot), message.leaseMs);
        return this.#onBase(message.ballot, message.base);
      default:
    }
  }

  /**
   * Records `base`, the first slot in which the leader needs a follower's vote. When a leader
   * raises `base`, the slot just before it must be decided.
   */
  #onBase(ballot: Ballot, base: Slot): void {
    const key = this.#ballotKey(ballot);
    const bases = this.#bases.get(key);
    if (bases === undefined) {
      this.#bases.set(key, new Set([base]));
      return;
    }
    if (bases.has(base)) return;
    check(this.#decisions.decidedChecksumOf(base - 1) !== undefined, () => {
      return `ballot ${key} raised a follower's base to ${base}, past an undecided slot`;
    });
    bases.add(base);
  }

  /** Returns a map key for `ballot`. The last key is cached, because the ballot rarely changes. */
  #ballotKey(ballot: Ballot): string {
    if (!sameBallot(ballot, this.#cachedKey.ballot))
      this.#cachedKey = { ballot, key: formatBallot(ballot) };
    return this.#cachedKey.key;
  }

  /** Checks that the lease duration is durable, so that the grant is honored after a restart. */
  #checkGrant(from: number, log: ObservedLog, ballot: Ballot): void {
    const leaseMs = this.#leaseDurationsMs.get(this.#ballotKey(ballot)) ?? Infinity;
    check(log.leaseMs >= leaseMs, () => {
      return `member ${from} granted ${leaseMs} ms, but only ${log.leaseMs} is durable`;
    });
  }

  #checkPromise(from: number, ballot: Ballot, kind: string): void {
    const durable = this.#decisions.highestPromiseOf(from);
    check(compareBallots(durable, ballot) >= 0, () => {
      const action = `member ${from} sent a ${kind} for ballot ${formatBallot(ballot)}`;
      return `${action}, but only ${formatBallot(durable)} is durable`;
    });
  }

  /** Checks that each vote in a 1b is on disk, or was replaced by a later vote or decided value. */
  #checkReports(from: number, log: ObservedLog, { reports }: Phase1b): void {
    for (const report of reports) {
      if (report.state !== 'voted' || this.#wasTruncated(from, log, report)) continue;
      const stored = log.values.get(report.slot);
      // The slot has no readable value if a decided value replaced the vote and was then corrupted.
      const durable =
        stored === undefined
          ? this.#decisions.hasVoted(from, report.slot, report.ballot)
          : isSameOrNewer(stored.ballot, report.ballot);
      check(durable, () => {
        return `member ${from} reported a vote for slot ${report.slot} that is not durable`;
      });
    }
  }

  /**
   * True if a reported vote was once durable, but has been truncated. That can happen while the 1b
   * waits for the promise's fsync.
   */
  #wasTruncated(from: number, { firstSlot }: ObservedLog, { ballot, slot }: ReportedVote): boolean {
    return slot < firstSlot && this.#decisions.hasVoted(from, slot, ballot);
  }

  /**
   * Checks that each acknowledged slot has a vote in that ballot, a decided value or a snapshot.
   */
  #check2b(from: number, data: DataDirectory, { ballot, through }: Phase2b): void {
    const { log } = data;
    const bases = this.#bases.get(this.#ballotKey(ballot));
    if (bases === undefined) return;
    // A 2b does not say where its range starts, so use the highest base that is possible. If the
    // leader has sent the bases 1, 5 and 20, a 2b through slot 9 covers at least slots 5 to 9.
    let base = 0;
    for (const sentBase of bases) if (sentBase <= through + 1) base = Math.max(base, sentBase);
    const highest = this.#highest2bs.get(from) ?? { ballot, through: base - 1 };
    if (!sameBallot(highest.ballot, ballot)) Object.assign(highest, { ballot, through: base - 1 });
    if (through <= highest.through) {
      this.#highest2bs.set(from, highest);
      return;
    }
    const snapshotSlot = Math.max(0, ...data.durableSnapshotSlots);
    for (
      let slot = Math.max(snapshotSlot, highest.through, base - 1) + 1;
      slot <= through;
      slot += 1
    ) {
      const stored = log.values.get(slot);
      const hasVoted = this.#decisions.hasVoted(from, slot, ballot);
      const hasDecidedValue = stored !== undefined && stored.ballot === undefined;
      const isDecided = this.#decisions.decidedChecksumOf(slot) !== undefined;
      // Treat a truncated slot as stored: it was durable in a snapshot, even if a fault has since
      // destroyed that snapshot.
      const wasStored = stored !== undefined || slot < log.firstSlot;
      check(hasVoted || hasDecidedValue || (isDecided && wasStored), () => {
        const action = `member ${from} sent a 2b for ballot ${formatBallot(ballot)}`;
        return `${action} through slot ${through}, but has no durable vote for ${slot}`;
      });
    }
    this.#highest2bs.set(from, { ballot, through: Math.max(highest.through, through) });
  }
}

/** True if `stored` is at least `ballot`, or is undefined, which denotes a decided value. */
const isSameOrNewer = (stored: Ballot | undefined, ballot: Ballot): boolean =>
  stored === undefined || compareBallots(stored, ballot) >= 0;
