/** Property tests for frames, Paxos and engine messages, memberships and batches. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Member, Membership } from '../paxos/membership.ts';
import type { Message, SlotReport } from '../paxos/messages.ts';
import { ballot, message } from '../../test/properties/arbitrary-messages.ts';
import { BatchReader, sealBatch } from './batch.ts';
import { encodeSubBatch } from './sub-batch.ts';
import { type Envelope, FrameWriter, frameHeaderBytes, readFrame } from './frame.ts';
import {
  type EngineMessage,
  engineMessageKinds,
  readEngineMessage,
  writeEngineMessage,
} from './engine-codec.ts';
import { messageKinds, readMessage, writeMessage } from './message-codec.ts';

const envelope: Envelope = { group: 'fedcba9876543210', configuration: 2, fingerprint: 77 };

const slot = fc.oneof(fc.nat({ max: 1_000 }), fc.nat({ max: Number.MAX_SAFE_INTEGER }));
const u32 = fc.nat({ max: 2 ** 32 - 1 });
const bytes = (maxLength: number): fc.Arbitrary<Uint8Array> => fc.uint8Array({ maxLength });
const kind = <K extends string>(name: K): fc.Arbitrary<K> => fc.constant(name);
const id = fc.nat({ max: 65_534 }).map((n) => n + 1);
const hex16 = fc
  .bigInt({ min: 0n, max: 2n ** 64n - 1n })
  .map((n) => n.toString(16).padStart(16, '0'));
const addresses = fc
  .array(fc.tuple(fc.stringMatching(/^[a-z]\w{0,8}$/), fc.string({ maxLength: 40 })), {
    maxLength: 3,
  })
  .map((pairs): Record<string, string> => Object.fromEntries(pairs));
const member: fc.Arbitrary<Member> = fc.record({
  id,
  store: hex16,
  role: fc.constantFrom('voter' as const, 'observer' as const),
  addresses,
});
const members = fc.uniqueArray(member, { minLength: 1, maxLength: 5, selector: (m) => m.id });
const digest = fc.tuple(hex16, hex16, hex16, hex16).map((parts) => parts.join(''));
const positive = slot.map((s) => Math.max(1, s));
const initialState = fc.oneof(
  fc.record({ slot: positive, digest }),
  fc.record({ slot: positive, digest, from: hex16 }),
);
const membership: fc.Arbitrary<Membership> = fc
  .record({
    group: hex16,
    number: u32.map((n) => Math.max(1, n)),
    firstSlot: positive,
    members,
    previous: members,
    state: fc.option(initialState, { nil: undefined }),
  })
  .map(({ state, ...rest }) => (state === undefined ? rest : { ...rest, initialState: state }));
const storeVersion = fc.record({ count: slot, nonce: slot, position: slot });
const engineMessage: fc.Arbitrary<EngineMessage> = fc.oneof(
  fc.record({ kind: kind('forward'), ballot, number: slot, subBatches: bytes(900) }),
  fc.record({
    kind: kind('forward-ack'),
    ballot,
    runId: slot,
    received: slot,
    roomBytes: fc.nat(),
  }),
  fc.record({ kind: kind('discover') }),
  fc.record({ kind: kind('creation-request'), membership }),
  fc.record({ kind: kind('not-admitted'), reason: fc.constantFrom('not-member', 'not-listed') }),
  fc.record({ kind: kind('creation-accepted'), group: hex16 }),
  fc.record({
    kind: kind('creation-refused'),
    group: hex16,
    reason: fc.string({ maxLength: 500 }),
  }),
  fc.record({ kind: kind('group-created'), membership }),
  fc
    .record({ kind: kind('store-version'), wantsReply: fc.boolean(), atStartup: storeVersion })
    .chain((rest) => storeVersion.map((current) => ({ ...current, ...rest }))),
  fc.record({
    kind: kind('store-version-reply'),
    nonce: slot,
    isRollback: fc.boolean(),
    position: slot,
  }),
);

/** Joins the frame into one buffer, as a transport delivers it. */
const joinFrame = (out: FrameWriter): Uint8Array => Uint8Array.from(Buffer.concat(out.end()));

function frameOf(original: Message): Uint8Array {
  const out = new FrameWriter();
  const [channel, code] = messageKinds[original.kind];
  out.begin(channel, code, envelope);
  writeMessage(original, out);
  return joinFrame(out);
}

function engineFrameOf(original: EngineMessage): Uint8Array {
  const out = new FrameWriter();
  const [channel, code] = engineMessageKinds[original.kind];
  out.begin(channel, code, envelope);
  writeEngineMessage(original, out);
  return joinFrame(out);
}

/** Decodes a frame the way the engine does. */
function readAny(frame: Uint8Array): Message | EngineMessage | undefined {
  const parsed = readFrame(frame);
  return readMessage(parsed) ?? readEngineMessage(parsed);
}

