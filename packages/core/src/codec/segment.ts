/**
 * The bytes of a segment: consecutive commands of one replica's callers, exactly as that replica
 * has encoded them. Little-endian.
 *
 *    0  u16  origin: the replica's id
 *    2  u16  kind: 0 commands, 1 commands of one session, 2 words about sessions
 *    4  u32  number of commands
 *    8  u64  epoch: which start of the replica
 *   16  u64  sequence of the first command
 *   24  u32  bytes of this segment
 *   28  u32  reserved, 0
 *
 * of a session, besides:
 *   32  u64  the slot that names the session
 *   40  u64  the session's own sequence of the first command
 *   48  u64  the client has the results of all sequences of the session up to this one
 *   56  u32  the offset that names the session
 *   60  u32  reserved, 0
 *
 * then, for each command, u32 where it ends, from the start of the commands; then the commands.
 */
import { FrameError } from '../errors/errors.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { SessionKey } from '../sessions/session-key.ts';
import type { ScratchBuffer } from './scratch-buffer.ts';
import { copyTo, put16, put32, put64, ByteReader, u32At } from './bytes.ts';

const kinds = ['commands', 'session', 'control'] as const;

/** Which commands of a session a segment holds, and what its client has the results of. */
export interface SegmentSession extends SessionKey {
  readonly firstSequence: number;
  readonly acknowledged: number;
}

/** Which commands a segment holds. */
export interface SegmentHeader {
  readonly origin: ReplicaId;
  /** Random, drawn at each start: a sequence of an earlier start is somebody else's. */
  readonly epoch: number;
  readonly firstSequence: number;
  /** Words about sessions (`encodeControl`), no commands of the state machine's. */
  readonly isControl: boolean;
  readonly session: SegmentSession | undefined;
  readonly count: number;
  /** Of the whole segment, its header included. */
  readonly bytes: number;
}

export interface SegmentOrigin {
  readonly origin: ReplicaId;
  readonly epoch: number;
  readonly firstSequence: number;
  readonly isControl?: boolean;
  readonly session?: SegmentSession | undefined;
}

const nothing = new Uint8Array(0);
const plainHeaderBytes = 32;
const sessionPartBytes = 32;
export const segmentHeaderBytesMax = plainHeaderBytes + sessionPartBytes;

/** What a segment adds to a batch for one command of this length. */
export const segmentBytesOf = (commandBytes: number): number => commandBytes + 4;

export const segmentHeaderBytesOf = ({ session }: Pick<SegmentOrigin, 'session'>): number =>
  session === undefined ? plainHeaderBytes : segmentHeaderBytesMax;

export function encodeSegment(header: SegmentOrigin, commands: readonly Uint8Array[]): Uint8Array {
  const size = commands.reduce((sum, { length }) => sum + length, 0);
  const segment = new SegmentWriter(header, commands.length, size);
  for (const command of commands) segment.add(command, 0, command.length);
  return segment.end();
}

/** Puts commands together; those that lie together already are copied together. */
export class SegmentWriter {
  readonly #bytes: Uint8Array;
  readonly #start: number;
  /** Where the next command ends is said here. */
  #ends: number;
  #used = 0;
  /** What is not copied yet: of these bytes, from here up to there. */
  #from: Uint8Array = nothing;
  #fromStart = 0;
  #fromEnd = 0;

