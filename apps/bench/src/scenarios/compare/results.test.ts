/** Tests the verdict and the chart of `bench compare`. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { drawChart, onLeader, printResults, type Sample } from './results.ts';

const machine = { node: 'v20', processors: '2 cores' };
const usual = {
  roundTripMs: 30,
  idlePingMs: 30,
  pingMs: 31,
  perSecond: 100,
  p50Ms: 33,
  snapshots: 0,
  workload: 'transfers',
} as const;

const samplesOf = (system: string, form: string, changes: Partial<Sample> = {}): Sample[] =>
  [1, 64, 1_000].map((callers) => ({ system, form, callers, ...usual, ...changes }));

const labelsOf = (samples: Sample[]): string =>
  [...drawChart({ machine, problems: [], samples }).matchAll(/>([^<\n]+)</g)]
    .map(([, text]) => text)
    .join('|');

test.each([
  { p50Ms: 37, roundTripMs: 30, isFast: true },
  { p50Ms: 38, roundTripMs: 30, isFast: false },
  { p50Ms: 38, roundTripMs: 1, isFast: true },
])(
  'the target on the leader is 1.2 measured round trips at 30 ms: %o',
  ({ isFast, ...changes }) => {
    for (const method of ['log', 'table'] as const) vi.spyOn(console, method).mockReturnValue();
    onTestFinished(() => void vi.restoreAllMocks());
    expect(
      printResults({ machine, problems: [], samples: samplesOf('RSL', onLeader.form, changes) }),
    ).toBe(isFast);
  },
);

test('the chart shows RSL with one client, and the best form of another system', () => {
  const samples = ['RSL', 'PostgreSQL'].flatMap((system) => [
    ...samplesOf(system, 'one client'),
    ...samplesOf(system, 'second', { perSecond: 200, p50Ms: 32 }),
  ]);
  expect(labelsOf(samples)).toContain('|RSL|33 ms|100|100|PostgreSQL|32 ms|200|200|');
});

test('the chart marks a figure if the round trip grew under load', () => {
  expect(labelsOf(samplesOf('RSL', 'one client'))).not.toContain('*');
  expect(labelsOf(samplesOf('RSL', 'one client', { pingMs: 50 }))).toMatch(
    /\|100 \*\|.*\|\* .*relay/,
  );
});

const orders = { workload: 'orders', roundTripMs: 0 } as const;

test('the chart has a table for each workload', () => {
  const samples = [
    ...samplesOf('RSL', 'one client', { ...orders, perSecond: 7 }),
    ...samplesOf('RSL', 'one client', { roundTripMs: 0 }),
  ];
  expect(labelsOf(samples)).toMatch(/^Orders, over .*\|7\|7\|Transfers, over .*\|100\|100\|/);
});

test.each([
  { withoutEffect: 140, postgresql: 20, isFast: true },
  { withoutEffect: 150, postgresql: 20, isFast: false },
  { withoutEffect: 140, postgresql: 21, isFast: false },
])('orders at 100 per second must meet both targets: %o', ({ isFast, ...rates }) => {
  for (const method of ['log', 'table'] as const) vi.spyOn(console, method).mockReturnValue();
  onTestFinished(() => void vi.restoreAllMocks());
  const samples = [
    ...samplesOf('RSL', 'one client', orders),
    ...samplesOf('RSL', 'without the effect', { ...orders, perSecond: rates.withoutEffect }),
    ...samplesOf('PostgreSQL', 'worse', { ...orders, perSecond: 1 }),
    ...samplesOf('PostgreSQL', 'better', { ...orders, perSecond: rates.postgresql }),
  ];
  expect(printResults({ machine, problems: [], samples })).toBe(isFast);
});
