/** What `@rsl/machine` needs from a replica to pack many calls into one command. */
import type { Replica } from './api.ts';

/** A replica, as the coalescer uses it. Only `propose` and the picked members are public. */
export interface MulticallTarget extends Pick<Replica, 'limits' | 'proposeMany'> {
  /**
   * The maximum size of a multicall. Every replica can handle a command of this size, so a queued
   * multicall stays valid even if the group's size limit is lowered.
   */
  readonly multicallBytesMax: number;
  propose(call: unknown): Promise<unknown>;
  /** Returns how many more commands the replica would accept now, and how large one may be. */
  remainingCapacity(): { readonly commands: number; readonly bytes: number };
  /** Calls `flush` once, before the replica accepts any other command. */
  beforeNextProposal(flush: () => void): void;
}
