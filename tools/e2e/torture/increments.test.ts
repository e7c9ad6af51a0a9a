/** Tests the exactly-once check for session clients against a simulated lossy server. */
import { SeededRandom } from '@rsl/testing';
import { expect, test } from 'vitest';
import {
  type Increment,
  IncrementLog,
  checkIncrements,
  formatIncrementCounts,
  type IncrementOutcome,
} from './increments.ts';

type ServerKind = 'with deduplication' | 'without deduplication';

/**
 * Simulates clients that send each increment up to three times while requests and replies get lost.
 * Returns the outcomes that the clients saw and the server's final state.
 */
function simulate(server: ServerKind, seed: number) {
  const random = new SeededRandom(seed);
  const increments = new IncrementLog();
  const state = new Map<string, number>();
  const results = new Map<string, number>();
  const valueOf = (key: string): number => state.get(key) ?? 0;
  const execute = ({ counterKey, markerKey }: Increment): number => {
    const cachedResult = results.get(markerKey);
    if (server === 'with deduplication' && cachedResult !== undefined) return cachedResult;
    for (const key of [counterKey, markerKey]) state.set(key, valueOf(key) + 1);
    results.set(markerKey, valueOf(counterKey));
    return valueOf(counterKey);
  };
  for (let n = 0; n < 2_000; n += 1) {
    const increment = increments.begin(`client ${n % 4}`, `counter ${random.nextInt(8)}`);
    for (let sent = 0; sent < 3 && increment.outcome === 'unknown'; sent += 1) {
      if (random.chance(10)) continue;
      const reply = execute(increment);
      if (random.chance(10)) continue;
      increment.outcome = 'acknowledged';
      increment.reply = reply;
    }
  }
  return { increments, state, valueOf };
}

test('accepts a server that deduplicates retries, despite lost requests and replies', () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const { increments, valueOf } = simulate('with deduplication', seed);
    const counts = checkIncrements(increments.all, valueOf);
    expect(counts.acknowledged + counts.unknown).toBe(2_000);
    expect(counts.unknownExecuted).toBeGreaterThan(0);
    expect(counts.unknownExecuted).toBeLessThan(counts.unknown);
    expect(formatIncrementCounts(counts)).toBe(
      `sessions: ${counts.acknowledged} acknowledged, ${counts.unknown} unknown ` +
        `(${counts.unknownExecuted} executed, ${counts.unknown - counts.unknownExecuted} not), ` +
        '0 executed twice, 0 missing',
    );
  }
});

test('detects duplicate execution by a server that does not deduplicate retries', () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const { increments, valueOf } = simulate('without deduplication', seed);
    expect(() => checkIncrements(increments.all, valueOf)).toThrow(/was executed [23] times/);
  }
});

/** Checks one increment that was executed `times` times. Returns 'ok' or the error message. */
function checkSingleIncrement(outcome: IncrementOutcome, times: number, counter = times): string {
  const increments = new IncrementLog();
  const increment = increments.begin('client', 'counter');
  increment.outcome = outcome;
  if (outcome === 'acknowledged') increment.reply = 1;
  const values: Record<string, number> = { counter, [increment.markerKey]: times };
  try {
    checkIncrements(increments.all, (key) => values[key] ?? 0);
    return 'ok';
  } catch (error) {
    return (error as Error).message;
  }
}

test('allows only the execution counts that match the outcome reported to the client', () => {
  for (const [outcome, allowed] of [
    ['acknowledged', [1]],
    ['executed, no result', [1]],
    ['not executed', [0]],
    ['unknown', [0, 1]],
  ] as const) {
    for (const times of [0, 1, 2]) {
      const isAllowed = (allowed as readonly number[]).includes(times);
      expect([outcome, times, checkSingleIncrement(outcome, times) === 'ok']).toEqual([
        outcome,
        times,
        isAllowed,
      ]);
    }
  }
});

test('detects a wrong counter total, a duplicate reply and an invalid reply', () => {
  expect(checkSingleIncrement('acknowledged', 1, 2)).toBe(
    'counter is 2, but its markers add up to 1',
  );
  expect(checkSingleIncrement('unknown', 1, 0)).toBe('counter is 0, but its markers add up to 1');
  const { increments, valueOf } = simulate('with deduplication', 1);
  const [first, second] = increments.all.filter(({ outcome, counterKey }) => {
    return outcome === 'acknowledged' && counterKey === 'counter 1';
  }) as [Increment, Increment];
  second.reply = first.reply as number;
  expect(() => checkIncrements(increments.all, valueOf)).toThrow('counter 1 returned 1 twice');
  second.reply = Number.NaN;
  expect(() => checkIncrements(increments.all, valueOf)).toThrow('but returned NaN for mark:');
});
