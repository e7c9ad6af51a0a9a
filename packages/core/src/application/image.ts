/**
 * The format of a snapshot image: the serialized replicated state as of one slot. All replicas
 * produce identical images if the state machine saves identical bytes. Fields are little-endian.
 *
 *    0  u32  length of the header
 *    4  u32  CRC-32 of the header
 *    8  header:
 *         layout              u8 (1)
 *         settings            see codec/group-settings.ts
 *         slot                u64
 *         timeMs              u64
 *         highestBatchBallot  u32 configuration, u32 round, u16 proposer
 *         checksums           u8 `hasChecksums`, u32 `values`, u32 `outcomes`
 *         sessions            the rest of the header
 *    …  body: the bytes saved by the state machine
 */
import { crc32 } from '@rsl/bytes';
import { ByteReader, ByteWriter } from '../codec/bytes.ts';
import type { Checksums } from '../codec/checksum-history.ts';
import {
  applicationVersionMax,
  type GroupSettings,
  initialGroupSettings,
  readGroupSettings,
  toRestoredSettings,
  versionProblemOf,
  writeGroupSettings,
} from '../codec/group-settings.ts';
import { frameError, isRslError, RslError } from '../errors/errors.ts';
import { newerFormatError } from '../errors/newer-format.ts';
import { olderFormatError } from '../errors/older-format.ts';
import { type Ballot, zeroBallot } from '../paxos/ballot.ts';
import type { Slot } from '../paxos/slot.ts';
import { decodeSessions, writeSessions } from '../sessions/session-table-codec.ts';
import { SessionTable } from '../sessions/session-table.ts';

/** The replicated state that is outside the state machine. */
export interface ImageHeader {
  readonly slot: Slot;
  /** Replicated time: the clock that leaders advance by timestamping their batches. */
  readonly timeMs: number;
  /** The highest ballot of any executed batch. Each batch records its leader's ballot. */
  readonly highestBatchBallot: Ballot;
  readonly sessions: SessionTable;
  readonly settings: GroupSettings;
  /**
   * The running checksums of all executed slots, which replicas compare to detect divergence.
   * Undefined if the image was saved without them.
   */
  readonly checksums: Checksums | undefined;
}

/** The version of the format of a snapshot's content, as in `SnapshotDescriptor.layout`. */
export const imageLayout = 1;
const prefixBytes = 8;
/** Larger than any possible session table, including the command results stored in the table. */
const headerBytesMax = 1024 * 1024 * 1024;

export function encodeImageHeader(image: ImageHeader): Uint8Array {
  const { slot, timeMs, highestBatchBallot, sessions, settings, checksums } = image;
  const out = new ByteWriter();
  out.u32(0); // The length and the checksum are filled in below.
  out.u32(0);
  out.u8(imageLayout);
  writeGroupSettings(settings, out);
  out.u64(slot);
  out.u64(timeMs);
  out.ballot(highestBatchBallot);
  out.u8(checksums === undefined ? 0 : 1);
  out.u32(checksums?.values ?? 0);
  out.u32(checksums?.outcomes ?? 0);
  writeSessions(sessions, out);
  const header = out.peek().subarray(prefixBytes);
  out.overwriteU32(0, header.length);
  out.overwriteU32(4, crc32(header));
  return out.peek(); // No copy is needed, since the writer is not used again.
}

/**
 * Splits an image into header and body. `readHeader` throws RSL_FRAME_INVALID if the header is bad,
 * and RSL_INCOMPATIBLE if a later RSL version wrote it, or one from before the first release.
 */
