/**
 * Encodes sub-batches: runs of consecutive commands that one replica (the origin) submitted.
 * A sub-batch is copied into a batch exactly as the origin encoded it. Fields are little-endian.
 *
 *    0  u16  origin replica ID
 *    2  u8   kind: 0 plain commands, 1 commands of one client session, 2 control commands
 *    3  u8   low 2 bits: placement, 0 shared, 1 exclusive, 2 last (see `Placement`); high 6 bits:
 *            the execution time that the origin expects, in ms, which only affects batching
 *    4  u32  command count; always 1 unless the placement is shared
 *    8  u64  run ID: a random number that the origin picks each time it starts
 *   16  u64  the origin's sequence number for the first command
 *   24  u32  sub-batch length
 *   28  u32  the application version that the commands require, or 0 for any, or the release that
 *            checked them (see `releaseStampOf`)
 *
 * Only for kind 1:
 *   32  u64  session key, part 1: the slot of the command that opened the session
 *   40  u64  the session's sequence number for the first command
 *   48  u64  the client has received all results up to this session sequence number
 *   56  u32  session key, part 2: the index of the opening command within its slot
 *   60  u32  reserved, 0
 *
 * Next come the commands' end offsets (u32 each, relative to the first command), then the commands.
 */
import { allocateFromSlab, copyTo, put16, put32, put64, u16At, u32At } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { ScratchBuffer } from './scratch-buffer.ts';
import { u64At } from './bytes.ts';

const kinds = ['commands', 'session', 'control'] as const;

const placements = ['shared', 'exclusive', 'last'] as const;

/**
 * How the leader places a sub-batch in a batch. Callers choose this through `ProposeOptions`.
 *
 * - `shared`: the batch may contain other sub-batches.
 * - `exclusive`: the sub-batch is alone in its batch.
 * - `last`: like `exclusive`, and the leader proposes nothing more in its ballot.
 */
export type Placement = (typeof placements)[number];

/** Reads the placement of a valid sub-batch, without parsing the rest of its header. */
export const placementOf = (subBatch: Uint8Array): Placement =>
  placements[(subBatch[3] as number) & 3] as Placement;

/** The longest execution time that a sub-batch can state. */
export const expectedMsMax = 63;
/** A batch takes local commands, and also forwarded ones, that should execute within this time. */
export const batchMsMax = 20;

export function setExpectedMs(subBatch: Uint8Array, wholeMs: number): void {
  (subBatch[3] as number) |= wholeMs << 2;
}

/** Returns how many of the first `items` fit into one batch: at least one, if there are any. */
export function countFitting<T>(
  items: readonly T[],
  subBatchOf: (item: T) => Uint8Array,
  commandsMax: number,
  bytesMax: number,
): number {
  let count = 0;
  for (let bytes = 0, commands = 0, ms = 0; count < items.length; count += 1) {
    const subBatch = subBatchOf(items[count] as T);
    bytes += subBatch.length;
    commands += u32At(subBatch, 4);
    ms += (subBatch[3] as number) >> 2;
    if (count > 0 && (bytes > bytesMax || commands > commandsMax || ms > batchMsMax)) break;
  }
  return count;
}

export const isControlAt = (bytes: Uint8Array, offset: number): boolean =>
  kinds[bytes[offset + 2] ?? 0] === 'control';

/** Identifies a session by the log position of the command that opened it. */
export interface SessionKey {
  readonly slot: Slot;
  readonly offset: number; // The command's index within the slot.
}

export interface SubBatchSession extends SessionKey {
  readonly firstSequence: number;
  /** The client has received all results up to this sequence number. */
  readonly acknowledged: number;
}

export interface SubBatchFields {
  readonly origin: ReplicaId;
  /** Chosen at random on each start, so that sequence numbers from different runs never collide. */
  readonly runId: number;
  readonly firstSequence: number;
  /**
   * True for the library's own commands, such as those that open a session or change the group's
   * settings. The state machine never sees them.
   */
  readonly isControl?: boolean;
  readonly session?: SubBatchSession | undefined;
  /** The commands are refused if the group runs a lower application version. Defaults to 0. */
  readonly version?: number;
  /** Defaults to `shared`. */
  readonly placement?: Placement;
}

