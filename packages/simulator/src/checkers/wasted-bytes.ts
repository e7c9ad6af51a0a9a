/**
 * Checks that replicas do not resend values needlessly. On a link (from one replica to another)
 * that loses no frames, duplicates may add only a limited share to the bytes sent. The check
 * applies to 2a messages, forwarded commands, catch-up replies and snapshot chunks.
 */
import type { ReplicaId } from '@rsl/core';
import { u32At } from '@rsl/bytes';
import { decodeMessage } from '@rsl/core/internal';
import { readFrame } from '@rsl/core/protocol';
import { CheckFailedError } from './check.ts';

interface LinkUsage {
  readonly seen: Set<string>;
  sentBytes: number;
  distinctBytes: number;
  largestFrameBytes: number;
}

const sentToDistinctRatioMax = 1.5;
/** Extra frames allowed beyond the ratio. A sender may resend before it notices a slow link. */
const extraResendsMax = 2;
/** The offsets of fields in a frame's *head*, the part before the values. */
const channelOffset = 2;
const kindOffset = 3;
const headChecksumOffset = 4;
const headLengthOffset = 24;

export class WastedBytesChecker {
  /** The usage of each link. Defined only between `start` and `stop`, while there are no faults. */
  #links: Map<string, LinkUsage> | undefined;
  /** The totals over all links for the whole run. */
  readonly totals = { sentBytes: 0, distinctBytes: 0 };
  /** For each link, the last value of `droppedFramesOf` that was read for its receiver. */
  readonly #lastDropCounts = new Map<string, number>();
  #droppedFramesOf: (id: ReplicaId) => number = () => 0;

  /**
   * Starts checking. `droppedFramesOf` returns how many frames a replica has dropped because its
   * log or log queue was full.
   */
  start(droppedFramesOf: (id: ReplicaId) => number): void {
    this.#droppedFramesOf = droppedFramesOf;
    this.#lastDropCounts.clear();
    this.#links = new Map();
  }

  stop(): void {
    this.#links = undefined;
  }

  /** Resets the counts, because a restarted replica may need the same values again. */
  onRestart(): void {
    this.#links?.clear();
  }

  /**
   * Counts and checks a sent frame. Pass only frames of the `bulk` lane, the stream for large
   * messages. Frames of the `votes` lane are repeated on purpose.
   */
  onFrame(from: ReplicaId, to: ReplicaId, bytes: Uint8Array): void {
    if (this.#links === undefined) return;
    const message = decodeMessage(readFrame(bytes));
    // Reset the counts, because a new leader must collect undecided values and propose them again.
    if (message?.kind === '1b') return this.#links.clear();
    const valueBytes = bytes.length - u32At(bytes, headLengthOffset);
    if (valueBytes === 0) return;
    const name = `${from} to ${to}`;
    const link = this.#links.get(name) ?? {
      seen: new Set<string>(),
      sentBytes: 0,
      distinctBytes: 0,
      largestFrameBytes: 0,
    };
    this.#links.set(name, link);
    if (message?.kind === '2a') this.#count(link, `slot ${message.slot}`, valueBytes);
    else if (message?.kind === 'learn-reply') {
      for (const [i, value] of message.values.entries())
        this.#count(link, `slot ${message.fromSlot + i}`, value.bytes.length);
    } else {
      // Identify forwarded commands and snapshot chunks by the checksum of the frame's head, which
      // does not change on a resend.
      this.#count(link, `head ${u32At(bytes, headChecksumOffset)}`, valueBytes);
    }
    link.largestFrameBytes = Math.max(link.largestFrameBytes, valueBytes);
    const { sentBytes, distinctBytes, largestFrameBytes } = link;
    if (sentBytes <= sentToDistinctRatioMax * distinctBytes + extraResendsMax * largestFrameBytes)
      return;
    // Reset the link's counts instead of failing if the receiver has dropped more frames, because
    // dropped frames must be resent.
    const dropped = this.#droppedFramesOf(to);
    if (dropped > (this.#lastDropCounts.get(name) ?? 0)) {
      this.#lastDropCounts.set(name, dropped);
      this.#links.delete(name);
      return;
    }
    const problem = `only ${distinctBytes} of ${sentBytes} bytes of values are distinct`;
    const last = `the last frame has channel ${bytes[channelOffset]} and kind ${bytes[kindOffset]}`;
    throw new CheckFailedError('liveness', `needless resends on link ${name}: ${problem}; ${last}`);
  }

  #count(link: LinkUsage, key: string, bytes: number): void {
    link.sentBytes += bytes;
    this.totals.sentBytes += bytes;
    if (link.seen.has(key)) return;
    link.seen.add(key);
    link.distinctBytes += bytes;
    this.totals.distinctBytes += bytes;
  }
}
