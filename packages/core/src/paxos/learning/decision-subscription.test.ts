/** Tests when followers subscribe to decisions. */
import { expect, test } from 'vitest';
import { Outbox } from '../outbox.ts';
import { DecisionSubscription } from './decision-subscription.ts';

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
