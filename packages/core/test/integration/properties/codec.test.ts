/** Compares the message codec with a reference encoder, and fuzzes the decoder. */
import { frameOfEngineMessage } from '@rsl/fixtures/core/frame-samples.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Envelope, FrameWriter, readFrame } from '../../../src/codec/frame.ts';
import { type EngineMessage, readEngineMessage } from '../../../src/codec/engine-codec.ts';
import { messageKinds, readMessage, writeMessage } from '../../../src/codec/message-codec.ts';
import { isRslError } from '../../../src/errors/errors.ts';
import type { Message } from '../../../src/paxos/messages.ts';
import { confirmMessage, message, statusMessage } from '../../properties/arbitrary-messages.ts';
import { encodeReferenceFrame, recomputeChecksum } from '../../properties/reference-encoder.ts';
import { propertyTimeoutMs, propertyRuns } from '../../properties/runs.ts';

const envelope: Envelope = { group: '0123456789abcdef', configuration: 3, fingerprint: 0x89abcdef };

function frameOf(input: Message): Uint8Array {
  const out = new FrameWriter();
  const [channel, kind] = messageKinds[input.kind];
  out.begin(channel, kind, envelope);
  writeMessage(input, out);
  return Uint8Array.from(Buffer.concat(out.end()));
}

/**
 * Decodes untrusted bytes as the engine does. Any error other than RSL_FRAME_INVALID is rethrown.
 */
function decode(frame: Uint8Array): Message | 'rejected' | 'not a Paxos message' {
  try {
    const parsedFrame = readFrame(frame);
    const input = readMessage(parsedFrame);
    if (input !== undefined) return input;
    readEngineMessage(parsedFrame);
    return 'not a Paxos message';
  } catch (error) {
    if (isRslError(error, 'RSL_FRAME_INVALID')) return 'rejected';
    throw error;
  }
}

test(
  'every message is encoded as documented and round-trips',
  async () => {
    await fc.assert(
      fc.property(message, (input) => {
        const frame = encodeReferenceFrame(input, envelope);
        expect(frame.equals(frameOf(input))).toBe(true);
        expect(readMessage(readFrame(Uint8Array.from(frame)))).toEqual(input);
      }),
      propertyRuns(201, 1_500),
    );
  },
  propertyTimeoutMs,
);

/** A corruption that a buggy sender could produce. The checksum is recomputed afterwards. */
type Mutation =
  | { readonly kind: 'byte'; readonly offset: number; readonly byte: number }
  | { readonly kind: 'word'; readonly offset: number; readonly word: number }
  | { readonly kind: 'truncate' | 'extend'; readonly count: number }
  | { readonly kind: 'insert' | 'remove'; readonly offset: number; readonly count: number };

const offset = fc.nat({ max: 10_000 });
const count = fc.integer({ min: 1, max: 12 });
const arbitraryMutation: fc.Arbitrary<Mutation> = fc.oneof(
  fc.record({ kind: fc.constant('byte' as const), offset, byte: fc.integer({ min: 1, max: 255 }) }),
  fc.record({
    kind: fc.constant('word' as const),
    offset,
    word: fc.constantFrom(0, 1, 0xff, 0xffff, 0xffffff, 0x7fffffff, 0xffffffff),
  }),
  fc.record({ kind: fc.constantFrom('truncate' as const, 'extend' as const), count }),
  fc.record({ kind: fc.constantFrom('insert' as const, 'remove' as const), offset, count }),
);

function mutate(frame: Uint8Array, mutation: Mutation): Uint8Array {
  const bytes = Buffer.from(frame);
  const { kind } = mutation;
  if (kind === 'byte') bytes[mutation.offset % bytes.length] = mutation.byte;
  if (kind === 'word') bytes.writeUInt32LE(mutation.word, mutation.offset % (bytes.length - 3));
  if (kind === 'truncate') return bytes.subarray(0, Math.max(0, bytes.length - mutation.count));
  if (kind === 'extend') return Buffer.concat([bytes, Buffer.alloc(mutation.count, 7)]);
  if (kind === 'insert' || kind === 'remove') {
    const position = mutation.offset % bytes.length;
    const rest = bytes.subarray(kind === 'insert' ? position : position + mutation.count);
    const inserted = Buffer.alloc(kind === 'insert' ? mutation.count : 0, 5);
    return Buffer.concat([bytes.subarray(0, position), inserted, rest]);
  }
  return bytes;
}

/** Adjusts the header's lengths to match the frame, so that a mutation gets past those checks. */
function withLengths(frame: Uint8Array, headGrowth: number): Uint8Array {
  const bytes = Buffer.from(frame);
  if (bytes.length < 32) return bytes;
  const head = bytes.readUInt32LE(24) + headGrowth;
  if (head >= 0 && head <= bytes.length) bytes.writeUInt32LE(head, 24);
  bytes.writeUInt32LE(bytes.length, 28);
  return bytes;
}

