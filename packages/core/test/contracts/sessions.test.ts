import type { ResultListener, SessionRelay } from '../../src/api.ts';
import type { ProposalApi } from '../../src/proposals/proposal-api.ts';
import { LocalSession } from '../../src/application/local-session.ts';
import { systemClock } from '../../src/ports/system-clock.ts';
import { SessionState } from '../../src/sessions/session-state.ts';
import { SessionTable } from '../../src/sessions/session-table.ts';
import { testViolation } from './test-violation.ts';

const name = { slot: 4, offset: 2 };
const session = (): SessionState => new SessionState(name, 1_000, 0);
const bytes = new Uint8Array(8);

testViolation('session-1 a sequence executes once (P9)', () => {
  const one = session();
  one.begin(1);
  one.finish(1, bytes);
  one.begin(1);
});

testViolation('session-2 what finishes has begun (P9)', () => {
  session().finish(1, bytes);
});

testViolation('session-3 what is acknowledged stays so (P9)', () => {
  session().acknowledge(Number.NaN);
});

testViolation('session-4 bytes are given back with their results', () => {
  const one = session();
  one.begin(1);
  one.finish(1, bytes);
  one.bytes += 1;
  one.acknowledge(1);
});

testViolation('session-5 without results it takes no bytes', () => {
  const one = session();
  one.begin(1);
  one.finish(1, bytes);
  one.bytes += 1;
  one.evictResults();
});

function opened(sessions: SessionTable, slot: number, ttlMs: number): SessionState {
  const one = sessions.open({ slot, offset: 0 }, ttlMs);
  if (one === undefined) throw new Error('too many');
  return one;
}

testViolation('session-6 all that finish have begun (P9)', () => {
  const one = session();
  one.begin(1);
  one.finishAll(1, { bytes, ends: Uint32Array.of(4, 8) });
});

testViolation('sessions-1 time never goes back (P10)', () => {
  new SessionTable().advanceTime(-1);
});

testViolation('sessions-2 a name is given once (P9)', () => {
  const sessions = new SessionTable();
  opened(sessions, 1, 1_000);
  opened(sessions, 1, 1_000);
});

testViolation(
  'sessions-3 results are counted once, and those of an ended session not at all',
  () => {
    // It executes, but its results go to a session that nobody has any more.
    const sessions = new SessionTable();
    const one = opened(sessions, 1, 1_000);
    one.begin(1);
    sessions.close(one);
    sessions.finish(one, 1, bytes);
  },
);

testViolation('sessions-4 none outlives its time-out (P9)', () => {
  // A use that takes time away from a session, which the queue of ends does not look for.
  const sessions = new SessionTable();
  opened(sessions, 1, 1_000);
  opened(sessions, 2, 5_000).lastUsedMs = -5_000;
  sessions.advanceTime(500);
  sessions.expire();
});

testViolation('sessions-5 only results that are there are held', () => {
  const sessions = new SessionTable();
  sessions.trackResults(opened(sessions, 1, 1_000));
});

testViolation('sessions-6 results that are kept together are counted as single ones are', () => {
  const ended = session();
  ended.begin(1);
  new SessionTable().finishAll(ended, 1, { bytes, ends: Uint32Array.of(8) });
});

testViolation('own-session-1 nothing is acknowledged that was not proposed (P9)', () => {
  // Whoever answers gives two results for one command.
  let sink: ResultListener | undefined;
  const calls = {
    proposeMany: (_, results) => {
      sink = results;
    },
  } as Partial<ProposalApi<Uint8Array, Uint8Array>> as ProposalApi<Uint8Array, Uint8Array>;
  const clock = { ...systemClock, everyMs: () => () => undefined };
  const own = new LocalSession('4.2', 1_000, calls, {} as SessionRelay, clock);
  own.proposeMany([bytes], { result: () => undefined, error: () => undefined });
  sink?.result(0, bytes);
  sink?.result(1, bytes);
});
