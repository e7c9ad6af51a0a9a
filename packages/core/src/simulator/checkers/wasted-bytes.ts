/**
 * Checks that replicas do not resend values without a reason. While nothing is lost, the bytes of
 * values that one replica sends to another must stay close to the bytes of the distinct values.
 * This covers 2a messages, forwarded commands, catch-up replies and snapshot chunks.
 */
import { u32At } from '../../codec/bytes.ts';
import { readFrame } from '../../codec/frame.ts';
import { readMessage } from '../../codec/message-codec.ts';
import type { ReplicaId } from '../../paxos/membership.ts';
import { CheckFailedError } from './check.ts';

interface LinkUsage {
  readonly seen: Set<string>;
  sentBytes: number;
  distinctBytes: number;
  largestFrameBytes: number;
}

const factorMax = 1.5;
/** A sender may resend this many frames before it has measured that a link has become slow. */
const spareFrames = 2;
const headChecksumOffset = 4;
const headLengthOffset = 24;

export class WastedBytesChecker {
  /** Undefined outside of the periods in which no frame is lost or delayed by a fault. */
  #links: Map<string, LinkUsage> | undefined;
  /** The totals of all links and periods. */
  readonly totals = { sentBytes: 0, distinctBytes: 0 };
  /** For each link, the number of dropped frames that have already explained its resends. */
  readonly #excusedDrops = new Map<string, number>();
  #droppedFramesOf: (id: ReplicaId) => number = () => 0;

  /** `droppedFramesOf` counts the frames that a replica has dropped because its log was behind. */
  start(droppedFramesOf: (id: ReplicaId) => number): void {
    this.#droppedFramesOf = droppedFramesOf;
    this.#excusedDrops.clear();
    this.#links = new Map();
  }

  stop(): void {
    this.#links = undefined;
  }

  /** A replica that restarts has lost what it received, so counting starts again. */
  onRestart(): void {
    this.#links?.clear();
  }

  /** Takes the frames of the bulk lane. Those of the other lane are repeated on purpose. */
  onFrame(from: ReplicaId, to: ReplicaId, bytes: Uint8Array): void {
    if (this.#links === undefined) return;
    const message = readMessage(readFrame(bytes));
    // A new leader has to collect the undecided values, and to propose them again.
    if (message?.kind === '1b') return this.#links.clear();
    const valueBytes = bytes.length - u32At(bytes, headLengthOffset);
    if (valueBytes === 0) return;
    const name = `replica ${from} sent replica ${to}`;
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
      // The head of a forward or a chunk identifies its bytes, and is the same when it is resent.
      this.#count(link, `head ${u32At(bytes, headChecksumOffset)}`, valueBytes);
    }
    link.largestFrameBytes = Math.max(link.largestFrameBytes, valueBytes);
    const { sentBytes, distinctBytes, largestFrameBytes } = link;
    if (sentBytes <= factorMax * distinctBytes + spareFrames * largestFrameBytes) return;
    // A frame that the receiver has dropped is lost as well.
    const dropped = this.#droppedFramesOf(to);
    if (dropped > (this.#excusedDrops.get(name) ?? 0)) {
      this.#excusedDrops.set(name, dropped);
      return void this.#links.delete(name);
    }
    const problem = `${name} ${sentBytes} bytes of values, of which ${distinctBytes} are distinct`;
    const last = `the last frame has the wire code ${bytes[2]}.${bytes[3]}`;
    throw new CheckFailedError('liveness', `wasted bytes without loss: ${problem}; ${last}`);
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
