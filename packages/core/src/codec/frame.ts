/**
 * Encodes and decodes frames, the unit sent over a transport. A frame is a *head* (the 32-byte
 * header plus the message fields) followed by the bytes of its values. Fields are little-endian.
 *
 *   offset  bytes
 *        0      1  'R' (0x52)
 *        1      1  version, 1
 *        2      1  channel (message family): see `channels`
 *        3      1  message kind, within the channel
 *        4      4  CRC-32 of the head, excluding these four bytes
 *        8      8  group ID; zero until the group is created
 *       16      4  the number of the sender's configuration (its current set of members)
 *       20      4  fingerprint (checksum) of that configuration
 *       24      4  length of the head
 *       28      4  length of the frame
 *       32      …  message fields; see message-codec.ts
 *        …      …  value bytes; the length and checksum of each value are message fields
 */
import { copyBytes, crc32, put32, u32At } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import { type GroupId, noGroup } from '../paxos/membership.ts';
import type { Value } from '../paxos/value.ts';
import { ByteReader, ByteWriter } from './bytes.ts';
import { verifyValue } from './checksum.ts';

const frameVersion = 1;
export const frameHeaderBytes = 32;
const magic = 0x52;
const checksumOffset = 4;
const groupOffset = 8;
const configurationOffset = 16;
const fingerprintOffset = 20;
const headLengthOffset = 24;
const frameLengthOffset = 28;

/** Channel 4 belongs to the protocol of @rsl/client. */
export const channels = {
  paxos: 0,
  learning: 1,
  requests: 2,
  creation: 3,
  snapshots: 16,
  configChange: 17,
} as const;
export type Channel = (typeof channels)[keyof typeof channels];

export type WireCode = readonly [channel: number, kind: number];

/** Combines the two bytes of a wire code into one number. */
export const wireCodeKey = (channel: number, kind: number): number => channel * 256 + kind;

/** Inverts a table of wire codes. The keys of the result come from `wireCodeKey`. */
export function indexByWireCode<K extends string>(codes: Record<K, WireCode>): Map<number, K> {
  const entries = Object.entries(codes) as [K, WireCode][];
  return new Map(entries.map(([name, [channel, kind]]) => [wireCodeKey(channel, kind), name]));
}

/** The sender's group and configuration, included in every frame. */
export interface Envelope {
  readonly group: GroupId;
  readonly configuration: number;
  readonly fingerprint: number;
}

/** A received frame whose head has been validated. */
export interface Frame extends Envelope {
  readonly channel: number;
  readonly kind: number;
  /** The message fields, to be read in order. */
  readonly fields: ByteReader;
  /** The values, in the order in which the message fields list them. */
  readonly values: ValueReader;
}

/** Copies the values of received frames into memory of its choice. */
interface ValueAllocator {
  copy(bytes: Uint8Array): Uint8Array;
}

/** Builds one frame at a time: call `begin`, write fields and values, then call `end`. */
export class FrameWriter {
  readonly fields = new ByteWriter();
  #values: Uint8Array[] = [];
  #valueBytes = 0;
  readonly #group = new CachedGroupId();

