/** A lock service in which each lock belongs to a session. */
import { ApplicationError, defineMachine, type SessionId } from '@rsl/node';

export const lockService = defineMachine({
  module: import.meta.url,
  state: () => ({ lastToken: 0, locks: new Map<string, { session: SessionId; token: number }>() }),
  commands: {
    /** Returns a fencing token, or undefined if another session holds the lock. */
    acquire(state, name: string, { session, slot }) {
      if (session === undefined) throw new ApplicationError('no-session', 'locks need a session');
      const lock = state.locks.get(name);
      if (lock !== undefined) return lock.session === session ? lock.token : undefined;
      // The slot (log position) keeps increasing even after a restore from a backup.
      state.lastToken = Math.max(state.lastToken + 1, slot);
      state.locks.set(name, { session, token: state.lastToken });
      return state.lastToken;
    },
    release({ locks }, name: string, { session }) {
      if (locks.get(name)?.session === session) locks.delete(name);
    },
  },
  queries: {
    isHeld: ({ locks }, name: string) => locks.has(name),
  },
  // Runs in the same slot on every replica when a session is closed or expires.
  sessionEnded({ locks }, session) {
    for (const [name, lock] of locks) if (lock.session === session) locks.delete(name);
  },
});