export class ImageReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  /** Bytes read from `#chunks` but not yet returned. */
  #buffered: Uint8Array[] = [];
  #bufferedBytes = 0;

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  async readHeader(): Promise<ImageHeader> {
    const prefix = new ByteReader(await this.#take(prefixBytes));
    const length = prefix.u32();
    if (length > headerBytesMax) throw frameError(`image header too large: ${length} bytes`);
    const checksum = prefix.u32();
    const header = await this.#take(length);
    if (crc32(header) !== checksum) {
      throw frameError('image header checksum mismatch');
    }
    const fields = new ByteReader(header);
    const layout = fields.u8();
    if (layout > imageLayout) throw newerFormatError('the snapshot', 'layout', layout, imageLayout);
    if (layout === 0) throw frameError('the image has the invalid layout 0');
    try {
      return readFields(fields);
    } catch (error) {
      // The checksum matches, so the header is as it was written, before its layout was settled.
      throw isRslError(error, 'RSL_FRAME_INVALID') ? olderFormatError('the snapshot') : error;
    }
  }

  async *readBody(): AsyncGenerator<Uint8Array, void, void> {
    for (const part of this.#buffered.splice(0)) yield part;
    for (;;) {
      const { done, value } = await this.#chunks.next();
      if (done === true) return;
      if (value.length > 0) yield value;
    }
  }

  /** Closes the chunk iterator, even if it has not been read to the end. */
  async close(): Promise<void> {
    await this.#chunks.return?.();
  }

  async #take(count: number): Promise<Uint8Array> {
    while (this.#bufferedBytes < count) {
      const { done, value } = await this.#chunks.next();
      if (done === true) throw frameError('the image ends inside its header');
      if (value.length === 0) continue;
      this.#buffered.push(value);
      this.#bufferedBytes += value.length;
    }
    const whole = this.#buffered.length === 1 ? this.#buffered[0] : Buffer.concat(this.#buffered);
    const bytes = whole as Uint8Array;
    this.#bufferedBytes -= count;
    this.#buffered = this.#bufferedBytes === 0 ? [] : [bytes.subarray(count)];
    return bytes.subarray(0, count);
  }
}

function readFields(fields: ByteReader): ImageHeader {
  const settings = readGroupSettings(fields);
  // Check the protocol version now: a later version may lay out the other fields differently. The
  // application version does not affect the header, so accept any.
  const problem = versionProblemOf(settings, applicationVersionMax);
  if (problem !== undefined) throw new RslError('RSL_INCOMPATIBLE', problem);
  const slot = fields.slot();
  const timeMs = fields.u64();
  const highestBatchBallot = fields.ballot();
  const hasChecksums = fields.u8() === 1;
  const storedChecksums = { values: fields.u32(), outcomes: fields.u32() };
  const sessions = decodeSessions(fields.raw(fields.remaining));
  const checksums = hasChecksums ? storedChecksums : undefined;
  return { slot, timeMs, highestBatchBallot, sessions, settings, checksums };
}

/** Returns an image with an empty body, no sessions, and the given application version. */
export const createEmptyImage = (
  slot: Slot,
  timeMs: number,
  applicationVersion: number,
): Uint8Array =>
  encodeImageHeader({
    slot,
    timeMs,
    highestBatchBallot: zeroBallot,
    sessions: new SessionTable(),
    settings: { ...initialGroupSettings, applicationVersion },
    checksums: { values: 0, outcomes: 0 },
  });

/** Optional changes that `toInitialStateImage` makes to an image. */
export interface ImageChanges {
  readonly slot?: Slot | undefined;
  /** Returns the new body, given the old one and the settings that it was saved with. */
  readonly body?:
    | ((chunks: AsyncIterable<Uint8Array>, settings: GroupSettings) => AsyncIterable<Uint8Array>)
    | undefined;
}

/**
 * Converts a snapshot image so that a new group can be created from it. The header's
 * `highestBatchBallot` is reset, because a new group's ballots start from zero. So is the release,
 * so that the new group's first slot switches to whichever code it has. The same input always gives
 * the same output. Throws RSL_FRAME_INVALID if the input is not a valid image.
 */
export async function* toInitialStateImage(
  chunks: AsyncIterable<Uint8Array>,
  { body, slot }: ImageChanges = {},
): AsyncGenerator<Uint8Array, undefined, undefined> {
  const image = new ImageReader(chunks);
  try {
    const header = await image.readHeader();
    const { settings } = header;
    yield encodeImageHeader({
      ...header,
      settings: toRestoredSettings(settings),
      slot: slot ?? header.slot,
      highestBatchBallot: zeroBallot,
    });
    yield* body?.(image.readBody(), settings) ?? image.readBody();
  } finally {
    await image.close();
  }
}
