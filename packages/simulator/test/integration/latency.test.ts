/** Tests that a command takes one round trip between replicas, and waits for no earlier slot. */
import { expect, test } from 'vitest';
import { type LatencyScenario, measureLatenciesMs } from './latency-scenario.ts';

// At 150 ms, 150 commands arrive per round trip, and the default window has only 64 slots.
test.each<[roundTrips: number, LatencyScenario]>([
  [1, { roundTripMs: 30, perSecond: 1_000 }],
  [1, { roundTripMs: 150, perSecond: 1_000 }],
  [1, { roundTripMs: 150, perSecond: 1_000, caller: 'client', mode: 'host' }],
  [1, { roundTripMs: 150, perSecond: 1_000, mode: 'thread', isOneFollowerDown: true }],
  [2, { roundTripMs: 150, perSecond: 1_000, caller: 'follower' }],
])('the slowest command takes at most %i.2 round trips with %j', async (count, scenario) => {
  const latenciesMs = await measureLatenciesMs(scenario);
  const roundTrips = latenciesMs.map((ms) => ms / scenario.roundTripMs);
  expect(Math.min(...roundTrips)).toBeGreaterThan(count);
  expect(Math.max(...roundTrips)).toBeLessThan(count + 0.2);
});
