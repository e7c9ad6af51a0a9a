/** Round-trips and fuzzes the encodings of session tables, control commands and sub-batches. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkSubBatches, encodeSubBatch } from '../../../src/codec/sub-batch.ts';
import { isRslError } from '../../../src/errors/errors.ts';
import { decodeControl, encodeControl } from '../../../src/sessions/control.ts';
import { SessionTable } from '../../../src/sessions/session-table.ts';
import { decodeSessions } from '../../../src/sessions/session-table-codec.ts';
import { encodeSessions } from '@rsl/fixtures/core/encode-sessions.ts';
import { execute } from '../../session-table-fixture.ts';
import { propertyTimeoutMs, propertyRuns } from '../../properties/runs.ts';

interface ExecutedCommand {
  readonly sessionIndex: number;
  readonly sequence: number;
  /** The size of the result, or undefined if the result is not retained. */
  readonly size: number | undefined;
}

const literal = <K extends string>(kind: K) => fc.constant(kind);
const ttls = fc.array(fc.integer({ min: 1_000, max: 86_400_000 }), { maxLength: 5 });
const executed: fc.Arbitrary<readonly ExecutedCommand[]> = fc.array(
  fc.record({
    sessionIndex: fc.nat({ max: 4 }),
    sequence: fc.integer({ min: 1, max: 40 }),
    size: fc.option(fc.nat({ max: 30 }), { nil: undefined }),
  }),
  { maxLength: 12 },
);

/** An encoded session table with some open sessions and executed commands. */
const encodedTable = fc.tuple(ttls, executed).map(([sessionTtls, commands]) => {
  const sessions = new SessionTable();
  for (const [i, ttlMs] of sessionTtls.entries()) sessions.open({ slot: 1 + i, offset: 0 }, ttlMs);
  for (const { sessionIndex, sequence, size } of commands) {
    sessions.advanceTime(1);
    const session = sessions.touch({ slot: 1 + sessionIndex, offset: 0 });
    if (session?.statusOf(sequence) !== 'new') continue;
    execute(sessions, session, sequence, size === undefined ? size : new Uint8Array(size));
  }
  return encodeSessions(sessions);
});

const arbitraryEdits = fc.array(
  fc.record({
    offset: fc.nat({ max: 4_000 }),
    width: fc.constantFrom(1, 4, 8),
    word: fc.oneof(fc.nat({ max: 70 }), fc.nat({ max: 2 ** 32 - 1 })),
  }),
  { maxLength: 3 },
);

/** Applies the edits, and removes the last `truncation` bytes if that is fewer than three. */
function corrupt(
  bytes: Uint8Array,
  edits: readonly { readonly offset: number; readonly width: number; readonly word: number }[],
  truncation: number,
): Uint8Array {
  const out = Buffer.from(bytes);
  for (const { offset, width, word } of edits) {
    if (width === 1) out[offset % out.length] = word & 255;
    else if (out.length >= width) {
      const start = offset % (out.length - width + 1);
      out.writeUInt32LE(word, start);
      if (width === 8) out.writeUInt32LE(word % 3 === 0 ? 0xffff_ffff : 0, start + 4);
    }
  }
  return Uint8Array.from(truncation < 3 ? out.subarray(0, out.length - truncation) : out);
}

/** Returns false if decoding throws RSL_FRAME_INVALID. Otherwise re-encoding must be exact. */
function checkRoundTrip(bytes: Uint8Array, reencode: (bytes: Uint8Array) => Uint8Array): boolean {
  let reencoded: Uint8Array;
  try {
    reencoded = reencode(bytes);
  } catch (error) {
    if (isRslError(error, 'RSL_FRAME_INVALID')) return false;
    throw error;
  }
  expect(Buffer.from(reencoded).toString('hex')).toBe(Buffer.from(bytes).toString('hex'));
  return true;
}

