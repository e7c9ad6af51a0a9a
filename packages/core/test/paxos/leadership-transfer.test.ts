/** Tests the transfer of leadership away from a leader whose disk is stalled or full. */
import { expect, test } from 'vitest';
import { PaxosHarness } from './harness.ts';
import { ballot } from './fixture.ts';

const stallMs = 1_000;

/** Makes replica 1 of three the leader and decides one value. */
function setUpLeader(): PaxosHarness {
  const harness = new PaxosHarness({ timings: { leaderStallMs: stallMs } });
  harness.elect(1);
  harness.propose(1, 'before');
  harness.wait(100);
  return harness;
}

/** Proposes a value every 50 ms for `ms`, as long as `leader` leads. */
function proposeFor(harness: PaxosHarness, leader: number, ms: number): void {
  for (const endMs = harness.nowMs + ms; harness.nowMs < endMs;) {
    if (harness.replica(leader).view.role === 'phase2')
      harness.propose(leader, `at ${harness.nowMs}`);
    harness.wait(50);
  }
}

const leaders = (harness: PaxosHarness): number[] =>
  [1, 2, 3].filter((id) => harness.replica(id).view.role === 'phase2');

test('a leader whose log stalls transfers leadership to a member that keeps up (L3)', () => {
  // The followers still form a quorum, so no timeout would depose the leader. But one more slow
  // disk would stop the whole group.
  const harness = setUpLeader();
  harness.stalled.add(1);
  proposeFor(harness, 1, stallMs + 500);
  const [nextLeader] = leaders(harness);
  expect(leaders(harness)).toHaveLength(1);
  expect(nextLeader).not.toBe(1);
  harness.propose(nextLeader ?? 0, 'after');
  harness.wait(100);
  expect(harness.replica(nextLeader ?? 0).executed.at(-1)).toBe('after');
  expect(harness.replica(nextLeader ?? 0).executed).toContain('before');
});

test('does not transfer leadership to a member whose log is also stalled', () => {
  const harness = new PaxosHarness({ replicas: 5, timings: { leaderStallMs: stallMs } });
  harness.elect(1);
  for (const id of [1, 2]) harness.stalled.add(id);
  proposeFor(harness, 1, stallMs + 500);
  expect([3, 4, 5]).toContain(
    [1, 2, 3, 4, 5].find((id) => harness.replica(id).view.role === 'phase2'),
  );
});

test('keeps leading if every member’s log is stalled', () => {
  // A transfer would cost an election and gain nothing.
  const harness = setUpLeader();
  for (const id of [1, 2, 3]) harness.stalled.add(id);
  proposeFor(harness, 1, 3 * stallMs);
  expect(harness.replica(1).view.role).toBe('phase2');
  expect(harness.findMessages('timeout-now')).toEqual([]);
});

test('keeps leading on a stalled disk if no write is pending', () => {
  const harness = setUpLeader();
  harness.stalled.add(1);
  harness.wait(5 * stallMs);
  expect(leaders(harness)).toEqual([1]);
});

test('the old leader does not campaign against its successor', () => {
  // A nacked leader with a quorum normally retries with a higher ballot, but not during a transfer.
  const harness = setUpLeader();
  harness.stalled.add(1);
  proposeFor(harness, 1, stallMs + 500);
  const [nextLeader = 0] = leaders(harness);
  const nextBallot = harness.replica(nextLeader).view.ballot;
  proposeFor(harness, nextLeader, 3 * stallMs);
  expect(leaders(harness)).toEqual([nextLeader]);
  expect(harness.replica(nextLeader).view.ballot).toEqual(nextBallot);
});

test('retries a failed transfer with exponential backoff (L6)', () => {
  const harness = setUpLeader();
  harness.stalled.add(1);
  harness.lostKinds.add('timeout-now');
  const attemptTimesMs: number[] = [];
  for (let i = 0; i < 200; i += 1) {
    const wasPaused = harness.replica(1).view.freeSlots === 0;
    harness.propose(1, `${i}`);
    harness.wait(50);
    if (!wasPaused && harness.replica(1).view.freeSlots === 0) attemptTimesMs.push(harness.nowMs);
  }
  const pauses = attemptTimesMs.slice(1).map((atMs, i) => atMs - (attemptTimesMs[i] ?? 0));
  expect(attemptTimesMs.length).toBeGreaterThan(2);
  expect(pauses.every((pause, i) => i === 0 || pause >= 1.9 * (pauses[i - 1] ?? 0))).toBe(true);
  expect(harness.replica(1).view.role).toBe('phase2');
});

test('ignores a timeout-now from an older ballot or from a non-leader', () => {
  const harness = setUpLeader();
  const olderBallot = ballot(harness.replica(1).view.ballot.round - 1, 1);
  harness.inject(1, 2, { kind: 'timeout-now', ballot: olderBallot });
  harness.inject(3, 2, { kind: 'timeout-now', ballot: ballot(9, 3) });
  expect(harness.replica(2).view.role).toBe('follower');
  harness.inject(1, 2, { kind: 'timeout-now', ballot: harness.replica(1).view.ballot });
  expect(harness.replica(2).view.role).toBe('phase1');
});

test('a leader with a full disk rejects proposals and transfers leadership (S5)', () => {
  const harness = setUpLeader();
  harness.step(2, { kind: 'storage', isDiskFull: true });
  harness.wait(100);
  harness.step(1, { kind: 'storage', isDiskFull: true });
  expect(harness.replica(1).view.freeSlots).toBe(0);
  expect(harness.step(1, harness.replica(1).createProposal('refused'))).toMatchObject([
    { kind: 'reject' },
  ]);
  harness.wait(300);
  expect(leaders(harness)).toEqual([3]);
});

test('keeps a leader while all disks are full, and resumes when space is freed (S5)', () => {
  const harness = setUpLeader();
  for (const id of [2, 3, 1]) harness.step(id, { kind: 'storage', isDiskFull: true });
  // Heartbeat replies in flight may still report free space.
  harness.drop();
  harness.wait(1_000);
  const [leader = 0] = leaders(harness);
  for (const id of [1, 2, 3]) harness.step(id, { kind: 'storage', isDiskFull: false });
  harness.propose(leader, 'again');
  harness.wait(100);
  expect(harness.replica(leader).executed.at(-1)).toBe('again');
});
