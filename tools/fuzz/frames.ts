/** Fuzzes the messages inside frames, which peers and clients both use. */
import { deepStrictEqual } from 'node:assert';
import { crc32, put32, u32At } from '@rsl/bytes';
import type { ByteReader } from '@rsl/core/src/codec/bytes.ts';
import { type Frame, frameHeaderBytes, readFrame } from '@rsl/core/src/codec/frame.ts';
import type { Decoder } from './target.ts';

/** Offsets in the header of a frame. */
const at = { checksum: 4, headLength: 24, frameLength: 28 };

export interface FrameCodec<M> {
  readonly samples: readonly M[];
  /** Returns undefined for a kind of message that it does not know. */
  read(frame: Frame): M | undefined;
  encode(message: M): Uint8Array;
}

/**
 * An input is a frame. If its checksum field is zero, as in the seeds, its length and all its
 * checksums are repaired first, so that mutations reach the fields behind them.
 */
export const frameDecoder = <M>(codec: FrameCodec<M>): Decoder => ({
  seeds: () =>
    codec.samples.map((sample) => codec.encode(sample).fill(0, at.checksum, at.checksum + 4)),
  run(input, measure) {
    if (input.length >= frameHeaderBytes && u32At(input, at.checksum) === 0) repair(input, codec);
    const message = measure(() => codec.read(readFrame(input)));
    if (message === undefined) return;
    const encoded = codec.encode(message);
    const again = codec.read(readFrame(encoded));
    deepStrictEqual(again, message);
    // This also compares private fields.
    deepStrictEqual(codec.encode(again as M), encoded);
  },
});

/** Only the codec knows where the checksums of values are, so they are repaired as it reads. */
function repair(bytes: Uint8Array, codec: FrameCodec<unknown>): void {
  put32(bytes, at.frameLength, bytes.length);
  sealHead(bytes);
  let valueStart = u32At(bytes, at.headLength);
  const repairing =
    <T>(read: (fields: ByteReader) => T) =>
    (fields: ByteReader): T => {
      if (fields.remaining >= 8) {
        const end = Math.min(bytes.length, valueStart + u32At(bytes, fields.offset));
        put32(bytes, fields.offset + 4, crc32(bytes, 0, valueStart, end));
        valueStart = end;
      }
      return read(fields);
    };
  try {
    const frame = readFrame(bytes);
    const { values } = frame;
    values.next = repairing(values.next.bind(values));
    values.nextView = repairing(values.nextView.bind(values));
    codec.read(frame);
  } catch {
    // The measured run throws the same error.
  }
  sealHead(bytes);
}

function sealHead(bytes: Uint8Array): void {
  const end = Math.max(frameHeaderBytes, Math.min(bytes.length, u32At(bytes, at.headLength)));
  put32(bytes, at.checksum, crc32(bytes, crc32(bytes, 0, 0, at.checksum), at.checksum + 4, end));
}