  /** `size`: of all `count` commands. In `scratch` the segment is for whoever copies it at once. */
  constructor(header: SegmentOrigin, count: number, size: number, scratch?: ScratchBuffer) {
    this.#ends = segmentHeaderBytesOf(header);
    this.#start = this.#ends + 4 * count;
    const bytes = this.#start + size;
    this.#bytes = scratch?.allocate(bytes) ?? new Uint8Array(bytes);
    writeHeader(this.#bytes, header, count);
  }

  /** The command that lies from `start` up to `end`. */
  add(bytes: Uint8Array, start: number, end: number): void {
    if (bytes !== this.#from || start !== this.#fromEnd) {
      this.#copy();
      this.#from = bytes;
      this.#fromStart = start;
    }
    this.#fromEnd = end;
    put32(this.#bytes, this.#ends, this.#used + end - this.#fromStart);
    this.#ends += 4;
  }

  end(): Uint8Array {
    this.#copy();
    return this.#bytes;
  }

  #copy(): void {
    const [start, end] = [this.#fromStart, this.#fromEnd];
    copyTo(this.#bytes, this.#start + this.#used, this.#from, start, end);
    this.#used += end - start;
    this.#fromStart = end;
  }
}

function writeHeader(bytes: Uint8Array, header: SegmentOrigin, count: number): void {
  const { session, isControl = false } = header;
  put16(bytes, 0, header.origin);
  put16(bytes, 2, kinds.indexOf(kindOf(session, isControl)));
  put32(bytes, 4, count);
  put64(bytes, 8, header.epoch);
  put64(bytes, 16, header.firstSequence);
  put32(bytes, 24, bytes.length);
  put32(bytes, 28, 0);
  if (session === undefined) return;
  put64(bytes, 32, session.slot);
  put64(bytes, 40, session.firstSequence);
  put64(bytes, 48, session.acknowledged);
  put32(bytes, 56, session.offset);
  put32(bytes, 60, 0);
}

function kindOf(session: SegmentSession | undefined, isControl: boolean): (typeof kinds)[number] {
  if (session !== undefined) return 'session';
  return isControl ? 'control' : 'commands';
}

/** The segment that begins at `at`; FrameError unless it is well formed to its end. */
export function checkSegment(bytes: Uint8Array, at = 0): SegmentHeader {
  const reader = new ByteReader(bytes, at);
  const origin = reader.u16();
  const kind = kinds[reader.u16()];
  if (kind === undefined) throw new FrameError('a segment of no known kind');
  const count = reader.u32();
  const epoch = reader.u64();
  const firstSequence = reader.u64();
  const size = reader.u32();
  reader.u32();
  const session = kind === 'session' ? readSession(reader, count) : undefined;
  checkCommands(reader, bytes.length - at, size, count, segmentHeaderBytesOf({ session }));
  return {
    origin,
    epoch,
    firstSequence,
    isControl: kind === 'control',
    session,
    count,
    bytes: size,
  };
}

/** Segments one after the other, each well formed; FrameError otherwise. */
export function checkSegments(bytes: Uint8Array): SegmentHeader[] {
  const headers: SegmentHeader[] = [];
  for (let at = 0; at < bytes.length; ) {
    const header = checkSegment(bytes, at);
    headers.push(header);
    at += header.bytes;
  }
  return headers;
}

/** The commands of a segment that `checkSegment` has checked. */
export function* iterateCommands(segment: Uint8Array, header: SegmentHeader): Iterable<Uint8Array> {
  const ends = segmentHeaderBytesOf(header);
  const start = ends + 4 * header.count;
  let before = start;
  for (let i = 0; i < header.count; i += 1) {
    const end = start + u32At(segment, ends + 4 * i);
    yield segment.subarray(before, end);
    before = end;
  }
}

/** Where they begin, and behind them where the last one ends. */
export function commandOffsetsOf(segment: Uint8Array, header: SegmentHeader): Uint32Array {
  const places = new Uint32Array(header.count + 1);
  visitCommands(segment, header, (i, start, end) => {
    places[i] = start;
    places[i + 1] = end;
  });
  return places;
}

/** The same without an object for each: command `i` lies from `start` up to `end`. */
export function visitCommands(
  segment: Uint8Array,
  header: SegmentHeader,
  visit: (i: number, start: number, end: number) => void,
): void {
  const ends = segmentHeaderBytesOf(header);
  const first = ends + 4 * header.count;
  let start = first;
  for (let i = 0; i < header.count; i += 1) {
    const end = first + u32At(segment, ends + 4 * i);
    visit(i, start, end);
    start = end;
  }
}

function readSession(reader: ByteReader, count: number): SegmentSession {
  const slot = reader.slot();
  const firstSequence = reader.u64();
  const acknowledged = reader.u64();
  const offset = reader.u32();
  reader.u32();
  if (firstSequence === 0 || !Number.isSafeInteger(firstSequence + count)) {
    throw new FrameError('sequences of a session begin at 1, and end below 2^53');
  }
  return { slot, offset, firstSequence, acknowledged };
}

function checkCommands(
  reader: ByteReader,
  available: number,
  size: number,
  count: number,
  headerBytes: number,
): void {
  if (size > available || size < headerBytes + 4 * count) {
    throw new FrameError('a segment that is not as long as it says');
  }
  const room = size - headerBytes - 4 * count;
  let before = 0;
  for (let i = 0; i < count; i += 1) {
    const end = reader.u32();
    if (end < before || end > room) throw new FrameError('a segment whose commands overlap');
    before = end;
  }
  if (before !== room) throw new FrameError('a segment with bytes that belong to no command');
}
