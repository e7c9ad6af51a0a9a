/** Tests the memory that a client's queue of commands keeps. */
import { clock } from '@rsl/fixtures/core/cluster.ts';
import { expect, test } from 'vitest';
import { defaultLimits, silentLogger } from '../index.ts';
import { SessionSender } from './session-sender.ts';

test('gives back the room of a burst once all its commands have ended', async () => {
  const options = { group: 'test', limits: defaultLimits, clock, logger: silentLogger };
  const sender = new SessionSender(options, { throwIfClosed() {}, onQueued() {} });
  const { ring } = sender.pending;
  const commands = Array.from({ length: 10_000 }, () => Uint8Array.of(1));
  const listener = { result() {}, error() {} };
  const first = sender.propose(commands, listener, /* deadlineMs */ Infinity);
  sender.refuseLate(0);
  expect(ring.states.length).toBeGreaterThan(10_000);
  for (const i of commands.keys()) sender.cancel(first + i, 'test');
  sender.refuseLate(0);
  expect(ring.states.length).toBeLessThan(100);
});
