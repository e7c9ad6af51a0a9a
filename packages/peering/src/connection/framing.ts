/**
 * Delimits the messages in a byte stream by prefixing each with a header, called the *envelope*.
 * Several groups can share a connection between replicas, each on its own numbered *channel*.
 */
import { RslError } from '@rsl/core';
import { guestFrameBytesMax } from '@rsl/core/protocol';
import { invariant, requires } from '@rsl/contracts';

/**
 * Why a message is invalid. `early` means that its connection or channel was not ready yet. Each
 * reason has a counter, `invalid.<reason>`.
 */
export type ViolationReason = 'length' | 'type' | 'channel' | 'early' | 'join';

export class WireViolation extends RslError {
  readonly reason: ViolationReason;
  constructor(reason: ViolationReason, message: string) {
    super('RSL_FRAME_INVALID', message);
    this.reason = reason;
  }
}

/** The header: length u32, type u8, channel u24, all little-endian. `length` bytes follow. */
export const envelopeBytes = 8;
export const envelopeTypes = {
  /** A message of the Paxos protocol or of a client, which is opaque to the transport. */
  frame: 1,
  ping: 2,
  pong: 3,
  // Three messages open a channel: `join`, the reply `joined`, and then `opened`. The reply
  // `refused` rejects a `join`, and `leave` closes a channel.
  join: 4,
  joined: 5,
  refused: 6,
  opened: 7,
  leave: 8,
  /**
   * Tells the receiver that it is a *guest*: it is not on the sender's list of peers, and must send
   * only small frames on the channel.
   */
  guest: 9,
  /** Tells the receiver that it is now on the sender's list of peers. Cancels `guest`. */
  admitted: 10,
  // Flow control for bulk data: the sender announces a byte offset with `mark`, and the receiver
  // replies with `reached` once it has read that far, after `stalled` if it was too busy to read.
  mark: 11,
  reached: 12,
  stalled: 13,
} as const;
/** The flow control messages, which carry a byte offset or a duration. See `Pacer`. */
export type FlowControlType = 'mark' | 'reached' | 'stalled';
const flowControlTypes = new Map<number, FlowControlType>(
  (['mark', 'reached', 'stalled'] as const).map((name) => [envelopeTypes[name], name]),
);
/** Messages whose body is one u32. They are always sent on channel 0, which no group uses. */
export type NumberType = 'ping' | 'pong' | FlowControlType;
/** Messages that manage a channel. */
export type ControlType = Exclude<keyof typeof envelopeTypes, 'frame' | NumberType>;
export const channelMax = 0xff_ffff;
/** The size of the replica identity in a `join` or `joined`. A `join` appends the group name. */
export const joinIdentityBytes = 20;
/** The size of the fields before the group name in a `refused` message. See `encodeRefused`. */
export const refusalHeaderBytes = 6;
/** The size of the reason code, which is the only required field of a `refused` message. */
const refusedCodeBytes = 2;
/** The longest group name, in UTF-8 bytes. */
export const groupNameBytesMax = 128;
/** The name and the minimum and maximum body length of each control message. */
const controlFormats = new Map<number, readonly [ControlType, number, number]>([
  [envelopeTypes.join, ['join', joinIdentityBytes + 1, joinIdentityBytes + groupNameBytesMax]],
  [envelopeTypes.joined, ['joined', joinIdentityBytes, joinIdentityBytes]],
  [envelopeTypes.refused, ['refused', refusedCodeBytes, refusalHeaderBytes + groupNameBytesMax]],
  [envelopeTypes.opened, ['opened', 0, 0]],
  [envelopeTypes.leave, ['leave', 0, 0]],
  [envelopeTypes.guest, ['guest', 0, 0]],
  [envelopeTypes.admitted, ['admitted', 0, 0]],
]);
/** The body size of a `NumberType` message: a u32 sequence number, offset or duration. */
export const numberBodyBytes = 4;

/** Writes an envelope byte by byte, which is four times faster than using Buffer's methods. */
export function writeEnvelope(
  target: Uint8Array,
  offset: number,
  type: number,
  channel: number,
  length: number,
): void {
  requires(
    () => channel <= channelMax && offset + envelopeBytes <= target.length,
    'peering-8: an envelope fits in the buffer and its channel fits in 24 bits',
  );
  writeU32(target, offset, length);
  target[offset + 4] = type;
  target[offset + 5] = channel;
  target[offset + 6] = channel >>> 8;
  target[offset + 7] = channel >>> 16;
}

