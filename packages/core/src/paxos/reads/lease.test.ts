/** Tests when a leader holds its lease. */
import { expect, test } from 'vitest';
import { Lease, leaseMsMin, leaseUsableMs, suspendMarginMs } from './lease.ts';
import { Quorum } from '../quorum.ts';
import { group } from '../../../test/paxos/fixture.ts';

const terms = { durationMs: 210, drift: 0.05 };
/** 210 × 0.95 / 1.05, minus the margin. */
const usableMs = 190 - suspendMarginMs;
const leaseOf = (members: number) => new Lease(1, new Quorum(group(members)), terms);

test('the usable duration allows for drift on both clocks and for an undetected suspend', () => {
  expect(leaseUsableMs(terms)).toBeCloseTo(usableMs, 9);
});

test('is held once a quorum grants it, measured from when the heartbeat was sent', () => {
  const lease = leaseOf(3);
  expect(lease.isHeld(1_000)).toBe(false);
  lease.onGrant(2, 1_000);
  expect(lease.isHeld(1_000 + usableMs - 0.001)).toBe(true);
  expect(lease.isHeld(1_000 + usableMs + 0.001)).toBe(false);
});

test('expires according to the oldest grant in the most recent quorum', () => {
  // With five members, the leader needs grants from two distinct followers.
  const lease = leaseOf(5);
  lease.onGrant(2, 3_000);
  lease.onGrant(2, 3_000);
  expect(lease.isHeld(3_000)).toBe(false);
  lease.onGrant(3, 2_900);
  expect(lease.isHeld(2_900 + usableMs - 1)).toBe(true);
  expect(lease.isHeld(2_900 + usableMs + 1)).toBe(false);
  lease.onGrant(4, 1_000);
  expect(lease.isHeld(2_900 + usableMs + 1)).toBe(false);
  lease.onGrant(4, 3_100);
  expect(lease.isHeld(3_000 + usableMs - 1)).toBe(true);
});

test('a late grant does not override a newer one', () => {
  const lease = leaseOf(3);
  lease.onGrant(2, 2_000);
  lease.onGrant(2, 1_000);
  expect(lease.isHeld(2_000)).toBe(true);
});

test('ignores grants from non-voters', () => {
  const lease = leaseOf(3);
  lease.onGrant(9, 2_000);
  expect(lease.isHeld(2_000)).toBe(false);
});

test('is neither held nor requested again after it is relinquished', () => {
  const lease = leaseOf(3);
  lease.onGrant(2, 2_000);
  expect(lease.requestedMs).toBe(210);
  lease.relinquish();
  lease.onGrant(3, 2_050);
  expect([lease.isHeld(2_000), lease.requestedMs]).toEqual([false, 0]);
});

test('is never held without terms', () => {
  const lease = new Lease(1, new Quorum(group(3)), undefined);
  for (const id of [2, 3]) lease.onGrant(id, 2_000);
  expect([lease.isHeld(2_000), lease.requestedMs]).toEqual([false, 0]);
});

test('a group of one needs no grants', () => {
  const lease = leaseOf(1);
  expect(lease.isHeld(1_000)).toBe(true);
  lease.relinquish();
  expect(lease.isHeld(1_000)).toBe(false);
});

test('the shortest useful lease stays valid until the next heartbeat', () => {
  const timings = { heartbeatMs: 50, tickMs: 10 };
  const durationMs = leaseMsMin(0.05, timings);
  expect(leaseUsableMs({ durationMs, drift: 0.05 })).toBeGreaterThanOrEqual(60);
  expect(leaseUsableMs({ durationMs: durationMs - 1, drift: 0.05 })).toBeLessThan(60);
});
