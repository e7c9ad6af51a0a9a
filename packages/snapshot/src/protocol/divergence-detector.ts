/**
 * Detects members whose states differ. All members compute a digest of their state at the same
 * slots and broadcast it. If a quorum reports the same digest, that digest is taken as correct. The
 * *verdict* says who is wrong: `this-replica`, `other-replica`, or `unknown` until there is such a
 * quorum.
 */
import { highestLimits, Quorum } from '@rsl/core/internal';
import type { Membership, ReplicaId, Slot } from '@rsl/core';
import type {
  DigestsMessage,
  DivergenceVerdict,
  StateDifference,
  StateDigest,
} from '../messages.ts';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import { recentDigestsMax } from './snapshot-codec.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';

/** Bounds the number of peers whose digests are stored. No member has this many. */
const { membersMax } = highestLimits;

export interface DivergenceDetectorContext {
  readonly self: ReplicaId;
  readonly options: Pick<SnapshotProtocolOptions, 'digestWaitMs' | 'queryIntervalMs'>;
  readonly peers: () => Iterable<ReplicaId>;
  readonly membership: () => Membership;
  readonly runtimeDifferenceTo: (members: readonly ReplicaId[]) => string | undefined;
}

export class DivergenceDetector {
  readonly #context: DivergenceDetectorContext;
  #localDigests: readonly StateDigest[] = [];
  readonly #peerDigests = new Map<ReplicaId, readonly StateDigest[]>();
  /** The slot whose digest this replica is computing; 0 if none. */
  #hashingSlot: Slot = 0;
  #difference: StateDifference | undefined;
  /** While the verdict is `unknown`: when to stop waiting for more digests. */
  #deadlineMs: number | undefined;
  #isVerdictOverdue = false;
  #requestedAtMs = -Infinity;

  constructor(context: DivergenceDetectorContext) {
    this.#context = context;
  }

  /** True unless this replica is waiting for more digests to reach a verdict. */
  get isIdle(): boolean {
    return this.#deadlineMs === undefined || this.#isVerdictOverdue;
  }

  /** Called when this replica starts to compute the digest of `slot`. */
  onHashingStarted(slot: Slot): void {
    this.#hashingSlot = slot;
  }

  onLocalDigest(local: StateDigest, nowMs: number, out: SnapshotOutbox): void {
    this.#hashingSlot = 0;
    this.#localDigests = [...this.#localDigests, local].slice(-recentDigestsMax);
    this.#sendDigests(this.#context.peers(), { isRequest: false }, out);
    this.#compare(nowMs, out);
  }

