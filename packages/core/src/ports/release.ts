/**
 * The interface through which a state machine runs each slot with the code that the group ran at
 * that slot. A *release* is one version of that code. See docs/guide/upgrades.md.
 */
import type { ReleaseId } from '../codec/group-settings.ts';
import type { Slot } from '../paxos/slot.ts';
import type { SlotContext } from './state-machine.ts';

/** The releases that a state machine can run. A machine from `defineMachine` has them. */
export interface Releases {
  /** The release that this replica was started with. Its version is `StateMachine.version`. */
  readonly own: ReleaseId;
  /** The releases that it can run, including `own`. Fixed until the replica restarts. */
  readonly available: readonly ReleaseId[];
  /** Called after the replay, before the replica announces `own`. Makes that release durable. */
  store(): Promise<void>;
  /** Throws RSL_RELEASE_MISSING, or RSL_INCOMPATIBLE with a reason, unless `id` can run. */
  check(id: ReleaseId): void;
  /**
   * Runs release `id` from now on, on a state that it has taken over before, as in a snapshot.
   * Without an ID, the group has no release yet, and no code of the application may run in a slot.
   */
  activate(id: ReleaseId | undefined): void;
  /**
   * Lets release `id` take over the state, at the start of a slot. If that fails, undoes it, keeps
   * the active release, and returns the reason. It must fail on all replicas or on none.
   */
  switchTo(id: ReleaseId, context: SlotContext): string | undefined;
  /**
   * Takes a command that `codec.encodeCommand` returned under an earlier release, and returns what
   * to propose under the active one. Throws an RslError to fail the command.
   */
  recheck(command: Uint8Array): Uint8Array;
  /**
   * A 32-bit checksum of all writes, results and pending work of the last slot. It is read after
   * `endSlot`. It is stored in the log and compared between replicas, so it must not depend on
   * restarts, loads, queries, saves, or which results are wanted.
   */
  readonly slotChecksum: number;
  /** Names what has run after `slot`, for an error message: `the command add, migration 2`. */
  describeSlotsAfter(slot: Slot): string;
}
