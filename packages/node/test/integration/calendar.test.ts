/** Runs the machine of docs/guide/calendar.md in processes with different zones and locales. */
import { readFileSync } from 'node:fs';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { documentPath } from '@rsl/fixtures/paths.ts';
import { transformSync } from 'esbuild';
import { expect, test, vi } from 'vitest';

const page = readFileSync(documentPath('guide/calendar.md'), 'utf8');

/** For each zone: a start, and the next two times at which it is 09:00 there. */
const cases = [
  ['Europe/Berlin', '2024-03-30T07:59Z', '2024-03-30T08:00Z', '2024-03-31T07:00Z'],
  ['Europe/Berlin', '2024-10-25T07:00Z', '2024-10-26T07:00Z', '2024-10-27T08:00Z'],
  ['America/New_York', '2024-03-09T03:00Z', '2024-03-09T14:00Z', '2024-03-10T13:00Z'],
  ['Australia/Lord_Howe', '2024-10-04T12:00Z', '2024-10-04T22:30Z', '2024-10-05T22:00Z'],
  ['Asia/Kathmandu', '2024-02-28T23:00Z', '2024-02-29T03:15Z', '2024-03-01T03:15Z'],
  ['Pacific/Apia', '2011-12-29T00:00Z', '2011-12-29T19:00Z', '2011-12-30T19:00Z'],
  ['UTC', '2024-12-31T00:00Z', '2024-12-31T09:00Z', '2025-01-01T09:00Z'],
];
const days = [
  ['2024-03-30', '2024-03-31'],
  ['2024-10-26', '2024-10-27'],
  ['2024-03-09', '2024-03-10'],
  ['2024-10-05', '2024-10-06'],
  ['2024-02-29', '2024-03-01'],
  ['2011-12-29', '2011-12-31'], // Samoa skipped a day.
  ['2024-12-31', '2025-01-01'],
];

const program = `
  import { testMachine } from '@rsl/node';
  import { calendar } from './calendar.js';
  const results = [];
  for (const [zone, ...times] of ${JSON.stringify(cases)}) {
    let [nowMs, ...dueMs] = times.map(Date.parse);
    const machine = await testMachine(calendar, { timeMs: nowMs });
    await machine.commands.start(zone);
    const counts = [];
    for (const ms of dueMs.flatMap((due) => [due - 1, due])) {
      await machine.advanceTime(ms - nowMs);
      nowMs = ms;
      counts.push((await machine.queries.days()).length);
    }
    results.push({ counts, days: await machine.queries.days() });
  }
  console.log(JSON.stringify(results));`;

test.each([
  ['UTC', 'C'],
  ['Pacific/Kiritimati', 'ar_EG.UTF-8'],
  ['America/Los_Angeles', 'th_TH.UTF-8'],
])('the timer runs at 09:00 for the customer on a member in %s with %s', async (zone, locale) => {
  vi.stubEnv('TZ', zone);
  vi.stubEnv('LC_ALL', locale);
  const app = new TestApp();
  const { code } = transformSync(/```ts\n([^]*?)```/.exec(page)?.[1] ?? '', { loader: 'ts' });
  app.write({ 'calendar.js': code, 'main.js': program });
  const { stdout } = await app.exec('main.js');
  expect(JSON.parse(stdout)).toEqual(days.map((two) => ({ counts: [0, 1, 1, 2], days: two })));
});
