/** Lets tests of the runner start from a state that the state machine has kept on disk. */
import { StoredState } from '../src/application/stored-state.ts';
import type { Slot } from '../src/paxos/slot.ts';

export function trustedThrough(slot: Slot): StoredState {
  const stored = new StoredState('tested', { slot });
  stored.status = 'trusted';
  return stored;
}