  /** Discards the local digests, because the installed snapshot has replaced the hashed state. */
  onInstalled(nowMs: number, out: SnapshotOutbox): void {
    if (this.#localDigests.length === 0) return;
    this.#localDigests = [];
    this.#sendDigests(this.#context.peers(), { isRequest: false }, out);
    this.#compare(nowMs, out);
  }

  onMessage(from: ReplicaId, message: DigestsMessage, nowMs: number, out: SnapshotOutbox): void {
    if (message.isRequest) this.#sendDigests([from], { isRequest: false }, out);
    if (!this.#peerDigests.has(from) && this.#peerDigests.size >= membersMax)
      this.#evictNonMember();
    this.#peerDigests.set(from, [...message.digests, ...this.#disputedDigestOf(from)]);
    // Extend the deadline while a member is still hashing the disputed slot. Its digest may yet
    // show that this replica is correct.
    if (this.#deadlineMs !== undefined && message.hashingSlot === this.#difference?.slot) {
      this.#deadlineMs = nowMs + this.#context.options.digestWaitMs;
    }
    this.#compare(nowMs, out);
  }

  /** Removed members accumulate in a long run, and must not keep the current members out. */
  #evictNonMember(): void {
    const { members } = this.#context.membership();
    const ids = [...this.#peerDigests.keys()];
    const oldest = ids.find((id) => !members.some((member) => member.id === id));
    this.#peerDigests.delete(oldest ?? (ids[0] as ReplicaId));
  }

  /**
   * Returns the peer's earlier digest for the disputed slot, if the verdict is `unknown`. That
   * digest must be kept: a peer forgets its digests when it restarts, which would otherwise end the
   * dispute without any proof that this replica is correct.
   */
  #disputedDigestOf(peer: ReplicaId): StateDigest[] {
    const isDisputed = this.#difference?.verdict === 'unknown';
    const digest = isDisputed ? this.#digestAt(peer, this.#difference?.slot ?? 0) : undefined;
    return digest === undefined ? [] : [digest];
  }

  /** Exchanges digests, since either side may have missed some, or restarted with a new state. */
  onConnected(peer: ReplicaId, out: SnapshotOutbox): void {
    if (this.#localDigests.length === 0 && !this.#peerDigests.has(peer)) return;
    this.#sendDigests([peer], { isRequest: true }, out);
  }

  /**
   * While states differ, periodically compares the digests again, because a membership change can
   * alter the verdict. If the verdict is `unknown`, also requests the peers' digests, in case a
   * message was lost.
   */
  onTick(nowMs: number, out: SnapshotOutbox): void {
    if (this.#difference === undefined) return;
    if (nowMs - this.#requestedAtMs < this.#context.options.queryIntervalMs) return;
    this.#requestedAtMs = nowMs;
    this.#compare(nowMs, out);
    if (this.#deadlineMs !== undefined)
      this.#sendDigests(this.#context.peers(), { isRequest: true }, out);
  }

  #sendDigests(
    peers: Iterable<ReplicaId>,
    { isRequest }: { isRequest: boolean },
    out: SnapshotOutbox,
  ) {
    const [digests, hashingSlot] = [this.#localDigests, this.#hashingSlot];
    for (const peer of peers) out.send(peer, { kind: 'digests', digests, hashingSlot, isRequest });
  }

  #compare(nowMs: number, out: SnapshotOutbox): void {
    const difference = this.#findDifference();
    if (!isSameDifference(difference, this.#difference)) {
      const runtimeDifference = this.#context.runtimeDifferenceTo(difference?.others ?? []);
      out.sendToApplication(
        difference
          ? { kind: 'diverged', ...difference, runtimeDifference }
          : { kind: 'divergence-ended' },
      );
    }
    this.#difference = difference;
    if (difference?.verdict !== 'unknown') {
      this.#deadlineMs = undefined;
      this.#isVerdictOverdue = false;
      return;
    }
    this.#deadlineMs ??= nowMs + this.#context.options.digestWaitMs;
    const { voters } = new Quorum(this.#context.membership());
    const hasAllDigests = voters.every((id) => this.#digestAt(id, difference.slot) !== undefined);
    if (this.#isVerdictOverdue || (nowMs < this.#deadlineMs && !hasAllDigests)) return;
    this.#isVerdictOverdue = true;
    out.sendToApplication({ kind: 'divergence-unresolved' });
  }

  /**
   * Returns the most recent difference between this replica's state and other members' states. For
   * example, with digests at slots 100 and 200:
   * - A member that differs at 100 but agrees at 200 is not reported.
   * - However, if a quorum shares another digest at 100, this replica is reported as wrong, unless
   *   a quorum agrees with it at 200.
   */
  #findDifference(): StateDifference | undefined {
    const quorum = new Quorum(this.#context.membership());
    const comparedAtLaterSlot = new Set<ReplicaId>();
    let hasQuorumAgreed = false;
    let latest: StateDifference | undefined;
    for (const local of this.#localDigests.toReversed()) {
      const { slot } = local;
      const { agreeing, differing } = this.#partition(local);
      const differingIds = differing.map(([id]) => id).sort((a, b) => a - b);
      hasQuorumAgreed ||= quorum.isMetBy(agreeing);
      const verdict: DivergenceVerdict = hasQuorumAgreed
        ? 'other-replica'
        : verdictOf(differing, quorum);
      if (verdict === 'this-replica') return { slot, verdict, others: differingIds };
      const others = differingIds.filter((id) => !comparedAtLaterSlot.has(id));
      if (others.length > 0) latest ??= { slot, verdict, others };
      for (const id of [...agreeing, ...differingIds]) comparedAtLaterSlot.add(id);
    }
    return latest;
  }

  /**
   * Splits members by whether their digest equals `local`. Skips members whose digest is missing or
   * has a different format version (`layout`).
   */
  #partition(local: StateDigest): { agreeing: Set<ReplicaId>; differing: [ReplicaId, string][] } {
    const agreeing = new Set<ReplicaId>();
    const differing: [ReplicaId, string][] = [];
    for (const { id } of this.#context.membership().members) {
      const other = this.#digestAt(id, local.slot);
      if (other?.layout !== local.layout) continue;
      if (other.digest === local.digest) agreeing.add(id);
      else differing.push([id, other.digest]);
    }
    return { agreeing, differing };
  }

  #digestAt(id: ReplicaId, slot: Slot): StateDigest | undefined {
    const digests = id === this.#context.self ? this.#localDigests : this.#peerDigests.get(id);
    return digests?.find((entry) => entry.slot === slot);
  }
}

/** Returns 'this-replica' if the differing members include a quorum with equal digests. */
function verdictOf(differing: readonly [ReplicaId, string][], quorum: Quorum): DivergenceVerdict {
  for (const [, digest] of differing) {
    const ids = differing.filter(([, other]) => other === digest).map(([id]) => id);
    if (quorum.isMetBy(new Set(ids))) return 'this-replica';
  }
  return 'unknown';
}

const isSameDifference = (a?: StateDifference, b?: StateDifference): boolean =>
  a?.slot === b?.slot && a?.verdict === b?.verdict && a?.others.join() === b?.others.join();