export interface SubBatchHeader extends Required<SubBatchFields> {
  readonly count: number;
  /** The length of the whole sub-batch, including its header. */
  readonly bytes: number;
}

const emptyBytes = new Uint8Array(0);
const plainHeaderBytes = 32;
const sessionPartBytes = 32;
export const subBatchHeaderBytesMax = plainHeaderBytes + sessionPartBytes;

/** The space that a command takes in a sub-batch, including its end offset. */
export const encodedCommandBytesOf = (commandBytes: number): number => commandBytes + 4;

export const subBatchHeaderBytesOf = ({ session }: Pick<SubBatchFields, 'session'>): number =>
  session === undefined ? plainHeaderBytes : subBatchHeaderBytesMax;

export function encodeSubBatch(
  header: SubBatchFields,
  commands: readonly Uint8Array[],
): Uint8Array {
  const commandBytes = commands.reduce((sum, { length }) => sum + length, 0);
  const subBatch = new SubBatchWriter(header, commands.length, commandBytes);
  for (const command of commands) subBatch.add(command, 0, command.length);
  return subBatch.end();
}

/** Writes a sub-batch. Commands that are adjacent in their source buffer are copied in one call. */
export class SubBatchWriter {
  readonly #bytes: Uint8Array;
  readonly #commandsStart: number;
  /** Where to write the next end offset. */
  #endOffsetPosition: number;
  #copiedBytes = 0;
  /** The source range that has been added but not yet copied. */
  #source: Uint8Array = emptyBytes;
  #sourceStart = 0;
  #sourceEnd = 0;

