/** The state machine of a lock service in which each lock belongs to a session. */
import { ApplicationError, type SessionId, typed } from '@rsl/core';

export type Command = { readonly kind: 'acquire' | 'release'; readonly name: string };

interface Lock {
  readonly session: SessionId;
  /** The fencing token, which increases with every acquisition. */
  readonly token: number;
}

/** `acquire` returns a fencing token, or undefined if another session holds the lock. */
export function createLockService() {
  let locks = new Map<string, Lock>();
  let lastToken = 0;

  return typed<Command, number | undefined, { locks: [string, Lock][]; lastToken: number }>({
    execute({ kind, name }, { session }) {
      if (session === undefined) throw new ApplicationError('no-session', 'locks need a session');
      const lock = locks.get(name);
      if (kind === 'release') {
        if (lock?.session === session) locks.delete(name);
        return undefined;
      }
      if (lock !== undefined) return lock.session === session ? lock.token : undefined;
      lastToken += 1;
      locks.set(name, { session, token: lastToken });
      return lastToken;
    },
    // Runs in the same slot on every replica when a session is closed or expires.
    sessionEnded(session) {
      for (const [name, lock] of locks) if (lock.session === session) locks.delete(name);
    },
    snapshot: () => ({ locks: [...locks], lastToken }),
    restore: (saved) => {
      locks = new Map(saved.locks);
      ({ lastToken } = saved);
    },
  });
}
