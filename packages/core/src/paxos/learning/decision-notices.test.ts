/** Tests when followers subscribe to decisions, and when the leader announces them. */
import { expect, test } from 'vitest';
import { FollowerProgress } from '../follower-progress.ts';
import { Outbox } from '../outbox.ts';
import { DecisionSubscription, NoticeSchedule } from './decision-notices.ts';

const tickMs = 10;

test('under load, only a subscribed follower is due, until its subscription expires', () => {
  const schedule = new NoticeSchedule(tickMs);
  const follower = new FollowerProgress(2, /* base */ 1, /* resendMsMin */ 100);
  for (let slot = 1; slot <= 9; slot++) schedule.onDecided(slot, 0);
  follower.announcedThrough = 7;
  expect(schedule.isDue(follower, 0)).toBe(true);
  follower.announcedThrough = 8;
  expect([schedule.mayBeDue(9), schedule.isDue(follower, 0)]).toEqual([false, false]);
  schedule.onSubscribe(follower, 0);
  expect([schedule.mayBeDue(9), schedule.isDue(follower, 999)]).toEqual([true, true]);
  expect(schedule.isDue(follower, 1_000)).toBe(false);
});

test('a follower renews its subscription four times a second, and at once in a new ballot', () => {
  const subscription = new DecisionSubscription();
  const sends = (round: number, nowMs: number): boolean => {
    const out = new Outbox();
    subscription.renewIfDue(
      { ballot: { configuration: 1, round, proposer: 1 }, id: 1 },
      nowMs,
      out,
    );
    return out.length > 0;
  };
  expect([sends(1, 0), sends(1, 249), sends(1, 250), sends(2, 251)]).toEqual([
    true,
    false,
    true,
    true,
  ]);
});
