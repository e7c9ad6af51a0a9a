import fc, { type Arbitrary } from 'fast-check';
import { expect, test } from 'vitest';
import { FrameError } from '../errors/errors.ts';
import { defaultLimits } from '../limits.ts';
import type { Member, Membership } from '../paxos/membership.ts';
import type { Message, SlotReport } from '../paxos/messages.ts';
import { ballot, message } from '../../test/properties/arbitrary-messages.ts';
import { BatchReader, sealBatch } from './batch.ts';
import { checkSegment, encodeSegment } from './segment.ts';
import { sealValue } from './checksum.ts';
import { type Envelope, FrameWriter, frameHeaderBytes, readFrame } from './frame.ts';
import {
  type EngineMessage,
  engineMessageKinds,
  readEngineMessage,
  writeEngineMessage,
} from './engine-codec.ts';
import { decodeMembership, encodeMembership } from './membership-codec.ts';
import { messageKinds, readMessage, writeMessage } from './message-codec.ts';

const { membersMax } = defaultLimits;
const envelope: Envelope = { group: 'fedcba9876543210', configuration: 2, fingerprint: 77 };

const slot = fc.oneof(fc.nat({ max: 1_000 }), fc.nat({ max: Number.MAX_SAFE_INTEGER }));
const u32 = fc.nat({ max: 2 ** 32 - 1 });
const bytes = (maxLength: number): Arbitrary<Uint8Array> => fc.uint8Array({ maxLength });
const kind = <K extends string>(name: K): Arbitrary<K> => fc.constant(name);
const id = fc.nat({ max: 65_534 }).map((n) => n + 1);
const hex16 = fc
  .bigInt({ min: 0n, max: 2n ** 64n - 1n })
  .map((n) => n.toString(16).padStart(16, '0'));
const addresses = fc
  .array(fc.tuple(fc.string({ maxLength: 9 }), fc.string({ maxLength: 40 })), { maxLength: 3 })
  .map((pairs): Record<string, string> => Object.fromEntries(pairs));
const member: Arbitrary<Member> = fc.record({
  id,
  store: hex16,
  role: fc.constantFrom('voter' as const, 'observer' as const),
  addresses,
});
const members = fc.uniqueArray(member, { minLength: 1, maxLength: 5, selector: (m) => m.id });
const digest = fc.tuple(hex16, hex16, hex16, hex16).map((parts) => parts.join(''));
const positive = slot.map((s) => Math.max(1, s));
const founding = fc.oneof(
  fc.record({ slot: positive, digest }),
  fc.record({ slot: positive, digest, from: hex16 }),
);
const membership: Arbitrary<Membership> = fc
  .record({
    group: hex16,
    number: u32.map((n) => Math.max(1, n)),
    firstSlot: positive,
    members,
    previous: members,
    founding: fc.option(founding, { nil: undefined }),
  })
  .map(({ founding: on, ...rest }) => (on === undefined ? rest : { ...rest, initialState: on }));
const standing = fc.record({ count: slot, nonce: slot, position: slot });
const hostMessage: Arbitrary<EngineMessage> = fc.oneof(
  fc.record({ kind: kind('forward'), ballot, number: slot, segments: bytes(900) }),
  fc.record({ kind: kind('forward-ack'), ballot, epoch: slot, received: slot }),
  fc.record({ kind: kind('discover') }),
  fc.record({ kind: kind('bootstrap-request'), membership }),
  fc.record({ kind: kind('bootstrap-accepted'), group: hex16 }),
  fc.record({
    kind: kind('bootstrap-refused'),
    group: hex16,
    reason: fc.string({ maxLength: 500 }),
  }),
  fc.record({ kind: kind('bootstrapped'), membership }),
  fc
    .record({ kind: kind('store-version'), wantsReply: fc.boolean(), atStartup: standing })
    .chain((rest) => standing.map((now) => ({ ...now, ...rest }))),
  fc.record({
    kind: kind('store-version-reply'),
    nonce: slot,
    isRollback: fc.boolean(),
    position: slot,
  }),
);

