/** Tests the granting of leases and the promises that a grant blocks. */
import { expect, test } from 'vitest';
import { zeroBallot } from '../ballot.ts';
import { LeaseGrantor } from './lease-grantor.ts';
import { Outbox } from '../outbox.ts';
import { ballot, heartbeat, durableMessagesOf, recordsOf } from '../../../test/paxos/fixture.ts';

/** Creates the grantor of replica 3, started at time 1,000. */
function createFixture(leaseMs = 0) {
  const grantor = new LeaseGrantor({
    timings: { electionTimeoutMsMin: 300 },
    restoredLeaseMs: leaseMs,
    nowMs: 1_000,
  });
  const out = new Outbox();
  /** Delivers a heartbeat, and returns the resulting grants and log records. */
  const requestLease = (leaderBallot = ballot(1, 1), ms = 250, nowMs = 1_000, round = 7) => {
    grantor.onHeartbeat(heartbeat(leaderBallot, { leaseMs: ms, round }), nowMs, out);
    const effects = out.drain();
    const grants = durableMessagesOf(effects, leaderBallot.proposer);
    return { grants, records: recordsOf(effects) };
  };
  return { grantor, requestLease };
}

test('blocks promises to other proposers, including itself, while a grant lasts', () => {
  const { grantor, requestLease } = createFixture();
  requestLease();
  for (const id of [2, 3]) {
    expect(grantor.canPromise(id, 1_249.9)).toBe(false);
    expect(grantor.canPromise(id, 1_250)).toBe(true);
  }
});

test('allows the leaseholder to campaign again', () => {
  // The leaseholder gives up its lease when it campaigns.
  const { grantor, requestLease } = createFixture();
  requestLease();
  expect(grantor.canPromise(1, 1_000)).toBe(true);
});

test('a heartbeat can extend a grant but never shorten it', () => {
  const { grantor, requestLease } = createFixture();
  requestLease(ballot(1, 1), 250, 1_100);
  requestLease(ballot(1, 1), 200, 1_110);
  expect([grantor.canPromise(2, 1_349), grantor.canPromise(2, 1_350)]).toEqual([false, true]);
});

test('writes a record only for the longest lease so far, and sends grants after the write', () => {
  const { requestLease } = createFixture();
  const grant = { kind: 'lease-grant', ballot: ballot(1, 1), round: 7 };
  expect(requestLease()).toEqual({ grants: [grant], records: [{ kind: 'lease', leaseMs: 250 }] });
  expect(requestLease()).toEqual({ grants: [grant], records: [] });
  expect(requestLease(ballot(1, 1), 200).records).toEqual([]);
  expect(requestLease(ballot(1, 1), 251).records).toEqual([{ kind: 'lease', leaseMs: 251 }]);
});

test('does not rewrite a lease duration that is already in the log', () => {
  const { requestLease } = createFixture(250);
  expect(requestLease().records).toEqual([]);
  expect(requestLease().grants).toHaveLength(1);
});

test('grants no lease if none is requested or if it would outlast the election timeout', () => {
  const { grantor, requestLease } = createFixture();
  for (const ms of [0, 300, 2 ** 32 - 1]) {
    expect(requestLease(ballot(1, 1), ms)).toEqual({ grants: [], records: [] });
  }
  expect(grantor.canPromise(2, 1_000)).toBe(true);
});

test('a deposed leader is refused a lease, and the new leader keeps its lease', () => {
  // This replica can know that the higher ballot leads without having promised it.
  const { grantor, requestLease } = createFixture();
  requestLease(ballot(5, 2), 250, 1_000);
  expect(requestLease(ballot(1, 1), 250, 1_100).grants).toEqual([]);
  expect([
    grantor.canPromise(1, 1_249),
    grantor.canPromise(2, 1_249),
    grantor.canPromise(1, 1_250),
  ]).toEqual([false, true, true]);
});

test('moves the grant to a later leader, whose election shows that the old lease has ended', () => {
  const { grantor, requestLease } = createFixture();
  requestLease(ballot(1, 1), 250, 1_000);
  expect(requestLease(ballot(5, 2), 200, 1_010).grants).toHaveLength(1);
  expect([grantor.canPromise(2, 1_100), grantor.canPromise(1, 1_100)]).toEqual([true, false]);
  expect([grantor.canPromise(1, 1_249), grantor.canPromise(1, 1_250)]).toEqual([false, true]);
});

test('releases a grant only for the exact ballot', () => {
  const { grantor, requestLease } = createFixture();
  requestLease(ballot(2, 1));
  for (const other of [ballot(1, 1), ballot(3, 1), ballot(2, 2), zeroBallot]) {
    grantor.release(other);
    expect(grantor.canPromise(2, 1_000)).toBe(false);
  }
  grantor.release(ballot(2, 1));
  expect(grantor.canPromise(2, 1_000)).toBe(true);
});

test('ignores the release of an earlier ballot of the same leader', () => {
  const { grantor, requestLease } = createFixture();
  requestLease(ballot(1, 1));
  requestLease(ballot(2, 1));
  grantor.release(ballot(1, 1));
  expect(grantor.canPromise(2, 1_249)).toBe(false);
});

test('blocks all promises after a restart until any earlier grant has expired', () => {
  const { grantor } = createFixture(250);
  for (const id of [1, 2, 3]) {
    expect(grantor.canPromise(id, 1_249)).toBe(false);
    expect(grantor.canPromise(id, 1_250)).toBe(true);
  }
});

test('does not shorten the wait after a restart because of a new grant', () => {
  // The current leader may not be the one that held the lease before the restart.
  const { grantor, requestLease } = createFixture(250);
  requestLease(ballot(1, 1), 100, 1_000);
  grantor.release(ballot(1, 1));
  expect([grantor.canPromise(1, 1_249), grantor.canPromise(2, 1_249)]).toEqual([false, false]);
});