/** Asserts that untrusted bytes cause no exception other than RSL_FRAME_INVALID. */
function tryReading(frame: Uint8Array): 'read' | 'refused' {
  try {
    readAny(frame);
    return 'read';
  } catch (error) {
    expect(error).toHaveProperty('code', 'RSL_FRAME_INVALID');
    return 'refused';
  }
}

test('round-trips every Paxos message', async () => {
  await fc.assert(
    fc.property(message, (original) => {
      expect(readMessage(readFrame(frameOf(original)))).toEqual(original);
    }),
  );
});

test('round-trips engine messages', async () => {
  await fc.assert(
    fc.property(engineMessage, (original) => {
      expect(readEngineMessage(readFrame(engineFrameOf(original)))).toEqual(original);
    }),
  );
});

test('rejects a 1b with unordered slots or an invalid next slot', () => {
  const reportBallot = { configuration: 1, round: 2, proposer: 3 };
  const reportsFor = (...slots: number[]): SlotReport[] =>
    slots.map((slot) => ({ slot, state: 'lost', ballot: reportBallot }));
  const read1b = (fromSlot: number, slots: number[], nextSlot: number | undefined) =>
    tryReading(
      frameOf({
        kind: '1b',
        ballot: reportBallot,
        fromSlot,
        nextSlot,
        firstSlot: 1,
        decidedThrough: 0,
        reports: reportsFor(...slots),
      }),
    );
  expect([read1b(4, [4, 6], 7), read1b(4, [5, 6], undefined), read1b(4, [], undefined)]).toEqual([
    'read',
    'read',
    'read',
  ]);
  // In order: a slot before fromSlot, a duplicate, descending slots, nextSlot at or before the last
  // report, and a partial 1b without reports, which the candidate would request forever.
  for (const outcome of [
    read1b(4, [3], undefined),
    read1b(4, [5, 5], undefined),
    read1b(4, [6, 5], undefined),
    read1b(4, [4, 6], 6),
    read1b(4, [4, 6], 5),
    read1b(4, [], 4),
    read1b(4, [], 9),
  ]) {
    expect(outcome).toBe('refused');
  }
});

test('rejects a frame truncated at any length', async () => {
  await fc.assert(
    fc.property(message, fc.nat(), (original, index) => {
      const frame = frameOf(original);
      expect(tryReading(frame.subarray(0, index % frame.length))).toBe('refused');
    }),
  );
});

test('rejects a frame with one corrupt byte', async () => {
  const frames = fc.tuple(
    fc.oneof(message.map(frameOf), engineMessage.map(engineFrameOf)),
    fc.nat(),
  );
  await fc.assert(
    fc.property(frames, fc.integer({ min: 1, max: 255 }), ([frame, index], byte) => {
      const position = index % frame.length;
      frame[position] = (frame[position] as number) ^ byte;
      // For the channel and kind bytes, only check that no unexpected exception is thrown.
      if (position === 2 || position === 3) tryReading(frame);
      else expect(tryReading(frame), `byte ${position}`).toBe('refused');
    }),
  );
});

test('returns undefined for an unknown message kind', () => {
  const out = new FrameWriter();
  out.begin(0, 200, envelope);
  out.fields.u64(5);
  expect(readAny(joinFrame(out))).toBeUndefined();
});

test('copies what it reads, so the frame buffer can be reused', async () => {
  // A transport passes a view of its receive buffer, which the next chunk overwrites.
  await fc.assert(
    fc.property(message, (original) => {
      const padded = Buffer.concat([Buffer.alloc(3, 1), frameOf(original), Buffer.alloc(3, 1)]);
      const read = readMessage(readFrame(padded.subarray(3, padded.length - 3)));
      padded.fill(0xff);
      expect(read && frameOf(read)).toEqual(frameOf(original));
    }),
  );
});

test('round-trips commands from several origins through sub-batches and a batch', async () => {
  const commands = fc.array(bytes(40), { minLength: 1, maxLength: 20 });
  const subBatches = fc.array(commands, { maxLength: 5 });
  const reader = new BatchReader();
  await fc.assert(
    fc.property(subBatches, slot, ballot, (lists, stampMs, sealedIn) => {
      const encoded = lists.map((list, i) =>
        encodeSubBatch({ origin: i + 1, runId: 2 ** 41 + i, firstSequence: 1 + i }, list),
      );
      reader.open(sealBatch(stampMs, sealedIn, encoded));
      const decoded = Array.from({ length: reader.count }, (_, i) =>
        reader.bytes.subarray(reader.start(i), reader.end(i)),
      );
      expect(decoded).toEqual(lists.flat());
      expect(reader.timestampMs).toBe(stampMs);
      expect(reader.ballot).toEqual(sealedIn);
      expect(reader.subBatches.map(({ count }) => count)).toEqual(lists.map((list) => list.length));
    }),
  );
});

test('records the head and frame lengths in the header', () => {
  const frame = frameOf({ kind: 'learn-request', fromSlot: 1, bytesMax: 2 });
  const view = new DataView(frame.buffer);
  expect(view.getUint32(24, true)).toBe(frameHeaderBytes + 12);
  expect(view.getUint32(28, true)).toBe(frame.length);
});
