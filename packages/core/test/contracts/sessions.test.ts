/** Violates the contracts of sessions and the session table. */
import type { ResultListener, SessionRelay } from '../../src/api/api.ts';
import type { ProposalApi } from '../../src/proposals/proposal-api.ts';
import { LocalSession } from '../../src/calls/sessions/local-session.ts';
import { systemClock } from '../../src/system/system-clock.ts';
import { SessionState } from '../../src/sessions/session-state.ts';
import { SessionTable } from '../../src/sessions/session-table.ts';
import { chunkOf, execute, openSession } from '../session-table-fixture.ts';
import { testViolation } from '@rsl/fixtures/test-violation.ts';

const key = { slot: 4, offset: 2 };
const createSession = (): SessionState => new SessionState(key, 1_000, 0);
const bytes = new Uint8Array(8);

testViolation('session-1: a command executes once (P9)', () => {
  const session = createSession();
  session.begin(1);
  session.begin(1);
});

testViolation('session-2: a result follows begin (P9)', () => {
  createSession().retain(chunkOf(1, bytes));
});

testViolation('session-3: an acknowledgement is final (P9)', () => {
  createSession().acknowledge(Number.NaN);
});

testViolation('session-4: a fully acknowledged session retains no bytes', () => {
  const session = createSession();
  session.begin(1);
  session.bytes += 1;
  session.acknowledge(1);
});

testViolation('sessions-1: leader time never decreases (P10)', () => {
  new SessionTable().advanceTime(-1);
});

testViolation('sessions-2: a session is opened once (P9)', () => {
  const sessions = new SessionTable();
  openSession(sessions, 1, 1_000);
  openSession(sessions, 1, 1_000);
});

testViolation('sessions-3: the byte count is the sum over all open sessions', () => {
  const sessions = new SessionTable();
  sessions.bytes += 1;
  execute(sessions, openSession(sessions, 1), 1, bytes);
});

testViolation('sessions-4: no session outlives its TTL (P9)', () => {
  // Moves the session's last use backward, which the expiry queue does not expect.
  const sessions = new SessionTable();
  openSession(sessions, 1, 1_000);
  openSession(sessions, 2, 5_000).lastUsedMs = -5_000;
  sessions.advanceTime(500);
  sessions.expire();
});

testViolation('sessions-5: a tracked session has results', () => {
  const sessions = new SessionTable();
  sessions.registerLoadedResults(openSession(sessions, 1, 1_000));
});

testViolation('local-session-1: only proposed sequences are acknowledged (P9)', () => {
  // The fake delivers two results for one command.
  let sink: ResultListener | undefined;
  const fakeApi = {
    proposeMany: (_, results) => {
      sink = results;
    },
  } as Partial<ProposalApi<Uint8Array, Uint8Array>> as ProposalApi<Uint8Array, Uint8Array>;
  const clock = { ...systemClock, everyMs: () => () => undefined };
  const localSession = new LocalSession('4.2', 1_000, fakeApi, {} as SessionRelay, clock);
  localSession.proposeMany([bytes], { result: () => undefined, error: () => undefined });
  sink?.result(0, bytes);
  sink?.result(1, bytes);
});
