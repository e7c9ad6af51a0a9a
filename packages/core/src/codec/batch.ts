/**
 * Encodes and decodes batches. A batch is a header followed by sub-batches, each of which holds
 * consecutive commands from one replica. The leader concatenates the sub-batches without parsing.
 * All fields are little-endian.
 *
 *    0  u8   value kind = 1 (batch)
 *    1  u8   format: 1, or 2 if the batch ends with quotas
 *    2  u16  sub-batch count
 *    4  u32  command count
 *    8  u64  timestamp, ms since the Unix epoch
 *   16       ballot of the leader that built it: u32 configuration, u32 round, u16 proposer
 *   26  u16  `isTimeDisputed`: 1 if no quorum of clocks agreed on the timestamp, else 0
 *   28  u32  `leaderTimeMs`: the time since the last batch, excluding any time in which the
 *            leader could not propose. Client sessions age by this amount.
 *   32  …    sub-batches
 *    …  …    only in format 2: the quotas of timers and other due work; see `due-quotas.ts`
 */
import { put16, put32, put64, type SlabAllocator, u16At, u32At } from '@rsl/bytes';
import { frameError } from '../errors/errors.ts';
import { newerFormatError } from '../errors/newer-format.ts';
import { type Ballot, zeroBallot } from '../paxos/ballot.ts';
import { batchKindByte, type Value } from '../paxos/value.ts';
import { ballotAt, u64At } from './bytes.ts';
import { sealValue } from './checksum.ts';
import { isQuotasLength } from './due-quotas.ts';
import {
  checkSubBatch,
  isControlAt,
  subBatchHeaderBytesOf,
  type SubBatchHeader,
} from './sub-batch.ts';

const plainFormat = 1;
const quotasFormat = 2;
const batchHeaderBytes = 32;

/** Builds an immutable, checksummed batch. An empty batch only advances the group's clock. */
export function sealBatch(
  timestampMs: number,
  ballot: Ballot,
  subBatches: readonly Uint8Array[],
  leaderTimeMs = 0,
  isTimeDisputed = false,
  allocator?: SlabAllocator,
  quotas?: Uint8Array,
): Value {
  let size = quotas === undefined ? batchHeaderBytes : batchHeaderBytes + quotas.length;
  for (const subBatch of subBatches) size += subBatch.length;
  const bytes = allocator?.allocate(size) ?? new Uint8Array(size);
  let count = 0;
  let offset = batchHeaderBytes;
  for (const subBatch of subBatches) {
    bytes.set(subBatch, offset);
    count += u32At(subBatch, 4); // The sub-batch's command count.
    offset += subBatch.length;
  }
  if (quotas !== undefined) bytes.set(quotas, offset);
  bytes[0] = batchKindByte;
  bytes[1] = quotas === undefined ? plainFormat : quotasFormat;
  put16(bytes, 2, subBatches.length);
  put32(bytes, 4, count);
  put64(bytes, 8, timestampMs);
  put32(bytes, 16, ballot.configuration);
  put32(bytes, 20, ballot.round);
  put16(bytes, 24, ballot.proposer);
  put16(bytes, 26, isTimeDisputed ? 1 : 0);
  put32(bytes, 28, leaderTimeMs);
  return sealValue(bytes);
}

/** Returns the first command of a value, if that is a batch which starts with a control command. */
export function leadingControlOf({ bytes }: Value): Uint8Array | undefined {
  const hasKnownFormat = bytes[1] === plainFormat || bytes[1] === quotasFormat;
  const hasSubBatch = bytes[0] === batchKindByte && hasKnownFormat && u16At(bytes, 2) > 0;
  if (!hasSubBatch || !isControlAt(bytes, batchHeaderBytes)) return undefined;
  const header = checkSubBatch(bytes, batchHeaderBytes);
  const endOffsets = batchHeaderBytes + subBatchHeaderBytesOf(header);
  const start = endOffsets + 4 * header.count;
  return bytes.subarray(start, start + u32At(bytes, endOffsets));
}

/** A reusable view of one batch, valid until the next `open`. */
export class BatchReader {
  subBatches: SubBatchHeader[] = [];
  count = 0;
  timestampMs = 0;
  isTimeDisputed = false;
  leaderTimeMs = 0;
  ballot: Ballot = zeroBallot;
  bytes: Uint8Array = new Uint8Array(0);
  /** The offset in `bytes` of the quotas of due work, or 0 if the batch has none. */
  quotasStart = 0;
  #starts = new Uint32Array(1_024);
  #ends = new Uint32Array(1_024);

  /**
   * Parses a batch. Throws RSL_INCOMPATIBLE if it has a newer format, and RSL_FRAME_INVALID if it
   * is invalid, which indicates a bug.
   */
  open(value: Value): void {
    const { bytes } = value;
    const version = bytes[1] ?? 0;
    if (bytes[0] === batchKindByte && version > quotasFormat)
      throw newerFormatError('a slot of the log', 'batch format', version, quotasFormat);
    if (bytes.length < batchHeaderBytes || bytes[0] !== batchKindByte || version < plainFormat)
      throw frameError('not a batch');
    const subBatchCount = u16At(bytes, 2);
    const count = u32At(bytes, 4);
    this.timestampMs = u64At(bytes, 8);
    this.ballot = ballotAt(bytes, 16);
    this.isTimeDisputed = u16At(bytes, 26) === 1;
    this.leaderTimeMs = u32At(bytes, 28);
    // Each command needs at least 4 bytes, for its end offset.
    if (4 * count > bytes.length - batchHeaderBytes)
      throw frameError('batch command count is too high');
    this.bytes = bytes;
    this.count = count;
    this.#ensureCapacity(count);
    // The first `push` to an empty array would allocate room for 17 elements.
    this.subBatches = new Array<SubBatchHeader>(subBatchCount);
    let offset = batchHeaderBytes;
    let i = 0;
    for (let s = 0; s < subBatchCount; s += 1) {
      const header = checkSubBatch(bytes, offset);
      if (i + header.count > count) throw frameError('batch command count is too low');
      this.#indexCommands(offset, header, i);
      this.subBatches[s] = header;
      i += header.count;
      offset += header.bytes;
    }
    const restBytes = bytes.length - offset;
    if (i !== count || (version === plainFormat ? restBytes !== 0 : !isQuotasLength(restBytes)))
      throw frameError('batch does not match its header');
    this.quotasStart = restBytes === 0 ? 0 : offset;
  }

  /** The offset in `bytes` at which command `i` starts. */
  start(i: number): number {
    return this.#starts[i] as number;
  }

  end(i: number): number {
    return this.#ends[i] as number;
  }

  #indexCommands(subBatchOffset: number, header: SubBatchHeader, firstIndex: number): void {
    const endOffsetTableStart = subBatchOffset + subBatchHeaderBytesOf(header);
    const start = endOffsetTableStart + 4 * header.count;
    let previousEnd = start;
    for (let i = 0; i < header.count; i += 1) {
      const end = start + u32At(this.bytes, endOffsetTableStart + 4 * i);
      this.#starts[firstIndex + i] = previousEnd;
      this.#ends[firstIndex + i] = end;
      previousEnd = end;
    }
  }

  #ensureCapacity(count: number): void {
    if (count <= this.#starts.length) return;
    this.#starts = new Uint32Array(count);
    this.#ends = new Uint32Array(count);
  }
}
