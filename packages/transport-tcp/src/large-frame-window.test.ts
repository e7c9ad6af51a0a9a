/** Tests how many large frames may be on their way over networks of different speeds. */
import { expect, test } from 'vitest';
import { LargeFrameWindow } from './large-frame-window.ts';

const frameBytes = 1_000_000;

/** Sends frames for ten seconds. Returns the link's use, and its longest queue in ms. */
function saturate(bytesPerMs: number, roundTripMs: number) {
  let [nowMs, idleAtMs, number, sentBytes, queueMsMax] = [0, 0, 0, 0, 0];
  const pongs: { number: number; atMs: number }[] = [];
  const ping = () => {
    pongs.push({ number: ++number, atMs: Math.max(nowMs, idleAtMs) + roundTripMs });
    return number;
  };
  const window = new LargeFrameWindow(() => nowMs, ping);
  for (; nowMs < 10_000; nowMs += 1) {
    while (pongs[0] !== undefined && pongs[0].atMs <= nowMs)
      window.onPong(pongs.shift()?.number ?? 0);
    while (!window.isFull) {
      idleAtMs = Math.max(nowMs, idleAtMs) + frameBytes / bytesPerMs;
      queueMsMax = Math.max(queueMsMax, idleAtMs - nowMs);
      sentBytes += frameBytes;
      window.onSent(frameBytes);
    }
  }
  return { use: sentBytes / (bytesPerMs * nowMs), queueMsMax };
}

test('a slow link queues one frame at a time', () => {
  const { queueMsMax, use } = saturate(2_000, 2);
  expect(queueMsMax).toBe(500);
  expect(use).toBeGreaterThan(0.95);
});

test.each([1, 60, 200])('a fast link with a round trip of %i ms stays busy', (roundTripMs) => {
  const { queueMsMax, use } = saturate(100_000, roundTripMs);
  expect(queueMsMax).toBeLessThan(200);
  expect(use).toBeGreaterThan(0.8);
});

test('a keepalive does not open the window', () => {
  let number = 0;
  const window = new LargeFrameWindow(
    () => 0,
    () => ++number,
  );
  window.onSent(frameBytes);
  window.onPong(0);
  expect(window.isFull).toBe(true);
  window.onPong(number + 1);
  expect(window.isFull).toBe(false);
});
