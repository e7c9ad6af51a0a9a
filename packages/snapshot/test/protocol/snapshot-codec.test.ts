/** Tests that the snapshot codec round-trips messages and rejects invalid frames. */
import type { Membership } from '@rsl/core';
import { FrameWriter, readFrame, type SnapshotMeta } from '@rsl/core/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  offeredSnapshotsMax,
  snapshotCodec,
  messageCodes,
} from '../../src/protocol/snapshot-codec.ts';
import { type PeerMessage } from '../../src/messages.ts';
import { propertyRuns } from './property-runs.ts';
import { membershipOf, roundTrip } from './test-cluster.ts';

const invalidFrame: unknown = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });

const envelope = { group: '0123456789abcdef', configuration: 3, fingerprint: 9 };
const digest = fc
  .uint8Array({ minLength: 32, maxLength: 32 })
  .map((bytes) => Buffer.from(bytes).toString('hex'));
const slot = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });
const membership = fc
  .uniqueArray(fc.integer({ min: 1, max: 65_535 }), { maxLength: 5 })
  .map((ids): Membership => membershipOf(ids));
const meta: fc.Arbitrary<SnapshotMeta> = fc.record({
  slot,
  membership,
  layout: fc.integer({ min: 1, max: 65_535 }),
  bytes: fc.nat(),
  digest,
});
const messageArbitrary: fc.Arbitrary<PeerMessage> = fc.oneof(
  fc.record({
    kind: fc.constant('query' as const),
    neededSlot: slot,
    purpose: fc.constantFrom('install' as const, 'store' as const),
  }),
  fc.record({
    kind: fc.constant('offer' as const),
    snapshots: fc.array(meta, { maxLength: offeredSnapshotsMax }),
    isLeader: fc.boolean(),
  }),
  fc.record({
    kind: fc.constant('get' as const),
    digest,
    offset: slot,
    bytesMax: fc.integer({ min: 1, max: 2 ** 32 - 1 }),
  }),
  fc.record({
    kind: fc.constant('chunk' as const),
    digest,
    offset: slot,
    bytes: fc.uint8Array({ minLength: 1, maxLength: 2_000 }),
  }),
  fc.record({ kind: fc.constantFrom('unavailable' as const, 'done' as const), digest }),
);

function frameOf(message: PeerMessage): Uint8Array {
  const out = new FrameWriter();
  out.begin(/* channel */ 16, snapshotCodec.kindOf(message), envelope);
  snapshotCodec.write(message, out);
  return new Uint8Array(Buffer.concat(out.end()));
}

/** Builds a frame of the given kind whose fields are written by the caller. */
function buildFrame(kind: number, write: (out: FrameWriter) => void): Uint8Array {
  const out = new FrameWriter();
  out.begin(/* channel */ 16, kind, envelope);
  write(out);
  return new Uint8Array(Buffer.concat(out.end()));
}

const read = (bytes: Uint8Array): unknown => snapshotCodec.read(readFrame(bytes));

test('every message survives a round trip', async () => {
  await fc.assert(
    fc.property(messageArbitrary, (message) => {
      expect(roundTrip(message)).toEqual(message);
    }),
    propertyRuns(20263, 500),
  );
});

test('flipping any bit causes a frame error', async () => {
  const property = fc.property(messageArbitrary, fc.nat(), (message, position) => {
    const bytes = frameOf(message);
    const bit = position % (bytes.length * 8);
    bytes[bit >> 3] = (bytes[bit >> 3] as number) ^ (1 << (bit & 7));
    expect(() => read(bytes)).toThrow(invalidFrame);
  });
  await fc.assert(property, propertyRuns(20264, 500));
});

test('an unknown message kind decodes to undefined', () => {
  expect(read(buildFrame(8, () => {}))).toBeUndefined();
});

const sampleMeta: SnapshotMeta = {
  slot: 10,
  membership: membershipOf([1, 2]),
  layout: 1,
  bytes: 5,
  digest: 'ab'.repeat(32),
};

test.each<[string, PeerMessage]>([
  ['an empty chunk', chunkOf(0)],
  ['a chunk of more than 1 MiB', chunkOf(1024 * 1024 + 1)],
  [
    'a membership that starts too late for its snapshot',
    offerWith({ membership: membershipFrom(12) }),
  ],
  ['a layout of 0', offerWith({ layout: 0 })],
  ['an invalid membership', offerWith({ membership: {} as Membership })],
])('rejects %s', (_, message) => {
  expect(() => read(frameOf(message))).toThrow(invalidFrame);
});

function chunkOf(length: number): PeerMessage {
  return { kind: 'chunk', digest: sampleMeta.digest, offset: 0, bytes: new Uint8Array(length) };
}
function offerWith(overrides: Partial<SnapshotMeta>): PeerMessage {
  return { kind: 'offer', isLeader: false, snapshots: [{ ...sampleMeta, ...overrides }] };
}
function membershipFrom(firstSlot: number): Membership {
  return { ...sampleMeta.membership, firstSlot };
}

test('rejects an offer with too many snapshots before reading any of them', () => {
  const frame = buildFrame(messageCodes.offer, (out) => {
    out.fields.u8(0);
    out.fields.u8(offeredSnapshotsMax + 1);
  });
  expect(() => read(frame)).toThrow(/at most 16/);
});

test('an offer lists only the newest snapshots, and omits any with an oversized membership', () => {
  const address = 'x'.repeat(300_000);
  const member = { id: 1, store: 'a', role: 'voter', addresses: { m: address } } as const;
  const large = { ...sampleMeta, membership: { ...sampleMeta.membership, members: [member] } };
  const message = { kind: 'offer', isLeader: true, snapshots: [large, sampleMeta] } as const;
  expect(roundTrip(message)).toEqual({ ...message, snapshots: [sampleMeta] });

  const many = Array.from({ length: 20 }, (_, i) => ({ ...sampleMeta, slot: 100 - i }));
  const listed = roundTrip({ ...message, snapshots: many }) as PeerMessage & { kind: 'offer' };
  expect(listed.snapshots).toEqual(many.slice(0, offeredSnapshotsMax));
});

test('only chunks use the bulk lane, so that they never delay votes', () => {
  const messages: PeerMessage[] = [
    chunkOf(1),
    offerWith({}),
    { kind: 'query', neededSlot: 1, purpose: 'install' },
  ];
  expect(messages.map((message) => snapshotCodec.laneOf(message))).toEqual([
    'bulk',
    'votes',
    'votes',
  ]);
});
