/** Tests how the limit on bytes in flight adapts to a link. */
import { expect, test } from 'vitest';
import { SendWindow } from './send-window.ts';

const KiB = 1024;
const MiB = KiB * KiB;

/** Keeps a link busy, and returns the bytes in flight after 500 messages. */
function settle(window: SendWindow, link: { bytesPerMs: number; latencyMs: number }): number {
  const bytes = 32 * KiB;
  const acksAtMs: number[] = [];
  let [nowMs, idleAtMs] = [0, 0];
  for (let i = 0; i < 500; i += 1) {
    if (i > 0) window.acknowledge(1, (nowMs = acksAtMs.shift() ?? nowMs));
    while (window.hasRoomFor(bytes)) {
      window.add(bytes, nowMs);
      idleAtMs = Math.max(idleAtMs, nowMs) + bytes / link.bytesPerMs;
      acksAtMs.push(idleAtMs + link.latencyMs);
    }
  }
  return acksAtMs.length * bytes;
}

test('a slow link gets a queue of well under a second', () => {
  const inFlight = settle(new SendWindow(16 * MiB), { bytesPerMs: KiB, latencyMs: 1 });
  expect(inFlight).toBeGreaterThan(100 * KiB);
  expect(inFlight).toBeLessThan(400 * KiB);
});

test('a long and fast link is filled', () => {
  const inFlight = settle(new SendWindow(16 * MiB), { bytesPerMs: 50 * KiB, latencyMs: 100 });
  expect(inFlight).toBeGreaterThanOrEqual(50 * KiB * 100);
});

test('only a single message may exceed the maximum', () => {
  const window = new SendWindow(MiB);
  expect(window.hasRoomFor(2 * MiB)).toBe(true);
  window.add(600 * KiB, 0);
  expect([window.hasRoomFor(400 * KiB), window.hasRoomFor(600 * KiB)]).toEqual([true, false]);
});

test('the resend timeout follows a round trip that stays long, but not a single delay', () => {
  const window = new SendWindow(MiB);
  const timeouts = [300, 300, 5].map((roundTripMs, i) => {
    window.add(1, 1_000 * i);
    window.acknowledge(1, 1_000 * i + roundTripMs);
    return window.resendTimeoutMs(200, 0);
  });
  expect(timeouts).toEqual([200, 600, 200]);
});

test('repeated losses do not lengthen the timeout of the first resend', () => {
  const window = new SendWindow(Infinity);
  for (let nowMs = 0; nowMs < 10_000; nowMs += 1_000) {
    window.add(100, nowMs);
    window.onResend(nowMs + 200);
    window.acknowledge(1, nowMs + 201);
  }
  expect(window.resendTimeoutMs(200, 0)).toBe(200);
});
