/** Compares the batch codec with a reference parser written from the wire format document. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BatchReader, sealBatch } from '../../../src/codec/batch.ts';
import { encodeSubBatch, type SubBatchSession } from '../../../src/codec/sub-batch.ts';
import { sealValue } from '../../../src/codec/checksum.ts';
import { isRslError } from '../../../src/errors/errors.ts';
import { ballot } from '../../properties/arbitrary-messages.ts';
import { propertyTimeoutMs, propertyRuns } from '../../properties/runs.ts';

interface SubBatch {
  readonly origin: number;
  readonly runId: number;
  readonly firstSequence: number;
  readonly isControl: boolean;
  readonly session: SubBatchSession | undefined;
  readonly commands: readonly string[];
}

const u48 = fc.nat({ max: 2 ** 48 - 1 });
const commands = fc.array(fc.uint8Array({ maxLength: 40 }), { minLength: 1, maxLength: 8 });
const session = fc.record({
  slot: u48,
  offset: fc.nat({ max: 2 ** 32 - 1 }),
  firstSequence: u48.map((n) => n + 1),
  acknowledged: u48,
});
const subBatch = fc
  .record({
    origin: fc.integer({ min: 1, max: 65_535 }),
    runId: u48,
    firstSequence: u48,
    isControl: fc.boolean(),
    session: fc.option(session, { nil: undefined }),
    commands,
  })
  .map((input) => ({ ...input, isControl: input.isControl && input.session === undefined }));
const batch = fc.record({
  stampMs: u48,
  ballot,
  subBatches: fc.array(subBatch, { maxLength: 4 }),
  leaderTimeMs: fc.nat({ max: 2 ** 32 - 1 }),
});

const toHex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** Parses a batch as specified in docs/reference/wire-format.md. Returns undefined if invalid. */
function parseReference(bytes: Buffer): readonly SubBatch[] | undefined {
  if (bytes.length < 32 || bytes[0] !== 1 || (bytes[1] !== 1 && bytes[1] !== 2)) return undefined;
  const subBatches: SubBatch[] = [];
  let position = 32;
  while (subBatches.length < bytes.readUInt16LE(2)) {
    if (position + 32 > bytes.length) return undefined;
    const [count, length] = [bytes.readUInt32LE(position + 4), bytes.readUInt32LE(position + 24)];
    const kind = bytes.readUInt8(position + 2);
    const placement = bytes.readUInt8(position + 3) & 3;
    if (placement === 3 || (placement !== 0 && count !== 1)) return undefined;
    const endTableOffset = position + (kind === 1 ? 64 : 32);
    const start = endTableOffset + 4 * count;
    if (kind > 2 || position + length > bytes.length) return undefined;
    if (start > position + length) return undefined;
    const hexCommands: string[] = [];
    let from = 0;
    for (let i = 0; i < count; i += 1) {
      const end = bytes.readUInt32LE(endTableOffset + 4 * i);
      if (end < from || start + end > position + length) return undefined;
      hexCommands.push(toHex(bytes.subarray(start + from, start + end)));
      from = end;
    }
    if (start + from !== position + length) return undefined;
    const [origin, runId] = [bytes.readUInt16LE(position), bytes.readBigUInt64LE(position + 8)];
    const firstSequence = Number(bytes.readBigUInt64LE(position + 16));
    const subBatchSession = kind === 1 ? parseSession(bytes, position) : undefined;
    if (subBatchSession !== undefined && !isValidSession(subBatchSession, count)) return undefined;
    const head = { origin, runId: Number(runId), firstSequence, isControl: kind === 2 };
    subBatches.push({ ...head, session: subBatchSession, commands: hexCommands });
    position += length;
  }
  const total = subBatches.reduce((sum, s) => sum + s.commands.length, 0);
  const restBytes = bytes.length - position;
  const hasRightEnd = bytes[1] === 1 ? restBytes === 0 : restBytes % 6 === 2;
  return hasRightEnd && total === bytes.readUInt32LE(4) ? subBatches : undefined;
}

function parseSession(bytes: Buffer, position: number): SubBatchSession {
  const u64 = (offset: number): number => Number(bytes.readBigUInt64LE(position + offset));
  const offset = bytes.readUInt32LE(position + 56);
  return { slot: u64(32), offset, firstSequence: u64(40), acknowledged: u64(48) };
}