/** One array of bytes of its own, as a transport gives it. */
const whole = (out: FrameWriter): Uint8Array => Uint8Array.from(Buffer.concat(out.end()));

function frameOf(one: Message): Uint8Array {
  const out = new FrameWriter();
  const [channel, code] = messageKinds[one.kind];
  out.begin(channel, code, envelope);
  writeMessage(one, out);
  return whole(out);
}

function frameOfHost(one: EngineMessage): Uint8Array {
  const out = new FrameWriter();
  const [channel, code] = engineMessageKinds[one.kind];
  out.begin(channel, code, envelope);
  writeEngineMessage(one, out);
  return whole(out);
}

/** What a host does with a frame. */
function readAny(frame: Uint8Array): Message | EngineMessage | undefined {
  const opened = readFrame(frame);
  return readMessage(opened) ?? readEngineMessage(opened, membersMax);
}

/** Undefined, or a message, or a FrameError: nothing else may come of bytes from outside. */
function tryReading(frame: Uint8Array): 'read' | 'refused' {
  try {
    readAny(frame);
    return 'read';
  } catch (error) {
    expect(error).toBeInstanceOf(FrameError);
    return 'refused';
  }
}

test('every message survives its frame', () => {
  fc.assert(
    fc.property(message, (one) => {
      expect(readMessage(readFrame(frameOf(one)))).toEqual(one);
    }),
  );
});

test('every host’s message survives its frame', () => {
  fc.assert(
    fc.property(hostMessage, (one) => {
      expect(readEngineMessage(readFrame(frameOfHost(one)), membersMax)).toEqual(one);
    }),
  );
});

test('a 1b whose slots are out of order, or leave a gap untold, is refused', () => {
  const of = { configuration: 1, round: 2, proposer: 3 };
  const reported = (...slots: number[]): SlotReport[] =>
    slots.map((slot) => ({ slot, state: 'lost', ballot: of }));
  const said = (fromSlot: number, slots: number[], nextSlot: number | undefined) =>
    tryReading(
      frameOf({
        kind: '1b',
        ballot: of,
        fromSlot,
        nextSlot,
        firstSlot: 1,
        decidedThrough: 0,
        reports: reported(...slots),
      }),
    );
  expect([said(4, [4, 6], 7), said(4, [5, 6], undefined), said(4, [], undefined)]).toEqual([
    'read',
    'read',
    'read',
  ]);
  // Before what was asked for, twice, backwards; the rest at, or before, what was told; an empty
  // part with a rest, which would be asked for without end.
  for (const wrong of [
    said(4, [3], undefined),
    said(4, [5, 5], undefined),
    said(4, [6, 5], undefined),
    said(4, [4, 6], 6),
    said(4, [4, 6], 5),
    said(4, [], 4),
    said(4, [], 9),
  ]) {
    expect(wrong).toBe('refused');
  }
});

test('a frame that is cut anywhere is refused', () => {
  fc.assert(
    fc.property(message, fc.nat(), (one, at) => {
      const frame = frameOf(one);
      expect(tryReading(frame.subarray(0, at % frame.length))).toBe('refused');
    }),
  );
});

test('a frame with one byte changed is refused, wherever it is', () => {
  const changed = fc.tuple(fc.oneof(message.map(frameOf), hostMessage.map(frameOfHost)), fc.nat());
  fc.assert(
    fc.property(changed, fc.integer({ min: 1, max: 255 }), ([frame, at], by) => {
      const place = at % frame.length;
      frame[place] = (frame[place] as number) ^ by;
      // Channel and kind are not in the checksum: with another one the fields rarely fit.
      if (place === 2 || place === 3) tryReading(frame);
      else expect(tryReading(frame), `byte ${place}`).toBe('refused');
    }),
  );
});

test('any bytes give a FrameError and nothing else', () => {
  fc.assert(
    fc.property(bytes(300), (random) => {
      expect(tryReading(random)).toBe('refused');
    }),
  );
});