export function writeU32(target: Uint8Array, offset: number, value: number): void {
  target[offset] = value;
  target[offset + 1] = value >>> 8;
  target[offset + 2] = value >>> 16;
  target[offset + 3] = value >>> 24;
}

function readU32(bytes: Uint8Array, offset: number): number {
  const low =
    (bytes[offset] ?? 0) | ((bytes[offset + 1] ?? 0) << 8) | ((bytes[offset + 2] ?? 0) << 16);
  return (low | ((bytes[offset + 3] ?? 0) << 24)) >>> 0;
}

const readChannel = (bytes: Uint8Array, offset: number): number =>
  (bytes[offset + 5] ?? 0) | ((bytes[offset + 6] ?? 0) << 8) | ((bytes[offset + 7] ?? 0) << 16);

export interface SplitterEvents {
  /** The bytes are valid only during the call. */
  frame(bytes: Uint8Array, channel: number): void;
  ping(number: number): void;
  pong(number: number): void;
  /** Handles a flow control message. Omitted for client connections, which have none. */
  flowControl?(type: FlowControlType, value: number): void;
  /** Omitted for client connections, which have no channels. `body` is valid only in the call. */
  control?(type: ControlType, channel: number, body: Uint8Array): void;
  /**
   * Called with the header of a frame larger than `guestFrameBytesMax`. If it returns false,
   * the frame is skipped without being buffered. By default, all frames are accepted.
   */
  acceptsLargeFrame?(channel: number, length: number): boolean;
}

/** The size of the largest message that a guest can send or receive, with its header. */
export const smallMessageBytesMax = envelopeBytes + guestFrameBytesMax;
const assemblyBytesMin = 32 * 1024;
/**
 * The largest buffer that `FrameSplitter` keeps for reuse. It can hold a snapshot chunk or a batch.
 */
const reusedBufferBytesMax = 1280 * 1024;

/**
 * Splits a byte stream into frames. A frame that lies within one chunk of input is not copied. A
 * frame that spans chunks is assembled in a buffer. That buffer grows only as bytes arrive, so a
 * header that declares a large length cannot force a large allocation.
 */
export class FrameSplitter {
  readonly #frameBytesMax: number;
  readonly #events: SplitterEvents;
  #assembly = new Uint8Array(0);
  #assembledBytes = 0;
  /** The bytes of a skipped frame that have not arrived yet. */
  #bytesToSkip = 0;
  #stopped = false;

  constructor(frameBytesMax: number, events: SplitterEvents) {
    this.#frameBytesMax = frameBytesMax;
    this.#events = events;
  }

