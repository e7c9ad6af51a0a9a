/** Tests the election timer and the pre-vote tally. */
import { expect, test } from 'vitest';
import { Election, type ElectionOptions } from './election.ts';
import { Quorum } from '../quorum.ts';
import { group } from '../../../test/paxos/fixture.ts';

/** `fraction` fixes the random choice: 0 gives the shortest timeout, 0.99 nearly the longest. */
const createElection = (fraction = 0, links?: ElectionOptions['links']) =>
  new Election({
    quorum: new Quorum(group(3)),
    random: { nextInt: (limit) => Math.floor(limit * fraction) },
    timings: { electionTimeoutMsMin: 300, candidateTimeoutMsMin: 200 },
    links,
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

/** Starts a campaign, and returns how long the election waits for its outcome. */
function measureWait(election: Election, candidate: number, atMs = 0, isHandover = false): number {
  election.onCampaignStarted(candidate, atMs, isHandover);
  let ms = 0;
  while (ms < 60_000 && !election.isDue(atMs + ms)) ms += 100;
  return ms;
}

test('backs off after each failed campaign of any replica, up to a limit', () => {
  // Promises on slow disks can outlast the timeout (L6).
  const election = createElection();
  expect([1, 2, 3, 1, 2, 3].map((candidate) => measureWait(election, candidate))).toEqual([
    300, 600, 1_200, 2_400, 2_400, 2_400,
  ]);
  election.onCampaignProgress(3, 1_000);
  expect([3_399, 3_400].map((ms) => election.isDue(ms))).toEqual([false, true]);
});

test('ends the backoff only once a leader has lasted four vote timeouts, or hands over', () => {
  const election = createElection();
  measureWait(election, 1);
  election.onElected(1_000);
  expect(measureWait(election, 2, 2_199)).toBe(600);
  election.onLeaderContact(3_000);
  election.onLeaderContact(4_000);
  expect(measureWait(election, 3, 4_200)).toBe(300);
  expect(measureWait(election, 1, 5_000)).toBe(600);
  expect(measureWait(election, 2, 6_000, /* isHandover */ true)).toBe(300);
});

test('refuses the pre-votes of rivals until a campaign times out or its candidate is gone', () => {
  const election = createElection();
  election.onCampaignStarted(2, 2_000);
  expect(election.wouldGrantPreVote(2_000, 2)).toBe(true);
  expect([2_299, 2_300].map((ms) => election.wouldGrantPreVote(ms, 3))).toEqual([false, true]);
  election.onDisconnected(3, 2_100);
  expect(election.wouldGrantPreVote(2_100, 3)).toBe(false);
  election.onDisconnected(2, 2_100);
  expect(election.wouldGrantPreVote(2_100, 3)).toBe(true);
});

test('a running timer follows the measured delays, and only a campaign waits for disks', () => {
  const links = { delays: { roundTripMs: 0, voteMs: 0, pauseMs: 0 } };
  const election = createElection(0, links);
  election.onLeaderContact(2_000);
  links.delays = { roundTripMs: 250, voteMs: 750, pauseMs: 0 };
  expect([2_999, 3_000].map((ms) => election.isDue(ms))).toEqual([false, true]);
  expect([2_999, 3_000].map((ms) => election.wouldGrantPreVote(ms))).toEqual([false, true]);
  expect(measureWait(election, 1, 10_000)).toBe(3_000);
  links.delays = { roundTripMs: 1, voteMs: 2, pauseMs: 0 };
  expect([10_299, 10_300].map((ms) => election.isDue(ms))).toEqual([false, true]);
});

test('reschedules after a campaign, a step-down and a nack', () => {
  // Each delay is bounded and non-zero (L6).
  const election = createElection();
  election.onCampaignStarted(1, 2_000);
  expect([2_199, 2_600].map((ms) => election.isDue(ms))).toEqual([false, true]);
  election.onSteppedDown(3_000);
  expect([3_299, 3_300].map((ms) => election.isDue(ms))).toEqual([false, true]);
  election.onNack(4_000);
  expect([4_009, 4_050].map((ms) => election.isDue(ms))).toEqual([false, true]);
});
