/** Tests the encoding and validation of client protocol messages. */
import { FrameWriter } from '@rsl/core/src/codec/frame.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  encodeClientMessage,
  type ClientMessage,
  clientMessageKinds,
  connectionLimitsOf,
  type WireError,
  type RequestBody,
  readClientMessage,
  readMessageFromClient,
} from './client-messages.ts';

const invalidFrame: unknown = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });

const u16 = fc.nat({ max: 65_535 });
const u32 = fc.nat({ max: 2 ** 32 - 1 });
const u53 = fc.nat({ max: Number.MAX_SAFE_INTEGER });
const bytes = fc.uint8Array({ maxLength: 200 });
const text = fc.string({ maxLength: 60 });
const kind = <K extends string>(name: K): fc.Arbitrary<K> => fc.constant(name);

const wireError: fc.Arbitrary<WireError> = fc.record({
  code: text,
  outcome: fc.constantFrom('not-executed', 'executed', 'unknown', 'none'),
  message: text,
});

const requestBody: fc.Arbitrary<RequestBody> = fc.oneof(
  fc.record({ what: kind('open'), ttlMs: u32 }),
  fc.record({ what: kind('use'), session: text, acknowledged: u53 }),
  fc.record({ what: kind('close'), session: text }),
  fc.record({
    what: kind('queries'),
    consistency: fc.oneof(kind('local'), kind('linearizable'), fc.record({ atLeast: fc.nat() })),
  }),
  fc.record({ what: kind('status') }),
  fc.record({ what: kind('ping'), refusedCount: u32 }),
);
const value = fc.record({ bytes });
const changes = fc.array(fc.record({ id: u32, isFailure: fc.boolean(), value }));
const ids = fc.array(fc.integer({ min: 0, max: 2 ** 32 - 1 }));

const message: fc.Arbitrary<ClientMessage> = fc.oneof(
  fc.record({ kind: kind('hello'), version: u16, group: text }),
  fc.record({
    kind: kind('welcome'),
    replica: u16,
    roundTripMs: u32,
    queryTimeoutMs: u32,
    leader: text,
    condition: text,
    commandBytesMax: u32,
    multicallBytesMax: u32,
    pendingBytesMax: u32,
    pendingCommandsMax: u32,
  }),
  fc.record({ kind: kind('refused'), reason: text }),
  fc.record({ kind: kind('leader'), address: text, condition: text }),
  fc.record({ kind: kind('commands'), timeoutMs: u32, subBatch: bytes }),
  fc.record({ kind: kind('results'), executionUs: fc.nat(), subBatch: bytes }),
  fc.record({
    kind: kind('commands'),
    timeoutMs: u32,
    subBatch: bytes,
    isResent: fc.constant(true as const),
  }),
  fc.record({ kind: kind('piece'), bytes }),
  fc.record(
    { kind: kind('failed'), slot: u53, offset: u32, sequence: u53, error: wireError, call: u32 },
    { requiredKeys: ['kind', 'slot', 'offset', 'sequence', 'error'] },
  ),
  fc.record({ kind: kind('request'), number: u32, timeoutMs: u32, body: requestBody, bytes }),
  fc.record({ kind: kind('response'), number: u32, slot: u53, bytes }),
  fc.record({ kind: kind('denied'), number: u32, error: wireError }),
  fc.record({ kind: kind('watch'), removed: ids, added: ids, bytes }),
  fc.record({
    kind: kind('changes'),
    slot: fc.nat(),
    isConfirmed: fc.boolean(),
    ageMs: fc.nat(),
    changes,
  }),
);

const frameOf = (original: ClientMessage): Uint8Array =>
  Uint8Array.from(Buffer.concat(encodeClientMessage(original)));

test('round-trips every client protocol message', async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(message, (original) => {
      seen.add(original.kind);
      expect(readClientMessage(frameOf(original))).toEqual(original);
    }),
    { numRuns: 400 },
  );
  expect(seen.size).toBe(Object.keys(clientMessageKinds).length);
});

test.each([1, 2 ** 23, 2 ** 25])('a frame has room for a command of %i bytes', (commandBytes) => {
  expect(connectionLimitsOf(commandBytes).frameBytesMax).toBeGreaterThan(commandBytes + 1_024);
});

test('rejects an unknown or malformed request body', () => {
  const levels = [undefined, null, 7, 'wrong', {}, { atLeast: '7' }];
  for (const invalid of [
    { what: 'open' },
    { what: 'use', session: 'x' },
    { what: 'dance' },
    { what: 'status', padding: 'x'.repeat(1_024) },
    null,
    ...levels.map((consistency) => ({ what: 'queries', consistency })),
  ]) {
    const request = { kind: 'request', number: 1, timeoutMs: 1, bytes: new Uint8Array(0) } as const;
    const frame = frameOf({ ...request, body: invalid as unknown as RequestBody });
    expect(() => readClientMessage(frame)).toThrow(invalidFrame);
  }
});

test('rejects an error without a code, a message and a known outcome', () => {
  for (const invalid of [
    {},
    { code: 'A', message: 'b' },
    { code: 'A', message: 'b', outcome: 'c' },
  ]) {
    const frame = frameOf({ kind: 'denied', number: 1, error: invalid as WireError });
    expect(() => readClientMessage(frame)).toThrow(invalidFrame);
  }
});

test("a replica refuses a replica's message without parsing its JSON", () => {
  const frame = frameOf({ kind: 'denied', number: 1, error: {} as WireError });
  expect(() => readMessageFromClient(frame)).toThrow('unexpected denied message from a client');
});

test.each(['', '127.0.0.1:7001'])('names both versions for a welcome of version 0', (leader) => {
  const out = new FrameWriter();
  out.begin(4, clientMessageKinds.welcome, {
    group: '0'.repeat(16),
    configuration: 0,
    fingerprint: 0,
  });
  out.fields.u16(1);
  for (const limit of [1 << 20, 1 << 16, 1 << 26, 1 << 16]) out.fields.u32(limit);
  for (const value of [leader, 'is up', '', 'ab'.repeat(8), '']) out.bytes(Buffer.from(value));
  expect(() => readClientMessage(Buffer.concat(out.end()))).toThrow(
    'client protocol 0, but this client has 2; upgrade RSL on the members',
  );
});