  /** If `scratch` is given, `end` returns a view into it. */
  constructor(
    header: SubBatchFields,
    count: number,
    commandBytes: number,
    scratch?: ScratchBuffer,
  ) {
    this.#endOffsetPosition = subBatchHeaderBytesOf(header);
    this.#commandsStart = this.#endOffsetPosition + 4 * count;
    const bytes = this.#commandsStart + commandBytes;
    this.#bytes = scratch?.allocate(bytes) ?? allocateFromSlab(bytes);
    writeHeader(this.#bytes, header, count);
  }

  add(bytes: Uint8Array, start: number, end: number): void {
    if (bytes !== this.#source || start !== this.#sourceEnd) {
      this.#copyPending();
      this.#source = bytes;
      this.#sourceStart = start;
    }
    this.#sourceEnd = end;
    put32(this.#bytes, this.#endOffsetPosition, this.#copiedBytes + end - this.#sourceStart);
    this.#endOffsetPosition += 4;
  }

  end(): Uint8Array {
    this.#copyPending();
    return this.#bytes;
  }

  #copyPending(): void {
    const start = this.#sourceStart;
    const end = this.#sourceEnd;
    copyTo(this.#bytes, this.#commandsStart + this.#copiedBytes, this.#source, start, end);
    this.#copiedBytes += end - start;
    this.#sourceStart = end;
  }
}

function writeHeader(bytes: Uint8Array, header: SubBatchFields, count: number): void {
  const { session, isControl = false } = header;
  put16(bytes, 0, header.origin);
  bytes[2] = kinds.indexOf(kindOf(session, isControl));
  bytes[3] = header.placement === undefined ? 0 : placements.indexOf(header.placement);
  put32(bytes, 4, count);
  put64(bytes, 8, header.runId);
  put64(bytes, 16, header.firstSequence);
  put32(bytes, 24, bytes.length);
  put32(bytes, 28, header.version ?? 0);
  if (session === undefined) return;
  put64(bytes, 32, session.slot);
  put64(bytes, 40, session.firstSequence);
  put64(bytes, 48, session.acknowledged);
  put32(bytes, 56, session.offset);
  put32(bytes, 60, 0);
}

function kindOf(session: SubBatchSession | undefined, isControl: boolean): (typeof kinds)[number] {
  if (session !== undefined) return 'session';
  return isControl ? 'control' : 'commands';
}

/** Validates the sub-batch at `offset` and returns its header. Throws RSL_FRAME_INVALID. */
export function checkSubBatch(bytes: Uint8Array, offset = 0): SubBatchHeader {
  const availableBytes = bytes.length - offset;
  if (availableBytes < plainHeaderBytes) throw frameError('sub-batch is shorter than its header');
  const kind = kinds[bytes[offset + 2] as number];
  if (kind === undefined) throw frameError('unknown sub-batch kind');
  const placement = placements[(bytes[offset + 3] as number) & 3];
  if (placement === undefined) throw frameError('unknown sub-batch placement');
  const count = u32At(bytes, offset + 4);
  if (placement !== 'shared' && count !== 1)
    throw frameError(`a sub-batch that is alone in its batch has ${count} commands`);
  const length = u32At(bytes, offset + 24);
  const headerBytes = kind === 'session' ? subBatchHeaderBytesMax : plainHeaderBytes;
  const commandBytes = length - headerBytes - 4 * count;
  if (length > availableBytes || commandBytes < 0)
    throw frameError(`invalid sub-batch length ${length}`);
  checkEndOffsets(bytes, offset + headerBytes, count, commandBytes);
  return {
    origin: u16At(bytes, offset),
    runId: u64At(bytes, offset + 8),
    firstSequence: u64At(bytes, offset + 16),
    isControl: kind === 'control',
    session: kind === 'session' ? readSession(bytes, offset, count) : undefined,
    version: u32At(bytes, offset + 28),
    placement,
    count,
    bytes: length,
  };
}

/** Validates concatenated sub-batches and returns their headers. Throws RSL_FRAME_INVALID. */
export function checkSubBatches(bytes: Uint8Array): SubBatchHeader[] {
  const headers: SubBatchHeader[] = [];
  for (let offset = 0; offset < bytes.length;) {
    const header = checkSubBatch(bytes, offset);
    headers.push(header);
    offset += header.bytes;
  }
  return headers;
}

/** Yields the commands of a sub-batch that has passed `checkSubBatch`. */
export function* iterateCommands(
  subBatch: Uint8Array,
  header: SubBatchHeader,
): Iterable<Uint8Array> {
  const offsets = commandOffsetsOf(subBatch, header);
  for (let i = 0; i < header.count; i += 1) yield subBatch.subarray(offsets[i], offsets[i + 1]);
}

/** Returns the start offset of each command, followed by the end offset of the last. */
export function commandOffsetsOf(subBatch: Uint8Array, header: SubBatchHeader): Uint32Array {
  const offsets = new Uint32Array(header.count + 1);
  const endOffsetsStart = subBatchHeaderBytesOf(header);
  const commandsStart = endOffsetsStart + 4 * header.count;
  offsets[0] = commandsStart;
  for (let i = 0; i < header.count; i += 1)
    offsets[i + 1] = commandsStart + u32At(subBatch, endOffsetsStart + 4 * i);
  return offsets;
}

function readSession(bytes: Uint8Array, subBatchOffset: number, count: number): SubBatchSession {
  const slot = u64At(bytes, subBatchOffset + 32);
  const firstSequence = u64At(bytes, subBatchOffset + 40);
  const acknowledged = u64At(bytes, subBatchOffset + 48);
  const offset = u32At(bytes, subBatchOffset + 56);
  if (firstSequence === 0 || !Number.isSafeInteger(firstSequence + count)) {
    throw frameError('session sequence numbers must be from 1 to 2^53 − 1');
  }
  return { slot, offset, firstSequence, acknowledged };
}

function checkEndOffsets(bytes: Uint8Array, at: number, count: number, commandBytes: number): void {
  let previousEnd = 0;
  for (let i = 0; i < count; i += 1) {
    const end = u32At(bytes, at + 4 * i);
    if (end < previousEnd || end > commandBytes)
      throw frameError('invalid command offset in sub-batch');
    previousEnd = end;
  }
  if (previousEnd !== commandBytes)
    throw frameError('trailing bytes after the last command of a sub-batch');
}