test(
  'a mutated frame either throws RSL_FRAME_INVALID or decodes to a message that fits in the frame',
  async () => {
    const outcomes = { message: 0, rejected: 0 };
    await fc.assert(
      fc.property(
        message,
        fc.array(arbitraryMutation, { minLength: 1, maxLength: 3 }),
        fc.boolean(),
        (input, mutations, fixLengths) => {
          const before = frameOf(input);
          let frame = mutations.reduce(mutate, before);
          if (fixLengths) frame = withLengths(frame, frame.length - before.length);
          frame = recomputeChecksum(frame);
          const decoded = decode(frame);
          if (typeof decoded === 'string') {
            outcomes.rejected += 1;
            return;
          }
          outcomes.message += 1;
          expect(minEncodedBytes(decoded)).toBeLessThanOrEqual(frame.length);
          expect(decode(frameOf(decoded))).toEqual(decoded);
        },
      ),
      propertyRuns(202, 6_000),
    );
    expect(outcomes.message).toBeGreaterThan(300);
    expect(outcomes.rejected).toBeGreaterThan(300);
  },
  propertyTimeoutMs,
);

/** A lower bound on the encoded size of a message, in bytes. */
function minEncodedBytes(input: Message): number {
  if (input.kind === '1a' || input.kind === 'heartbeat') return input.cookie?.length ?? 0;
  if (input.kind === '2a') return input.value.bytes.length;
  if (input.kind === 'learn-reply') return input.values.reduce((sum, v) => sum + v.bytes.length, 0);
  if (input.kind !== '1b') return 0;
  return input.reports.reduce((sum, r) => sum + ('value' in r ? r.value.bytes.length : 1), 0);
}

test(
  'random bytes with a valid checksum are either rejected or decode to a message',
  async () => {
    const codes = fc.constantFrom(...Object.values(messageKinds));
    await fc.assert(
      fc.property(codes, fc.uint8Array({ maxLength: 120 }), ([channel, kind], fields) => {
        const frame = Buffer.concat([
          Buffer.from([0x52, 1, channel, kind]),
          Buffer.alloc(28),
          fields,
        ]);
        frame.writeUInt32LE(frame.length, 24);
        const decoded = decode(recomputeChecksum(withLengths(frame, 0)));
        if (typeof decoded !== 'string') expect(decode(frameOf(decoded))).toEqual(decoded);
      }),
      propertyRuns(203, 3_000),
    );
  },
  propertyTimeoutMs,
);

test(
  'a huge length field never causes an allocation beyond the maximum frame size',
  async () => {
    const bytesMax = 4 * 1024 * 1024;
    await fc.assert(
      fc.property(message, (input) => {
        const frame = frameOf(input);
        const before = process.memoryUsage();
        for (let position = 32; position + 4 <= frame.length && position < 200; position += 1) {
          for (const word of [0xffffffff, 0x00ffffff]) {
            decode(recomputeChecksum(mutate(frame, { kind: 'word', offset: position, word })));
          }
        }
        const after = process.memoryUsage();
        expect(after.arrayBuffers - before.arrayBuffers).toBeLessThan(bytesMax);
        expect(after.heapTotal - before.heapTotal).toBeLessThan(16 * bytesMax);
      }),
      propertyRuns(204, 100),
    );
  },
  propertyTimeoutMs,
);

const decodeStatus = (frame: Uint8Array): EngineMessage | undefined =>
  readEngineMessage(readFrame(frame));

test(
  'a status message round-trips, even if a later version has appended fields',
  async () => {
    await fc.assert(
      fc.property(statusMessage, fc.uint8Array({ maxLength: 20 }), (input, appended) => {
        const frame = Buffer.from(frameOfEngineMessage(input));
        const extended = withLengths(Buffer.concat([frame, appended]), appended.length);
        const decoded = decodeStatus(recomputeChecksum(extended)) as EngineMessage;
        expect(decoded).toEqual(input);
        // The entries of a checksum history are private, so only the bytes reveal a difference.
        expect(frame.equals(frameOfEngineMessage(decoded))).toBe(true);
      }),
      propertyRuns(205, 200),
    );
  },
  propertyTimeoutMs,
);

test(
  'a mutated status message either throws RSL_FRAME_INVALID or decodes',
  async () => {
    const mutations = fc.array(arbitraryMutation, { minLength: 1, maxLength: 3 });
    const outcomes = new Set<unknown>();
    await fc.assert(
      fc.property(statusMessage, mutations, (input, changes) => {
        const before = frameOfEngineMessage(input);
        const frame = changes.reduce(mutate, Uint8Array.from(before));
        outcomes.add(decode(recomputeChecksum(withLengths(frame, frame.length - before.length))));
      }),
      propertyRuns(206, 600),
    );
    expect([...outcomes]).toEqual(expect.arrayContaining(['rejected', 'not a Paxos message']));
  },
  propertyTimeoutMs,
);

test('a request or reply for a confirmation round-trips', async () => {
  await fc.assert(
    fc.property(confirmMessage, (input) => {
      const frame = Buffer.from(frameOfEngineMessage(input));
      expect(frame.equals(frameOfEngineMessage(decodeStatus(frame) as EngineMessage))).toBe(true);
    }),
    propertyRuns(207, 50),
  );
});
