/** Tests how a client's gate backs off while the replica refuses its calls as late. */
import { expect, test } from 'vitest';
import type { WaitingCall } from './late-calls.ts';
import { SendGate } from './send-gate.ts';

const timeoutMs = 2_000;

/** Ticks without answers while one call waits. Returns how long it waited for a refusal. */
function waitForRefusal(gate: SendGate, startMs: number): number | undefined {
  const call: WaitingCall = { deadlineMs: startMs + timeoutMs };
  const queue = { count: 1, list: () => [call], fail() {} };
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += 25)
    if (gate.refuseLate(queue, startMs + waitedMs) > 0) return waitedMs;
  return undefined;
}

test('a pause makes no call late unless the replica has refused one', () => {
  const gate = new SendGate(12);
  gate.onAnswered(1, 0);
  expect(waitForRefusal(gate, 0)).toBeUndefined();
});

test('after a refusal, a call is late at a quarter of its timeout, even in a pause', () => {
  const gate = new SendGate(12);
  gate.onRefused(1, 0, /* deadlineMs */ 1_000);
  expect(waitForRefusal(gate, 0)).toBe(525);
});

test("the gate's own refusals do not prolong the back-off", () => {
  const gate = new SendGate(12);
  gate.onRefused(1, 0, /* deadlineMs */ 1_000);
  const waits = [0, 2_000, 4_000, 6_000].map((startMs) => {
    gate.onAnswered(1, startMs);
    return waitForRefusal(gate, startMs);
  });
  expect(waits).toEqual([525, 525, 525, undefined]);
});

test.each([
  ['an impatient call', 10],
  ['a call that has timed out', -Infinity],
])('the refusal of %s neither starts a long back-off nor ends one', (_, deadlineMs) => {
  const gate = new SendGate(12);
  gate.onRefused(1, 0, deadlineMs);
  expect(waitForRefusal(gate, 0)).toBeUndefined();
  gate.onRefused(1, 2_000, /* deadlineMs */ 3_000);
  gate.onRefused(1, 2_000, 2_000 + deadlineMs);
  expect(waitForRefusal(gate, 2_000)).toBe(525);
});

test('what was late at a lost replica does not bound the queue for the next one', () => {
  const gate = new SendGate(12);
  gate.onRefused(1, 0, /* deadlineMs */ 1_000);
  expect(waitForRefusal(gate, 0)).toBe(525);
  gate.lateCalls.forgetReceiver();
  const calls = [1, 2, 3].map((): WaitingCall => ({ deadlineMs: 1_000 + timeoutMs }));
  gate.onAnswered(1, 1_000);
  expect(gate.refuseLate({ count: 3, list: () => calls, fail() {} }, 1_000)).toBe(0);
});

test('after a refusal, an empty queue starts no new burst for 5 s', () => {
  const gate = new SendGate(12);
  const roomAt = (nowMs: number): number => {
    gate.endBurst();
    return gate.pollRoom(/* inFlightCount */ 0, { deadlineMs: nowMs + timeoutMs }, nowMs);
  };
  gate.setRoundTrip(0, 0);
  gate.onRefused(1, 0, /* deadlineMs */ 1_000);
  expect([roomAt(500), roomAt(5_000)]).toEqual([1, 16]);
});
