/** Tests which patterns of resends `WastedBytesChecker` accepts. */
import { expect, test } from 'vitest';
import {
  engineMessageKinds,
  messageKinds,
  sealValue,
  writeEngineMessage,
  writeMessage,
} from '@rsl/core/internal';
import { FrameWriter, type Message, noGroup } from '@rsl/core/protocol';
import { WastedBytesChecker } from './wasted-bytes.ts';

const envelope = { group: noGroup, configuration: 1, fingerprint: 0 };
const ballot = { configuration: 1, round: 1, proposer: 1 };
const value = sealValue(new Uint8Array(100).fill(1));

function encode(message: Message): Uint8Array {
  const writer = new FrameWriter();
  writer.begin(...messageKinds[message.kind], envelope);
  writeMessage(message, writer);
  return Buffer.concat(writer.end());
}

const phase2a = (slot: number): Uint8Array =>
  encode({ kind: '2a', ballot, base: 1, slot, decidedThrough: 0, value });

const reply = (fromSlot: number): Uint8Array =>
  encode({ kind: 'learn-reply', fromSlot, firstSlot: 1, decidedThrough: 20, values: [value] });

function forward(number: number): Uint8Array {
  const writer = new FrameWriter();
  writer.begin(...engineMessageKinds.forward, envelope);
  writeEngineMessage({ kind: 'forward', ballot, number, segments: value.bytes }, writer);
  return Buffer.concat(writer.end());
}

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
