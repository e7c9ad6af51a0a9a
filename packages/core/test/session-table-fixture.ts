/** Runs commands in a session table, without a slot. */
import type { ResultChunk, SessionState } from '../src/sessions/session-state.ts';
import type { SessionTable } from '../src/sessions/session-table.ts';

export const chunkOf = (firstSequence: number, bytes: Uint8Array): ResultChunk => ({
  firstSequence,
  bytes,
  ends: [bytes.length],
});

export function openSession(sessions: SessionTable, slot: number, ttlMs = 10_000, owner?: string) {
  const session = sessions.open({ slot, offset: 0 }, ttlMs, owner);
  if (session === undefined) throw new Error('too many sessions');
  return session;
}

/** Without `result`, the command executes as on a replica that lacks its result. */
export function execute(
  sessions: SessionTable,
  session: SessionState,
  sequence: number,
  result?: Uint8Array,
): void {
  session.begin(sequence);
  if (result !== undefined) sessions.retain(session, chunkOf(sequence, result));
}
