/** Packs queued commands into *sub-batches*: the encoded runs in which commands are sent. */
import { ensures } from '@rsl/contracts';
import type { ScratchBuffer } from '../codec/scratch-buffer.ts';
import {
  encodedCommandBytesOf,
  type SubBatchFields,
  subBatchHeaderBytesOf,
  type SubBatchSession,
} from '../codec/sub-batch.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { PendingCommands } from './pending-commands.ts';
import { type Call, controlMarker } from './proposal-ring.ts';

export class SubBatchPacker {
  readonly #pending: PendingCommands;
  readonly #origin: ReplicaId;
  readonly #runId: number;

  constructor(pending: PendingCommands, origin: ReplicaId, runId: number) {
    this.#pending = pending;
    this.#origin = origin;
    this.#runId = runId;
  }

  /**
   * Encodes the first queued commands, of which there must be one, and marks them as sent. Stays
   * within both limits, except that the first command is taken whatever its size.
   */
  pack(commandsMax: number, bytesMax: number, scratch?: ScratchBuffer): Uint8Array {
    const from = this.#pending.firstQueued;
    const header = this.#headerAt(from);
    const countMax = header.placement === 'shared' ? commandsMax : 1;
    const to = this.#endOfRun(from, from + countMax, bytesMax - subBatchHeaderBytesOf(header));
    ensures(() => to > from, 'proposals-1: a sub-batch has at least one command');
    this.#pending.markSent(from, to);
    return this.#pending.ring.encodeSubBatch(header, from, to, scratch);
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

  /** Returns the first sequence that cannot join the sub-batch of `from`, or `end` if all can. */
  #endOfRun(from: number, end: number, bytesMax: number): number {
    const { ring } = this.#pending;
    const version = ring.versions[ring.indexOf(from)];
    let call = ring.callOf(from);
    for (let s = from, bytes = 0; s < end; s += 1) {
      const index = ring.indexOf(s);
      if (!this.#pending.isQueued(s) || ring.versions[index] !== version) return s;
      if (s === call.to) {
        if (!canShareSubBatch(call, ring.callOf(s))) return s;
        call = ring.callOf(s);
      }
      bytes += encodedCommandBytesOf(ring.byteLengthAt(index));
      if (s > from && bytes > bytesMax) return s;
    }
    return end;
  }
}

/** True if `next` may share a slot, and continues the same session (or none) without a gap. */
function canShareSubBatch({ session, sessionSequenceDelta }: Call, next: Call): boolean {
  if (session !== next.session || next.placement !== 'shared') return false;
  if (session === undefined || session === controlMarker) return true;
  return sessionSequenceDelta === next.sessionSequenceDelta;
}

function subBatchSessionOf(call: Call, sequence: number): SubBatchSession | undefined {
  if (call.session === undefined || call.session === controlMarker) return undefined;
  const { slot, offset, acknowledged } = call.session;
  return { slot, offset, firstSequence: sequence + call.sessionSequenceDelta, acknowledged };
}