  /** Starts a new frame, discarding any unfinished one. */
  begin(channel: number, kind: number, { group, configuration, fingerprint }: Envelope): void {
    const { fields } = this;
    fields.reset();
    if (this.#values.length > 0) this.#values = [];
    this.#valueBytes = 0;
    fields.u32(magic | (frameVersion << 8) | (channel << 16) | (kind << 24));
    fields.u32(0); // `end` fills in the checksum.
    this.#group.write(group, fields);
    fields.u32(configuration);
    fields.u32(fingerprint);
    fields.u64(0); // `end` fills in the two lengths.
  }

  /** Adds a value without copying its bytes. Its length and checksum become message fields. */
  value(value: Pick<Value, 'bytes' | 'checksum'>): void {
    this.fields.u32(value.bytes.length);
    this.fields.u32(value.checksum);
    this.#values.push(value.bytes);
    this.#valueBytes += value.bytes.length;
  }

  /** Adds raw bytes as a value. Unlike `value`, this method computes the checksum. */
  bytes(bytes: Uint8Array): void {
    this.value({ bytes, checksum: crc32(bytes) });
  }

  /** Returns the frame as buffers: the head, then the values. The writer never reuses them. */
  end(): readonly Uint8Array[] {
    this.fields.overwriteU32(headLengthOffset, this.fields.length);
    this.fields.overwriteU32(frameLengthOffset, this.fields.length + this.#valueBytes);
    const head = this.fields.take();
    put32(head, checksumOffset, headChecksumOf(head, head.length));
    if (this.#values.length === 0) return [head];
    const parts = [head, ...this.#values];
    this.#values = [];
    return parts;
  }
}

/**
 * Validates the head of a frame. Throws RSL_FRAME_INVALID if it is truncated, corrupt or
 * unsupported. If `allocator` is given, it provides the memory for the frame's values.
 */
export function readFrame(bytes: Uint8Array, allocator?: ValueAllocator): Frame {
  if (bytes.length < frameHeaderBytes) throw frameError('frame is shorter than its header');
  if (bytes[0] !== magic) throw frameError('not a frame: wrong magic byte');
  if (bytes[1] !== frameVersion) throw frameError(`unsupported frame version ${bytes[1]}`);
  const headBytes = u32At(bytes, headLengthOffset);
  if (headBytes < frameHeaderBytes || headBytes > bytes.length)
    throw frameError(`invalid frame head length ${headBytes}`);
  if (u32At(bytes, frameLengthOffset) !== bytes.length) throw frameError('frame length mismatch');
  if (headChecksumOf(bytes, headBytes) !== u32At(bytes, checksumOffset))
    throw frameError('frame head is corrupt');
  return {
    channel: bytes[2] as number,
    kind: bytes[3] as number,
    group: lastReadGroup.decode(u32At(bytes, groupOffset), u32At(bytes, groupOffset + 4)),
    configuration: u32At(bytes, configurationOffset),
    fingerprint: u32At(bytes, fingerprintOffset),
    fields: new ByteReader(bytes, frameHeaderBytes, headBytes),
    values: new ValueReader(bytes, headBytes, allocator),
  };
}

class ValueReader {
  readonly #bytes: Uint8Array;
  #offset: number;
  readonly #allocator: ValueAllocator | undefined;

  constructor(bytes: Uint8Array, offset: number, allocator: ValueAllocator | undefined) {
    this.#bytes = bytes;
    this.#offset = offset;
    this.#allocator = allocator;
  }

  /** Reads a length and a checksum from `fields`, and returns a verified copy of the value. */
  next(fields: ByteReader): Value {
    const view = this.#take(fields.u32());
    return verifyValue(this.#allocator?.copy(view) ?? copyBytes(view), fields.u32());
  }

  /** Like `next`, for bytes written with `FrameWriter.bytes`. */
  nextBytes(fields: ByteReader): Uint8Array {
    return copyBytes(this.nextView(fields));
  }

  /** Like `nextBytes`, but returns a view of the frame's buffer instead of a copy. */
  nextView(fields: ByteReader): Uint8Array {
    const bytes = this.#take(fields.u32());
    if (crc32(bytes) !== fields.u32()) throw frameError('payload checksum mismatch');
    return bytes;
  }

  #take(length: number): Uint8Array {
    if (length > this.#bytes.length - this.#offset) throw frameError('value is truncated');
    const bytes = this.#bytes.subarray(this.#offset, this.#offset + length);
    this.#offset += length;
    return bytes;
  }

  end(): void {
    if (this.#offset !== this.#bytes.length) throw frameError('trailing bytes in frame');
  }
}

function headChecksumOf(frame: Uint8Array, headBytes: number): number {
  const crcBeforeChecksum = crc32(frame, /* initial */ 0, /* start */ 0, checksumOffset);
  return crc32(frame, crcBeforeChecksum, checksumOffset + 4, headBytes);
}

/**
 * Converts between a group ID and its encoding, as two 32-bit words. It remembers the last ID other
 * than `noGroup`, because the frames of one group alternate with those of its clients.
 */
class CachedGroupId {
  #id: GroupId = noGroup;
  #low = 0;
  #high = 0;

  write(id: GroupId, fields: ByteWriter): void {
    if (id === noGroup) return fields.u64(0);
    if (id !== this.#id) this.#set(Buffer.from(id, 'hex'));
    fields.u32(this.#low);
    fields.u32(this.#high);
  }

  decode(low: number, high: number): GroupId {
    if (low === 0 && high === 0) return noGroup;
    if (low === this.#low && high === this.#high) return this.#id;
    const bytes = Buffer.alloc(8);
    put32(bytes, 0, low);
    put32(bytes, 4, high);
    this.#set(bytes);
    return this.#id;
  }

  #set(bytes: Buffer): void {
    this.#id = bytes.toString('hex');
    this.#low = u32At(bytes, 0);
    this.#high = u32At(bytes, 4);
  }
}

const lastReadGroup = new CachedGroupId();
