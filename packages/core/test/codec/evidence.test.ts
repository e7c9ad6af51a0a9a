/** Tests the edge cases in the encoding of delivery probes and of the evidence of voting. */
import { engineMessages, frameOfEngineMessage } from '@rsl/fixtures/core/frame-samples.ts';
import { expect, test } from 'vitest';
import { readEngineMessage } from '../../src/codec/engine-codec.ts';
import { readFrame } from '../../src/codec/frame.ts';
import type { Evidence, StatusReply } from '../../src/codec/status-codec.ts';

test.each([
  ['link-probe', true],
  ['link-echo', false],
] as const)('a %s on the delivery route round-trips; exceeds a packet: %s', (kind, isLarge) => {
  const message = { kind, route: 'delivery', sentAtMs: 7 } as const;
  const frame = frameOfEngineMessage(message);
  expect(frame.length > 1_500).toBe(isLarge);
  expect(readEngineMessage(readFrame(frame))).toEqual(message);
});

test('durations in the evidence round up and saturate, so that nothing looks more recent', () => {
  const reply = engineMessages.find(({ kind }) => kind === 'status-reply') as StatusReply;
  const evidence = {
    configuration: 1,
    obstacle: undefined,
    writeMs: 0.1,
    writeAgeMs: Infinity,
    deliveryAges: [[2, 2 ** 32]],
    alarms: [],
    isBlocked: false,
    refusesCalls: false,
    lateMembers: [],
  } as const;
  const frame = frameOfEngineMessage({ ...reply, evidence });
  expect(readEngineMessage(readFrame(frame))).toMatchObject({
    evidence: { writeMs: 1, writeAgeMs: 2 ** 32 - 1, deliveryAges: [[2, 2 ** 32 - 1]] },
  });
});

test('refuses the kind of an alarm that is not safe to print', () => {
  const reply = engineMessages.find(({ kind }) => kind === 'status-reply') as StatusReply;
  const evidence = { ...reply.evidence, alarms: ['\u001B[2J'] } as Evidence;
  const frame = frameOfEngineMessage({ ...reply, evidence });
  expect(() => readEngineMessage(readFrame(frame))).toThrow('bad name');
});
