/** Tests the election timer and the pre-vote tally. */
import { expect, test } from 'vitest';
import { Election } from './election.ts';
import { Quorum } from '../quorum.ts';
import { group } from '../../../test/paxos/fixture.ts';

/** `fraction` fixes the random choice: 0 gives the shortest timeout, 0.99 nearly the longest. */
const createElection = (fraction = 0) =>
  new Election({
    quorum: new Quorum(group(3)),
    random: { nextInt: (limit) => Math.floor(limit * fraction) },
    timings: { electionTimeoutMsMin: 300, candidateTimeoutMsMin: 200 },
    nowMs: 1_000,
  });

test('an election is due after one to two election timeouts without a leader', () => {
  // The timeout is random so that replicas do not all campaign at once (L5).
  expect([1_299, 1_300].map((ms) => createElection().isDue(ms))).toEqual([false, true]);
  const late = createElection(0.99);
  expect([1_596, 1_597].map((ms) => late.isDue(ms))).toEqual([false, true]);
});

test('restarts the timer on contact with a leader', () => {
  const election = createElection();
  election.onLeaderContact(1_299);
  expect([1_300, 1_598, 1_599].map((ms) => election.isDue(ms))).toEqual([false, false, true]);
});

test('refuses pre-votes after recent contact with a leader', () => {
  // The refusal lasts for the minimum election timeout (L1), and does not apply before any contact.
  const election = createElection();
  expect(election.wouldGrantPreVote(1_000)).toBe(true);
  election.onLeaderContact(2_000);
  expect([2_000, 2_299, 2_300].map((ms) => election.wouldGrantPreVote(ms))).toEqual([
    false,
    false,
    true,
  ]);
});

test('wins the pre-vote with a quorum of voters that includes itself', () => {
  const election = createElection();
  election.startPreVote(1, 2_000);
  expect(election.hasPreVoteQuorum()).toBe(false);
  election.onPreVoteGranted(9);
  election.onPreVoteGranted(1);
  expect(election.hasPreVoteQuorum()).toBe(false);
  election.onPreVoteGranted(2);
  expect(election.hasPreVoteQuorum()).toBe(true);
});

test('does not carry grants over to the next pre-vote', () => {
  // The replicas that granted it may have found a leader since.
  const election = createElection();
  election.startPreVote(1, 2_000);
  election.onPreVoteGranted(2);
  election.startPreVote(1, 3_000);
  expect(election.hasPreVoteQuorum()).toBe(false);
  expect([3_199, 3_200].map((ms) => election.isDue(ms))).toEqual([false, true]);
});

test('backs off after each failed campaign, up to a limit', () => {
  // Promises on slow disks can outlast the timeout (L6). Contact with a leader resets the backoff.
  const measureWait = (election: Election): number => {
    election.onCampaignStarted(0);
    let ms = 0;
    while (ms < 60_000 && !election.isDue(ms)) ms += 100;
    return ms;
  };
  const election = createElection();
  expect([1, 2, 3, 4, 5, 6, 7, 8].map(() => measureWait(election))).toEqual([
    300, 600, 1_200, 2_400, 4_800, 9_600, 9_600, 9_600,
  ]);
  election.onLeaderContact(0);
  expect(measureWait(election)).toBe(300);
  election.onElected();
  expect(measureWait(election)).toBe(300);
  election.extendCampaignDeadline(1_000);
  expect([1_299, 1_300].map((ms) => election.isDue(ms))).toEqual([false, true]);
});

test('reschedules after a campaign, a step-down and a nack', () => {
  // Each delay is bounded and non-zero (L6).
  const election = createElection();
  election.onCampaignStarted(2_000);
  expect([2_199, 2_600].map((ms) => election.isDue(ms))).toEqual([false, true]);
  election.onSteppedDown(3_000);
  expect([3_299, 3_300].map((ms) => election.isDue(ms))).toEqual([false, true]);
  election.onNack(4_000);
  expect([4_009, 4_050].map((ms) => election.isDue(ms))).toEqual([false, true]);
});
