/** What `@rsl/machine` needs from a replica to pack many calls into one command. */
import type { Replica } from './api.ts';

/** A replica, as the coalescer uses it. The last two methods are not part of the public API. */
export interface MulticallTarget extends Pick<Replica, 'limits' | 'proposeMany'> {
  propose(call: unknown): Promise<unknown>;
  /** Returns how many more commands the replica would accept now, and how large one may be. */
  remainingCapacity(): { readonly commands: number; readonly bytes: number };
  /** Calls `flush` once, before the replica accepts any other command. */
  beforeNextProposal(flush: () => void): void;
}
