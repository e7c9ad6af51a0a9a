/** Tests eviction across sessions, with limits small enough to reach. */
import { expect, test, vi } from 'vitest';

vi.mock('./session-limits.ts', () => ({
  sessionLimits: {
    sessionsMax: 16,
    sessionWindowMax: 64,
    sessionResultBytesMax: 1_000,
    totalResultBytesMax: 1_500,
    resultOverheadBytes: 64,
    sessionTtlMsMin: 1_000,
    sessionTtlMsMax: 10_000,
  },
}));

const { SessionTable } = await import('./session-table.ts');

test('evicts the results of the least recently used session above totalResultBytesMax', () => {
  const sessions = new SessionTable();
  const all = [1, 2, 3].map((slot) => sessions.open({ slot, offset: 0 }, 5_000));
  const [a, b, c] = all as NonNullable<(typeof all)[number]>[];
  if (a === undefined || b === undefined || c === undefined) throw new Error('open failed');
  const execute = (session: typeof a): void => {
    session.begin(1);
    sessions.finish(session, 1, new Uint8Array(636));
  };
  execute(a);
  execute(b);
  expect(sessions.bytes).toBe(1_400);
  sessions.touch(a);
  execute(c);
  expect(sessions.bytes).toBe(1_400);
  const statuses = [a, b, c].map((session) => session.statusOf(1));
  expect(statuses).toEqual(['executed', 'gone', 'executed']);
  expect([...sessions.sessionsWithResults()]).toEqual([a, c]);
});
