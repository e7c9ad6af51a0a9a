/** Properties of election timeouts and of the leader's retransmission timer. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SeededRandom } from '@rsl/testing';
import { Election } from '../../src/paxos/election/election.ts';
import { FollowerProgress } from '../../src/paxos/follower-progress.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import { group } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const timings = { electionTimeoutMsMin: 300, candidateTimeoutMsMin: 200 };
const literal = <K extends string>(kind: K) => fc.constant(kind);

const eventKinds = [
  'leader-contact',
  'stepped-down',
  'nack',
  'pre-vote',
  'campaign',
  'promised',
  'elected',
  'granted',
] as const;
type EventKind = (typeof eventKinds)[number];

const events = fc.array(
  fc.record({
    kind: fc.constantFrom<EventKind[]>(...eventKinds),
    ms: fc.nat({ max: 900 }),
    from: fc.integer({ min: 1, max: 7 }),
  }),
  { maxLength: 40, size: 'max' },
);

/** The bounds of the timeout that each event starts, from docs/reference/limits.md. */
const timeouts: Readonly<Record<EventKind, readonly [msMin: number, msMax: number] | undefined>> = {
  'leader-contact': [300, 600],
  'stepped-down': [300, 600],
  nack: [1, 600],
  'pre-vote': [200, 400],
  campaign: [300, 600 * 8],
  promised: [300, 600 * 8],
  elected: undefined,
  granted: undefined,
};

test(
  'election timeouts stay within bounds, and pre-votes are granted only without a leader',
  async () => {
    await fc.assert(
      fc.property(events, fc.nat({ max: 10_000 }), (sequence, seed) => {
        let nowMs = 5_000;
        const quorum = new Quorum(group(5));
        const random = new SeededRandom(seed);
        const election = new Election({ quorum, random, timings, nowMs });
        let lastContactMs = -Infinity;
        let campaign: { candidate: number; activeAtMs: number } | undefined;
        let grants = new Set<number>();
        for (const { kind, ms, from } of sequence) {
          nowMs += ms;
          if (kind === 'leader-contact') election.onLeaderContact((lastContactMs = nowMs));
          if (kind === 'stepped-down') election.onSteppedDown(nowMs);
          if (kind === 'nack') election.onNack(nowMs);
          if (kind === 'pre-vote') {
            election.startPreVote(1, nowMs);
            grants = new Set([1]);
          }
          if (kind === 'campaign') election.onCampaignStarted(from, nowMs);
          if (kind === 'promised') election.onCampaignProgress(from, nowMs);
          if (kind === 'elected') election.onElected(nowMs);
          if (kind === 'granted') {
            election.onPreVoteGranted(from);
            grants.add(from);
          }
          const bounds = timeouts[kind];
          if (bounds !== undefined) {
            assert.equal(election.isDue(nowMs + bounds[0] - 1), false, kind);
            assert.equal(election.isDue(nowMs + bounds[1]), true, kind);
          }
          if (kind === 'campaign' || kind === 'promised')
            campaign = { candidate: from, activeAtMs: nowMs };
          else if (kind !== 'granted') campaign = undefined;
          const isLeaderGone = nowMs - lastContactMs >= 300;
          assert.equal(election.wouldGrantPreVote(nowMs, campaign?.candidate), isLeaderGone);
          if (campaign !== undefined) {
            const rival = campaign.candidate + 1;
            assert.equal(election.wouldGrantPreVote(campaign.activeAtMs + 299, rival), false);
            assert.equal(election.wouldGrantPreVote(campaign.activeAtMs + 300 * 8, rival), true);
          }
          const voters = [...grants].filter((id) => id <= 5).length;
          if (kind === 'pre-vote' || kind === 'granted')
            assert.equal(election.hasPreVoteQuorum(), voters >= 3);
        }
      }),
      propertyRuns(151, 500),
    );
  },
  propertyTimeoutMs,
);

type Step =
  | { readonly kind: 'send'; readonly ms: number }
  | { readonly kind: '2b'; readonly ahead: number; readonly ms: number }
  | { readonly kind: 'poll'; readonly ms: number };

const steps = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Step> }[]>(
    { weight: 5, arbitrary: fc.record({ kind: literal('send'), ms: fc.nat({ max: 60 }) }) },
    {
      weight: 3,
      arbitrary: fc.record({
        kind: literal('2b'),
        ahead: fc.integer({ min: -3, max: 3 }),
        ms: fc.nat({ max: 60 }),
      }),
    },
    { weight: 5, arbitrary: fc.record({ kind: literal('poll'), ms: fc.nat({ max: 2_500 }) }) },
  ),
  { maxLength: 60, size: 'max' },
);

test(
  'a follower’s watermark never decreases, and unacknowledged slots are resent within 2 s',
  async () => {
    const [base, resendMsMin, resendMsMax] = [4, 200, 2_000];
    await fc.assert(
      fc.property(steps, (sequence) => {
        const progress = new FollowerProgress(2, base, resendMsMin);
        progress.onHeartbeatReply();
        let through = base - 1;
        let nowMs = 0;
        let changedAtMs = 0;
        for (const step of sequence) {
          nowMs += step.ms;
          if (step.kind === 'send') {
            if (progress.nextSlot === through + 1) changedAtMs = nowMs;
            progress.markSent(progress.nextSlot, nowMs);
          }
          if (step.kind === '2b') {
            const reported = through + step.ahead;
            progress.on2b(reported, nowMs);
            if (reported > through) changedAtMs = nowMs;
            through = Math.max(through, reported);
          }
          if (step.kind === 'poll') {
            const hasUnacknowledged = progress.nextSlot > through + 1;
            const shouldResend = progress.rewindIfTimedOut(nowMs);
            if (nowMs - changedAtMs < resendMsMin || !hasUnacknowledged)
              assert.equal(shouldResend, false);
            if (hasUnacknowledged && nowMs - changedAtMs >= resendMsMax)
              assert.equal(shouldResend, true);
            if (shouldResend) {
              assert.equal(
                progress.nextSlot,
                through + 1,
                'must resend from the first missing slot',
              );
              changedAtMs = nowMs;
            }
          }
          assert.equal(progress.acceptedThrough, through);
          expect(progress.nextSlot).toBeGreaterThan(through);
        }
      }),
      propertyRuns(152, 1_000),
    );
  },
  propertyTimeoutMs,
);
