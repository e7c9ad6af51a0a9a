/** Packs queued commands into *sub-batches*: the encoded runs in which commands are sent. */
import { ensures } from '@rsl/contracts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import {
  encodedCommandBytesOf,
  expectedMsMax,
  setExpectedMs,
  type SubBatchFields,
  subBatchHeaderBytesOf,
  type SubBatchSession,
} from '../codec/sub-batch.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { CommandCosts } from './command-costs.ts';
import type { PendingCommands } from './pending-commands.ts';
import { type Call, controlMarker } from './proposal-ring.ts';

export class SubBatchPacker {
  readonly #pending: PendingCommands;
  readonly #origin: ReplicaId;
  readonly #runId: number;
  readonly #costs: CommandCosts | undefined;
  /** Sub-batches state whole milliseconds. The rest carries over, so that their sum is right. */
  #unstatedMs = 0;
  /** The expected execution time of the last sub-batch, and whether `msMax` has ended it. */
  packedMs = 0;
  hasRunOutOfTime = false;
  /** The latest deadline in the last sub-batch. */
  packedDeadlineMs = 0;

  constructor(pending: PendingCommands, origin: ReplicaId, runId: number, costs?: CommandCosts) {
    this.#costs = costs;
    this.#pending = pending;
    this.#origin = origin;
    this.#runId = runId;
  }

  /**
   * Encodes the command `from`, which must be queued, and those after it, and marks them as sent.
   * Stays within the limits, except that the first command is taken whatever its size.
   */
  pack(
    from: number,
    commandsMax: number,
    bytesMax: number,
    scratch?: ScratchBuffer,
    msMax = 0,
  ): Uint8Array {
    const header = this.#headerAt(from);
    const countMax = header.placement === 'shared' ? commandsMax : 1;
    const commandBytesMax = bytesMax - subBatchHeaderBytesOf(header);
    const to = this.#endOfRun(from, from + countMax, commandBytesMax, msMax);
    ensures(() => to > from, 'proposals-1: a sub-batch has at least one command');
    this.#pending.markSent(from, to);
    this.packedDeadlineMs = -Infinity;
    for (let s = from, call; s < to; s = call.to) {
      call = this.#pending.ring.callOf(s);
      this.packedDeadlineMs = Math.max(this.packedDeadlineMs, call.deadlineMs);
    }
    const subBatch = this.#pending.ring.encodeSubBatch(header, from, to, scratch);
    const ms = this.#unstatedMs + Math.min(this.packedMs, expectedMsMax);
    setExpectedMs(subBatch, Math.min(Math.floor(ms), expectedMsMax));
    this.#unstatedMs = ms % 1;
    return subBatch;
  }

  #headerAt(firstSequence: number): SubBatchFields {
    const { ring } = this.#pending;
    const call = ring.callOf(firstSequence);
    return {
      origin: this.#origin,
      runId: this.#runId,
      firstSequence,
      version: ring.versions[ring.indexOf(firstSequence)] as number,
      placement: call.placement,
      isControl: call.session === controlMarker,
      session: subBatchSessionOf(call, firstSequence),
    };
  }

  /**
   * Returns the first sequence that cannot join the sub-batch of `from`, or `end` if all can. On
   * the way, removes from each multicall the calls that have timed out or were aborted.
   */
  #endOfRun(from: number, end: number, bytesMax: number, msMax: number): number {
    const { ring } = this.#pending;
    const version = ring.versions[ring.indexOf(from)];
    let call = ring.callOf(from);
    const costs = call.session === controlMarker ? undefined : this.#costs;
    this.packedMs = 0;
    this.hasRunOutOfTime = false;
    for (let s = from, bytes = 0; s < end; s += 1) {
      const index = ring.indexOf(s);
      if (!this.#pending.isQueued(s) || ring.versions[index] !== version) return s;
      if (s === call.to) {
        if (!canShareSubBatch(call, ring.callOf(s))) return s;
        call = ring.callOf(s);
      }
      if (call.multicall !== undefined) this.#pending.removeGivenUpCalls(s);
      bytes += encodedCommandBytesOf(ring.byteLengthAt(index));
      if (s > from && bytes > bytesMax) return s;
      if (costs === undefined) continue;
      ring.read(call, index, costs.estimate);
      const ms = this.packedMs + costs.estimatedMs;
      this.hasRunOutOfTime = s > from && ms > msMax;
      if (this.hasRunOutOfTime) return s;
      this.packedMs = ms;
    }
    return end;
  }
}

/** True if `next` may share a slot, and continues the same session (or none) without a gap. */
function canShareSubBatch({ session, sessionSequenceDelta, source }: Call, next: Call): boolean {
  if (next.placement !== 'shared' || source !== next.source) return false;
  const other = next.session;
  if (session === undefined || session === controlMarker) return session === other;
  if (other === undefined || other === controlMarker) return false;
  if (session.slot !== other.slot || session.offset !== other.offset) return false;
  if (session.acknowledged !== other.acknowledged) return false;
  return sessionSequenceDelta === next.sessionSequenceDelta;
}

function subBatchSessionOf(call: Call, sequence: number): SubBatchSession | undefined {
  if (call.session === undefined || call.session === controlMarker) return undefined;
  const { slot, offset, acknowledged } = call.session;
  return { slot, offset, firstSequence: sequence + call.sessionSequenceDelta, acknowledged };
}
