/** Tests which patterns of resends `WastedBytesChecker` accepts. */
import { expect, test } from 'vitest';
import { crc32 } from '@rsl/bytes';
import { encodeMessage } from '@rsl/core/internal';
import { noGroup } from '@rsl/core/protocol';
import { WastedBytesChecker } from './wasted-bytes.ts';

const envelope = { group: noGroup, configuration: 1, fingerprint: 0 };
const ballot = { configuration: 1, round: 1, proposer: 1 };
const bytes = new Uint8Array(100).fill(1);
const value = { bytes, checksum: crc32(bytes) };

const encode = (message: Parameters<typeof encodeMessage>[0]): Uint8Array =>
  encodeMessage(message, envelope);

const phase2a = (slot: number): Uint8Array =>
  encode({ kind: '2a', ballot, base: 1, slot, decidedThrough: 0, value });

const reply = (fromSlot: number): Uint8Array =>
  encode({ kind: 'learn-reply', fromSlot, firstSlot: 1, decidedThrough: 20, values: [value] });

const forward = (number: number): Uint8Array =>
  encode({ kind: 'forward', ballot, number, subBatches: bytes });

test.each([
  ['2a messages', phase2a, phase2a],
  ['forwards', forward, forward],
  ['slots in 2a messages and then in catch-up replies', phase2a, reply],
])('fails once more than half of ten %s, plus two, are sent again', (_, first, again) => {
  const checker = new WastedBytesChecker();
  checker.start(() => 0);
  for (let i = 1; i <= 10; i += 1) for (const to of [2, 3]) checker.onFrame(1, to, first(i));
  for (let i = 1; i <= 7; i += 1) checker.onFrame(1, 2, again(i));
  expect(() => checker.onFrame(1, 2, again(8))).toThrow(/only 1000 of 1800 bytes/);
});
