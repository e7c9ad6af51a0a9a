/** Tests leadership events, signals and fencing tokens. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Leadership } from '../api/api.ts';
import type { EmitEvent } from '../api/events.ts';
import { type Ballot, compareBallots } from '../paxos/ballot.ts';
import { fencingTokenOf, LeadershipTracker } from './leadership-tracker.ts';

const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 1 });

function setUp() {
  const events: (readonly [event: string, leadership: Leadership])[] = [];
  const emit: EmitEvent = (event, payload) => void events.push([event, payload as Leadership]);
  return { tracker: new LeadershipTracker(emit), events };
}

const integer = (max: number): fc.Arbitrary<number> =>
  fc.oneof(fc.integer({ min: 0, max }), fc.constantFrom(0, 9, 10, 15, 16, 255, 256, max));

const anyBallot = fc.record({
  configuration: integer(2 ** 32 - 1),
  round: integer(2 ** 32 - 1),
  proposer: integer(65_535),
});

test('fencing tokens sort in ballot order as strings', async () => {
  await fc.assert(
    fc.property(anyBallot, anyBallot, (a, b) => {
      const [tokenA, tokenB] = [fencingTokenOf(a), fencingTokenOf(b)];
      expect(tokenA).toMatch(/^[0-9a-f]{34}$/);
      expect(Math.sign(compareBallots(a, b))).toBe(tokenA < tokenB ? -1 : tokenA > tokenB ? 1 : 0);
    }),
    { seed: 1, numRuns: 1_000 },
  );
});

test('emits leading with a fencing token, then recovered with the same leadership', () => {
  const { tracker, events } = setUp();
  tracker.begin(ballot(3));
  tracker.markRecovered(ballot(3));
  const [first, second] = events;
  expect(first).toEqual(['leading', expect.objectContaining({ ballot: ballot(3) })]);
  expect(first?.[1].fencingToken).toBe('0000000000000000000001000000030001');
  expect(second).toEqual(['recovered', first?.[1]]);
});

test('aborts only the signal of the leadership that ended', () => {
  const { tracker, events } = setUp();
  tracker.begin(ballot(3));
  expect(events[0]?.[1].signal.aborted).toBe(false);
  tracker.end();
  tracker.begin(ballot(4));
  tracker.end();
  tracker.end();
  tracker.begin(ballot(5));
  expect(events.map(([, { signal }]) => signal.aborted)).toEqual([true, true, false]);
});

test('a later initial state gives greater fencing tokens, whatever the ballots', async () => {
  await fc.assert(
    fc.property(anyBallot, anyBallot, integer(2 ** 31 - 1), (a, b, slot) => {
      expect(fencingTokenOf(a, slot) < fencingTokenOf(b, slot + 10 ** 12)).toBe(true);
    }),
    { seed: 1 },
  );
});