test('any fields behind a sound header give a message, nothing, or a FrameError', () => {
  // The checksum keeps accidents out, not a program that computes it.
  const codes = [...Object.values(messageKinds), ...Object.values(engineMessageKinds), [9, 99]];
  const code = fc.constantFrom(...codes.map(([channel = 0, one = 0]) => ({ channel, one })));
  fc.assert(
    fc.property(code, bytes(200), fc.option(bytes(60)), ({ channel, one }, fields, tail) => {
      const out = new FrameWriter();
      out.begin(channel, one, envelope);
      out.fields.raw(fields);
      if (tail !== null) out.value({ bytes: tail, checksum: 0 });
      tryReading(whole(out));
    }),
    { numRuns: 2_000 },
  );
});

test('any bytes as a membership give one or a FrameError', () => {
  const nearly = membership.map((one) => Uint8Array.from(encodeMembership(one)));
  const damaged = fc.tuple(nearly, fc.nat(), fc.nat({ max: 255 })).map(([sound, at, by]) => {
    sound[at % sound.length] = by;
    return sound;
  });
  fc.assert(
    fc.property(fc.oneof(bytes(80), damaged), (some) => {
      try {
        decodeMembership(some, membersMax);
      } catch (error) {
        expect(error).toBeInstanceOf(FrameError);
      }
    }),
    { numRuns: 1_000 },
  );
});

test('a kind that this version lacks is no message, and no error', () => {
  const out = new FrameWriter();
  out.begin(0, 200, envelope);
  out.fields.u64(5);
  expect(readAny(whole(out))).toBeUndefined();
});

test('what is read from a Buffer is copied: the frame may change afterwards', () => {
  // A transport gives a view of its receive buffer, which the next chunk overwrites (P12).
  fc.assert(
    fc.property(message, (one) => {
      const around = Buffer.concat([Buffer.alloc(3, 1), frameOf(one), Buffer.alloc(3, 1)]);
      const read = readMessage(readFrame(around.subarray(3, around.length - 3)));
      around.fill(0xff);
      expect(read && frameOf(read)).toEqual(frameOf(one));
    }),
  );
});

test('commands survive segment and batch, whoever sealed it', () => {
  const commands = fc.array(bytes(40), { minLength: 1, maxLength: 20 });
  const segments = fc.array(commands, { maxLength: 5 });
  const reader = new BatchReader();
  fc.assert(
    fc.property(segments, slot, ballot, (lists, stampMs, sealedIn) => {
      const encoded = lists.map((list, i) =>
        encodeSegment({ origin: i + 1, epoch: 2 ** 41 + i, firstSequence: 1 + i }, list),
      );
      reader.open(sealBatch(stampMs, sealedIn, encoded));
      const found = Array.from({ length: reader.count }, (_, i) =>
        reader.bytes.subarray(reader.start(i), reader.end(i)),
      );
      expect(found).toEqual(lists.flat());
      expect(reader.stampMs).toBe(stampMs);
      expect(reader.ballot).toEqual(sealedIn);
      expect(reader.segments.map(({ count }) => count)).toEqual(lists.map((list) => list.length));
    }),
  );
});

test('any bytes as a segment or a batch give one or a FrameError', () => {
  const reader = new BatchReader();
  const nearly = fc.tuple(bytes(60), fc.nat(), fc.nat({ max: 255 })).map(([command, at, by]) => {
    const header = { origin: 1, epoch: 5, firstSequence: 1 };
    const sound = sealBatch(7, { configuration: 1, round: 1, proposer: 1 }, [
      encodeSegment(header, [command, command]),
    ]).bytes;
    sound[at % sound.length] = by;
    return sound;
  });
  fc.assert(
    fc.property(fc.oneof(bytes(120), nearly), (some) => {
      for (const read of [() => checkSegment(some), () => reader.open(sealValue(some))]) {
        try {
          read();
        } catch (error) {
          expect(error).toBeInstanceOf(FrameError);
        }
      }
    }),
    { numRuns: 1_000 },
  );
});

test('a header says how long head and frame are', () => {
  const frame = frameOf({ kind: 'learn-request', fromSlot: 1, bytesMax: 2 });
  const view = new DataView(frame.buffer);
  expect(view.getUint32(24, true)).toBe(frameHeaderBytes + 12);
  expect(view.getUint32(28, true)).toBe(frame.length);
});
