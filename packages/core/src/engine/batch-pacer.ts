/**
 * Adaptive batching, after Nagle's algorithm. Each slot costs every replica several wakeups and an
 * fsync, however few commands it holds. If round trips are short, the leader therefore lets the
 * next batch grow until a small batch in flight is decided. See docs/decisions/0066.
 */
import type { Slot } from '../paxos/slot.ts';

/** With few callers, waiting would mostly make them take turns, at up to twice the latency. */
const commandsMin = 8;
/** From this size on, the cost of a slot is mostly that of its contents. */
const largeBatchBytes = 64 * 1024;
/**
 * Round trips count as short if any slot was decided this fast within `observationMs`. An average
 * would not do, because it includes the queueing that batching is meant to reduce.
 */
const shortRoundTripMs = 2;
const observationMs = 10_000;
/** The first turn after this time proposes the next batch in any case. */
const waitMsMax = 10;

export interface BatchSize {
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

  /** `isOnlyBatch` is false if the queued commands may have needed more than one batch. */
  onProposed(slot: Slot, batch: BatchSize, isOnlyBatch: boolean, nowMs: number): void {
    const proposal = { slot, atMs: nowMs };
    const isSmall = isOnlyBatch && batch.bytes < largeBatchBytes;
    this.#blockingProposal = isSmall && batch.commands >= commandsMin ? proposal : undefined;
    this.#measuredProposal ??= proposal;
  }

  onDecided(through: Slot, nowMs: number): void {
    this.#decidedThrough = through;
    const measured = this.#measuredProposal;
    if (measured === undefined || through < measured.slot) return;
    if (nowMs - measured.atMs < shortRoundTripMs) this.#fastDecisionAtMs = nowMs;
    this.#measuredProposal = undefined;
  }

  shouldWait(nowMs: number): boolean {
    const latest = this.#blockingProposal;
    if (latest === undefined || latest.slot <= this.#decidedThrough) return false;
    return nowMs - this.#fastDecisionAtMs < observationMs && nowMs - latest.atMs < waitMsMax;
  }
}
