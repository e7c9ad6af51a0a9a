/** Tests a follower's watermark and the retransmission timer. */
import { expect, test } from 'vitest';
import { FollowerProgress } from './follower-progress.ts';

/** The progress of a follower that has already replied in this ballot. */
function createResponsive(): FollowerProgress {
  const progress = new FollowerProgress(2, 1, 200);
  progress.onHeartbeatReply();
  return progress;
}

test('does not resend to a follower that has never replied', () => {
  // The follower is probably down, and its first reply will show what it needs.
  const progress = new FollowerProgress(2, 1, 200);
  progress.markSent(1, 0);
  expect(progress.rewindIfTimedOut(9_000)).toBe(false);
  progress.on2b(0, 9_000);
  expect(progress.rewindIfTimedOut(9_001)).toBe(true);
});

test('does not resend a slot that the follower has executed, unless it loses that slot', () => {
  // A follower with a stalled disk executes decided slots, but cannot acknowledge them.
  const progress = createResponsive();
  progress.markSent(1, 0);
  progress.executedThrough = 1;
  expect(progress.rewindIfTimedOut(9_000)).toBe(false);
  progress.executedThrough = 0; // The follower has crashed before its vote was durable.
  expect(progress.rewindIfTimedOut(9_001)).toBe(true);
});

test('starts the watermark one slot below the base', () => {
  // Slots below the base are decided, so they are learned rather than proposed (P6).
  const progress = new FollowerProgress(2, 5, 200);
  expect([progress.id, progress.acceptedThrough, progress.nextSlot]).toEqual([2, 4, 5]);
});

test('only raises the watermark, and advances the next slot with it', () => {
  // 2b messages can be reordered, and a restarted follower may have more than it was sent.
  const progress = new FollowerProgress(2, 1, 200);
  progress.markSent(1, 0);
  progress.on2b(3, 0);
  expect([progress.acceptedThrough, progress.nextSlot]).toEqual([3, 4]);
  progress.on2b(2, 0);
  expect([progress.acceptedThrough, progress.nextSlot]).toEqual([3, 4]);
});

test('resends unacknowledged slots with exponential backoff', () => {
  // Each retry starts at the first missing slot, and the interval is bounded (L6).
  const progress = createResponsive();
  expect(progress.rewindIfTimedOut(10_000)).toBe(false);
  let nowMs = 10_000;
  const intervals: number[] = [];
  for (let i = 0; i < 6; i += 1) {
    progress.markSent(progress.nextSlot, nowMs);
    const sinceMs = nowMs;
    while (nowMs - sinceMs < 9_000 && !progress.rewindIfTimedOut(nowMs)) nowMs += 10;
    intervals.push(nowMs - sinceMs);
    expect(progress.nextSlot).toBe(1);
  }
  expect(intervals).toEqual([200, 400, 800, 1600, 2000, 2000]);
});

test('resets the backoff when the follower makes progress', () => {
  const progress = createResponsive();
  progress.markSent(1, 0);
  expect(progress.rewindIfTimedOut(200)).toBe(true);
  progress.markSent(1, 200);
  progress.markSent(2, 200);
  progress.on2b(1, 300);
  expect(progress.rewindIfTimedOut(499)).toBe(false);
  expect(progress.rewindIfTimedOut(500)).toBe(true);
  expect(progress.nextSlot).toBe(2);
});

test('measures the resend timeout from the first unacknowledged 2a', () => {
  const progress = createResponsive();
  progress.markSent(1, 5_000);
  progress.markSent(2, 5_100);
  expect(progress.rewindIfTimedOut(5_199)).toBe(false);
  expect(progress.rewindIfTimedOut(5_200)).toBe(true);
});

test.runIf(CONTRACTS)('slots are sent in order', () => {
  expect(() => new FollowerProgress(2, 1, 200).markSent(2, 0)).toThrow('slots are sent in order');
});

test('measures outstanding time from the first send, despite retransmissions', () => {
  const progress = createResponsive();
  expect(progress.ackStalledMs(100)).toBe(0);
  progress.markSent(1, 100);
  expect(progress.ackStalledMs(400)).toBe(300);
  progress.rewindIfTimedOut(9_000);
  progress.markSent(1, 9_000);
  expect(progress.ackStalledMs(9_100)).toBe(9_000);
  progress.on2b(1, 9_200);
  expect(progress.ackStalledMs(9_300)).toBe(0);
});