test(
  'a corrupt session table either throws RSL_FRAME_INVALID or re-encodes unchanged',
  async () => {
    await fc.assert(
      fc.property(encodedTable, arbitraryEdits, fc.nat({ max: 30 }), (bytes, edits, truncation) => {
        checkRoundTrip(corrupt(bytes, edits, truncation), (b) => encodeSessions(decodeSessions(b)));
      }),
      propertyRuns(913, 2_000),
    );
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 120 }), (bytes) => {
        bytes[0] = 1;
        checkRoundTrip(bytes, (b) => encodeSessions(decodeSessions(b)));
      }),
      propertyRuns(914, 2_000),
    );
  },
  propertyTimeoutMs,
);

const sessionKey = fc.record({
  slot: fc.nat({ max: Number.MAX_SAFE_INTEGER }),
  offset: fc.nat({ max: 2 ** 32 - 1 }),
});
const u53 = fc.nat({ max: Number.MAX_SAFE_INTEGER });
const control = fc.oneof(
  fc.record({ kind: literal('open'), ttlMs: fc.nat({ max: 2 ** 32 - 1 }) }),
  fc.record({ kind: literal('close'), key: sessionKey }),
  fc.record({ kind: literal('keep-alive'), key: sessionKey, acknowledged: u53 }),
);

test('a session control command round-trips', async () => {
  await fc.assert(
    fc.property(control, (command) => {
      expect(decodeControl(encodeControl(command))).toEqual(command);
    }),
    propertyRuns(915, 500),
  );
});

test('a corrupt control command throws RSL_FRAME_INVALID or re-encodes unchanged', async () => {
  const counts = { decoded: 0, rejected: 0 };
  await fc.assert(
    fc.property(control, arbitraryEdits, fc.nat({ max: 30 }), (command, edits, truncation) => {
      const bytes = corrupt(encodeControl(command), edits, truncation);
      const isDecoded = checkRoundTrip(bytes, (b) => encodeControl(decodeControl(b)));
      counts[isDecoded ? 'decoded' : 'rejected'] += 1;
    }),
    propertyRuns(916, 2_000),
  );
  expect(counts.decoded).toBeGreaterThan(100);
  expect(counts.rejected).toBeGreaterThan(100);
});

const commands = fc.array(fc.uint8Array({ maxLength: 20 }), { minLength: 1, maxLength: 4 });
const subBatch = fc
  .record({
    origin: fc.integer({ min: 1, max: 65_535 }),
    runId: fc.nat({ max: 2 ** 47 }),
    firstSequence: fc.nat({ max: 2 ** 50 }),
    isControl: fc.boolean(),
    session: fc.option(
      fc.record({
        slot: fc.nat({ max: 2 ** 50 }),
        offset: fc.nat({ max: 2 ** 32 - 1 }),
        firstSequence: fc.integer({ min: 1, max: 2 ** 50 }),
        acknowledged: fc.nat({ max: 2 ** 50 }),
      }),
      { nil: undefined },
    ),
    commands,
  })
  .map(({ isControl, session, ...rest }) => ({
    ...rest,
    isControl: isControl && session === undefined,
    session,
  }));

test(
  'sub-batches round-trip, and corrupt ones either throw RSL_FRAME_INVALID or parse completely',
  async () => {
    const counts = { decoded: 0, rejected: 0 };
    const subBatches = fc.array(subBatch, { minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(subBatches, arbitraryEdits, fc.nat({ max: 30 }), (inputs, edits, truncation) => {
        const bytes = Buffer.concat(inputs.map((s) => encodeSubBatch(s, s.commands)));
        const headers = checkSubBatches(bytes);
        expect(headers).toMatchObject(
          inputs.map(({ commands: { length: count }, ...rest }) => ({ ...rest, count })),
        );
        const corrupted = corrupt(bytes, edits, truncation);
        try {
          const parsed = checkSubBatches(corrupted);
          expect(parsed.reduce((sum, h) => sum + h.bytes, 0)).toBe(corrupted.length);
          counts.decoded += 1;
        } catch (error) {
          expect(error).toHaveProperty('code', 'RSL_FRAME_INVALID');
          counts.rejected += 1;
        }
      }),
      propertyRuns(917, 2_000),
    );
    expect(counts.decoded).toBeGreaterThan(100);
    expect(counts.rejected).toBeGreaterThan(100);
  },
  propertyTimeoutMs,
);