/** The reader also requires safe integers and a first sequence of at least 1. */
const isValidSession = (
  { slot, firstSequence, acknowledged }: SubBatchSession,
  count: number,
): boolean =>
  [slot, acknowledged, firstSequence + count].every(Number.isSafeInteger) && firstSequence > 0;

const reader = new BatchReader();

/** Parses a batch with `BatchReader`. Returns undefined if it is rejected. */
function parseWithReader(bytes: Buffer): readonly SubBatch[] | undefined {
  try {
    reader.open(sealValue(Uint8Array.from(bytes)));
  } catch (error) {
    const isNewer = bytes[0] === 1 && (bytes[1] ?? 0) > 2;
    if (isRslError(error, isNewer ? 'RSL_INCOMPATIBLE' : 'RSL_FRAME_INVALID')) return undefined;
    throw error;
  }
  let next = 0;
  const subBatches = reader.subBatches.map(({ count, ...rest }) => {
    const hexCommands = Array.from({ length: count }, (_, i) =>
      toHex(reader.bytes.subarray(reader.start(next + i), reader.end(next + i))),
    );
    next += count;
    const { origin, runId, firstSequence, isControl } = rest;
    return {
      origin,
      runId,
      firstSequence,
      isControl,
      session: rest.session,
      commands: hexCommands,
    };
  });
  expect(next).toBe(reader.count);
  return subBatches;
}

const encodeBatch = (
  input: { stampMs: number; leaderTimeMs: number; ballot: Parameters<typeof sealBatch>[1] } & {
    subBatches: readonly (Omit<SubBatch, 'commands'> & { commands: Uint8Array[] })[];
  },
): Buffer => {
  const subBatches = input.subBatches.map((s) => encodeSubBatch(s, s.commands));
  return Buffer.from(sealBatch(input.stampMs, input.ballot, subBatches, input.leaderTimeMs).bytes);
};

test(
  'a sealed batch matches the documented format and round-trips',
  async () => {
    await fc.assert(
      fc.property(batch, (input) => {
        const bytes = encodeBatch(input);
        const expected = input.subBatches.map((s) => ({ ...s, commands: s.commands.map(toHex) }));
        expect(parseReference(bytes)).toEqual(expected);
        expect(parseWithReader(bytes)).toEqual(expected);
        expect(Number(bytes.readBigUInt64LE(8))).toBe(input.stampMs);
        expect(reader.timestampMs).toBe(input.stampMs);
        expect(reader.ballot).toEqual(input.ballot);
        expect([bytes.readUInt16LE(26), bytes.readUInt32LE(28)]).toEqual([0, input.leaderTimeMs]);
        expect(reader.leaderTimeMs).toBe(input.leaderTimeMs);
      }),
      propertyRuns(211, 800),
    );
  },
  propertyTimeoutMs,
);

test(
  'a corrupt batch is either rejected or parsed as documented',
  async () => {
    const mutation = fc.record({
      offset: fc.nat({ max: 10_000 }),
      isWord: fc.boolean(),
      word: fc.oneof(fc.nat({ max: 64 }), fc.nat({ max: 2 ** 32 - 1 })),
    });
    const arbitraryMutations = fc.array(mutation, { minLength: 1, maxLength: 3 });
    const outcomes = { parsed: 0, rejected: 0 };
    await fc.assert(
      fc.property(batch, arbitraryMutations, fc.nat({ max: 9 }), (input, mutations, truncation) => {
        let bytes = encodeBatch(input);
        for (const { offset, isWord, word } of mutations) {
          if (isWord) bytes.writeUInt32LE(word, offset % (bytes.length - 3));
          else bytes[offset % bytes.length] = word & 255;
        }
        // Some runs also lose the last one to three bytes.
        if (truncation < 3) bytes = bytes.subarray(0, bytes.length - 1 - truncation);
        const parsed = parseWithReader(bytes);
        if (parsed === undefined) outcomes.rejected += 1;
        else {
          outcomes.parsed += 1;
          expect(parsed).toEqual(parseReference(bytes));
        }
      }),
      propertyRuns(212, 3_000),
    );
    expect(outcomes.parsed).toBeGreaterThan(100);
    expect(outcomes.rejected).toBeGreaterThan(100);
  },
  propertyTimeoutMs,
);
