/** Compares the encoding of every message with the golden bytes in fixtures/frames.json. */
import { readFileSync, writeFileSync } from 'node:fs';
import {
  batch,
  engineMessages,
  envelope,
  frameOf,
  frameOfEngineMessage,
  membership,
  membershipWithInitialState,
  messages,
  subBatch,
} from '@rsl/fixtures/core/frame-samples.ts';
import { describe, expect, test } from 'vitest';
import { crc32 } from '@rsl/bytes';
import { BatchReader } from '../src/codec/batch.ts';
import { checkSubBatch } from '../src/codec/sub-batch.ts';
import { readFrame } from '../src/codec/frame.ts';
import { engineMessageKinds, readEngineMessage } from '../src/codec/engine-codec.ts';
import {
  decodeMembership,
  encodeMembership,
  fingerprintOf,
} from '../src/codec/membership-codec.ts';
import { messageKinds, readMessage } from '../src/codec/message-codec.ts';

// Published encodings must never change: replicas of different versions exchange frames and read
// old logs. Any change to these bytes is a new format and needs a new version number, which
// tools/formats checks by comparing the file with that of each released commit.
const file = new URL('fixtures/frames.json', import.meta.url);
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const actual: Record<string, string> = Object.fromEntries([
  ...messages.map((message) => [message.kind, hex(frameOf(message))]),
  ...engineMessages.map((message) => [message.kind, hex(frameOfEngineMessage(message))]),
  ['batch (no frame)', hex(batch.bytes)],
  ['membership (no frame)', hex(encodeMembership(membership))],
  [
    'membership that began with a backup (no frame)',
    hex(encodeMembership(membershipWithInitialState)),
  ],
]);
if (process.env['RSL_WRITE_FIXTURES'] === 'yes') {
  writeFileSync(file, `${JSON.stringify(actual, null, 2)}\n`);
}
const golden = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>;
const goldenBytes = (name: string): Uint8Array =>
  Uint8Array.from(Buffer.from(golden[name] ?? '', 'hex'));

test('every message kind has a golden frame', () => {
  const kinds = [...Object.keys(messageKinds), ...Object.keys(engineMessageKinds)];
  const unframed = [
    'batch (no frame)',
    'membership (no frame)',
    'membership that began with a backup (no frame)',
  ];
  expect(Object.keys(golden).toSorted()).toEqual([...kinds, ...unframed].toSorted());
});

test('every message kind has a unique wire code', () => {
  const codes = [...Object.values(messageKinds), ...Object.values(engineMessageKinds)].map(String);
  expect(new Set(codes).size).toBe(codes.length);
});

describe('Paxos messages match their golden frames', () => {
  test.each(messages.map((message) => [message.kind, message] as const))('%s', (kind, message) => {
    expect(hex(frameOf(message))).toBe(golden[kind]);
    const frame = readFrame(goldenBytes(kind));
    expect([frame.channel, frame.kind]).toEqual(messageKinds[kind]);
    expect(frame).toMatchObject(envelope);
    expect(readMessage(frame)).toEqual(message);
  });
});

describe('engine messages match their golden frames', () => {
  test.each(engineMessages.map((message) => [message.kind, message] as const))(
    '%s',
    (kind, message) => {
      expect(hex(frameOfEngineMessage(message))).toBe(golden[kind]);
      const frame = readFrame(goldenBytes(kind));
      expect([frame.channel, frame.kind]).toEqual(engineMessageKinds[kind]);
      expect(readEngineMessage(frame)).toEqual(message);
    },
  );
});

test('a batch matches its golden bytes', () => {
  const bytes = goldenBytes('batch (no frame)');
  expect(hex(batch.bytes)).toBe(hex(bytes));
  const reader = new BatchReader();
  reader.open({ bytes, checksum: crc32(bytes) });
  const texts = Array.from({ length: reader.count }, (_, i) =>
    Buffer.from(bytes.subarray(reader.start(i), reader.end(i))).toString(),
  );
  expect(texts).toEqual(['one', '', 'three']);
  expect(reader.timestampMs).toBe(1_700_000_000_123);
  expect(reader.ballot).toEqual({ configuration: 7, round: 257, proposer: 2 });
  expect(reader.subBatches).toEqual([checkSubBatch(subBatch)]);
});

test('a membership matches its golden bytes, and its fingerprint ignores addresses', () => {
  const bytes = goldenBytes('membership (no frame)');
  expect(hex(encodeMembership(membership))).toBe(hex(bytes));
  expect(decodeMembership(bytes)).toEqual(membership);
  const restoredBytes = goldenBytes('membership that began with a backup (no frame)');
  expect(hex(encodeMembership(membershipWithInitialState))).toBe(hex(restoredBytes));
  expect(decodeMembership(restoredBytes)).toEqual(membershipWithInitialState);
  const moved = membership.members.map((m) => ({ ...m, addresses: { tcp: 'moved:1' } }));
  expect(fingerprintOf({ ...membership, members: moved })).toBe(fingerprintOf(membership));
  const renewed = membership.members.map((m) => ({ ...m, store: 'ffffffffffffffff' }));
  expect(fingerprintOf({ ...membership, members: renewed })).not.toBe(fingerprintOf(membership));
});
