/**
 * Adaptive batching, after Nagle's algorithm. Each slot costs every replica several wakeups and an
 * fsync, however few commands it holds. After proposing a small batch, the leader therefore waits
 * for the decision, and meanwhile collects commands for the next batch. It waits only if round
 * trips are short. See docs/decisions/0066.
 */
import type { Slot } from '../paxos/slot.ts';

/**
 * The leader does not wait behind a batch with fewer commands than this, because waiting hurts when
 * there are few callers. For example, two callers would take turns, which could double their
 * latency.
 */
const blockingCommandsMin = 8;
/** The leader does not wait behind a batch this large, for which the cost per slot is minor. */
const largeBatchBytes = 64 * 1024;
/**
 * Round trips count as short if any slot in the last `observationMs` was decided in less than this
 * time. An average would be misleading, because it includes the queueing that batching reduces.
 */
const shortRoundTripMs = 2;
const observationMs = 10_000;
/** The leader stops waiting once the batch in flight is this old. */
const waitMsMax = 10;

interface BatchSize {
  readonly bytes: number;
  readonly commands: number;
}

interface Proposal {
  readonly slot: Slot;
  readonly atMs: number;
}

export class BatchPacer {
  /** The latest proposal, if the next batch should wait for it. */
  #blockingProposal: Proposal | undefined;
  /** The proposal whose round trip is being measured. */
  #measuredProposal: Proposal | undefined;
  #decidedThrough: Slot = 0;
  #fastDecisionAtMs = -Infinity;
  /** The last measured time from a proposal to its decision. */
  roundTripMs = 0;

  /** Records a proposal. `isOnlyBatch` is true if this one batch held all queued commands. */
  onProposed(slot: Slot, batch: BatchSize, isOnlyBatch: boolean, nowMs: number): void {
    const proposal = { slot, atMs: nowMs };
    const isSmall = isOnlyBatch && batch.bytes < largeBatchBytes;
    this.#blockingProposal =
      isSmall && batch.commands >= blockingCommandsMin ? proposal : undefined;
    this.#measuredProposal ??= proposal;
  }

  onDecided(through: Slot, nowMs: number): void {
    this.#decidedThrough = through;
    const measured = this.#measuredProposal;
    if (measured === undefined || through < measured.slot) return;
    this.roundTripMs = nowMs - measured.atMs;
    if (this.roundTripMs < shortRoundTripMs) this.#fastDecisionAtMs = nowMs;
    this.#measuredProposal = undefined;
  }

  shouldWait(nowMs: number): boolean {
    const latest = this.#blockingProposal;
    if (latest === undefined || latest.slot <= this.#decidedThrough) return false;
    return nowMs - this.#fastDecisionAtMs < observationMs && nowMs - latest.atMs < waitMsMax;
  }
}