  /**
   * Delivers each message that `chunk` completes. Throws WireViolation on invalid input, after
   * which the splitter must not be used.
   */
  push(chunk: Uint8Array): void {
    let offset = this.#assembledBytes === 0 ? 0 : this.#continueFrame(chunk);
    offset += this.#bytesToSkip;
    let totalBytes = 0; // The size of the message that `chunk` leaves incomplete, if known.
    while (!this.#stopped && chunk.length - offset >= envelopeBytes) {
      const end = offset + envelopeBytes + this.#readBodyLength(chunk, offset);
      if (!this.#isSkipped(chunk, offset, end - offset)) {
        if (end > chunk.length) {
          totalBytes = end - offset;
          break;
        }
        this.#deliver(chunk, offset, end);
      }
      offset = end;
    }
    this.#bytesToSkip = Math.max(0, offset - chunk.length);
    if (!this.#stopped && offset < chunk.length) this.#append(chunk.subarray(offset), totalBytes);
  }

  /** Stops delivery immediately, even in the middle of a chunk. */
  stop(): void {
    this.#stopped = true;
    this.#assembly = new Uint8Array(0);
    this.#assembledBytes = 0;
  }

  get bufferedBytes(): number {
    return this.#assembledBytes;
  }

  get capacityBytes(): number {
    return this.#assembly.length;
  }

  /** Frees the assembly buffer, unless it holds part of a frame. */
  trim(): void {
    if (this.#assembledBytes === 0 && this.#assembly.length > 0) this.#assembly = new Uint8Array(0);
  }

  /** Continues the partially received frame. Returns the number of bytes consumed. */
  #continueFrame(chunk: Uint8Array): number {
    let consumed = 0;
    const wasHeaderPartial = this.#assembledBytes < envelopeBytes;
    if (wasHeaderPartial) {
      consumed = Math.min(envelopeBytes - this.#assembledBytes, chunk.length);
      this.#append(chunk.subarray(0, consumed), 0);
      if (this.#assembledBytes < envelopeBytes) return consumed;
    }
    const totalBytes = envelopeBytes + this.#readBodyLength(this.#assembly, 0);
    if (wasHeaderPartial && this.#isSkipped(this.#assembly, 0, totalBytes)) {
      this.#assembledBytes = 0;
      this.#bytesToSkip = totalBytes - envelopeBytes;
      return consumed;
    }
    const copiedBytes = Math.min(totalBytes - this.#assembledBytes, chunk.length - consumed);
    this.#append(chunk.subarray(consumed, consumed + copiedBytes), totalBytes);
    invariant(
      () => this.#assembledBytes <= totalBytes,
      'peering-9: assembly stops at the end of the frame',
    );
    if (this.#assembledBytes === totalBytes) {
      const frame = this.#assembly;
      this.#assembledBytes = 0;
      this.#deliver(frame, 0, totalBytes);
      if (frame.length > reusedBufferBytesMax) this.#assembly = new Uint8Array(0);
    }
    return consumed + copiedBytes;
  }

  #isSkipped(bytes: Uint8Array, offset: number, totalBytes: number): boolean {
    if (totalBytes <= smallMessageBytesMax) return false;
    const length = totalBytes - envelopeBytes;
    return this.#events.acceptsLargeFrame?.(readChannel(bytes, offset), length) === false;
  }

  /**
   * Adds `bytes` to the assembly buffer. `totalBytes` is the size of the whole message, or 0 while
   * its header is incomplete.
   */
  #append(bytes: Uint8Array, totalBytes: number): void {
    const needed = this.#assembledBytes + bytes.length;
    if (needed > this.#assembly.length) {
      // Doubling keeps the total copying linear in the frame size.
      const doubled = Math.min(this.#assembly.length * 2, totalBytes);
      const isSmall = totalBytes <= smallMessageBytesMax;
      const size = isSmall ? smallMessageBytesMax : Math.max(needed, assemblyBytesMin, doubled);
      const grown = new Uint8Array(Buffer.allocUnsafeSlow(size).buffer);
      grown.set(this.#assembly.subarray(0, this.#assembledBytes));
      this.#assembly = grown;
    }
    this.#assembly.set(bytes, this.#assembledBytes);
    this.#assembledBytes = needed;
  }

  #readBodyLength(bytes: Uint8Array, offset: number): number {
    const length = readU32(bytes, offset);
    const type = bytes[offset + 4] ?? 0;
    const channel = readChannel(bytes, offset);
    const hasChannels = this.#events.control !== undefined;
    if (type === envelopeTypes.frame) {
      if (length === 0 || length > this.#frameBytesMax) {
        throw new WireViolation(
          'length',
          `frame length ${length} not in 1..${this.#frameBytesMax}`,
        );
      }
      // The channel must be nonzero on a connection with channels, and zero on any other.
      if (hasChannels ? channel === 0 : channel !== 0)
        throw new WireViolation('channel', `frame on invalid channel ${channel}`);
      return length;
    }
    const isFlowControl = hasChannels && flowControlTypes.has(type);
    if (type === envelopeTypes.ping || type === envelopeTypes.pong || isFlowControl) {
      if (length !== numberBodyBytes)
        throw new WireViolation('length', `invalid body length ${length}`);
      if (channel !== 0) throw new WireViolation('channel', `type ${type} on channel ${channel}`);
      return length;
    }
    const control = hasChannels ? controlFormats.get(type) : undefined;
    if (control === undefined) throw new WireViolation('type', `unexpected envelope type ${type}`);
    const [name, min, max] = control;
    if (length < min || length > max) {
      throw new WireViolation('length', `invalid length ${length} for '${name}'`);
    }
    if (channel === 0) throw new WireViolation('channel', `'${name}' on channel 0`);
    return length;
  }

  #deliver(bytes: Uint8Array, offset: number, end: number): void {
    const type = bytes[offset + 4] ?? 0;
    const from = offset + envelopeBytes;
    if (type === envelopeTypes.frame) {
      this.#events.frame(bytes.subarray(from, end), readChannel(bytes, offset));
    } else if (type === envelopeTypes.ping) this.#events.ping(readU32(bytes, from));
    else if (type === envelopeTypes.pong) this.#events.pong(readU32(bytes, from));
    else {
      const flowType = flowControlTypes.get(type);
      if (flowType !== undefined) return this.#events.flowControl?.(flowType, readU32(bytes, from));
      const name = controlFormats.get(type)?.[0];
      if (name !== undefined) {
        this.#events.control?.(name, readChannel(bytes, offset), bytes.subarray(from, end));
      }
    }
  }
}
