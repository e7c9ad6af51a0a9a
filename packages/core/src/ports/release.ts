/**
 * The interface through which the library checks a state machine's code against its group, so that
 * a deploy can neither change history nor stop the group. See docs/guide/upgrades.md.
 */
import type { GroupSettings } from '../codec/group-settings.ts';
import type { Manifest } from '../codec/manifest.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Heap } from './heap.ts';
import type { Logger } from './logger.ts';

/** The circumstances of `Release.rehearseUpgrade`. */
export interface RehearsalContext {
  /** The last executed slot, and the replicated time in Unix milliseconds. */
  readonly slot: Slot;
  readonly timeMs: number;
  /** The heap that holds the state, if it can be measured. */
  readonly heap: Heap | undefined;
  readonly logger: Logger;
}

/** Describes the code of a state machine. A machine from `defineMachine` has one. */
export interface Release {
  /** Returns what the code defines for a group that runs application `version`. */
  manifestAt(version: number): Manifest;
  /**
   * Called before a slot that changes the group's settings, and before a snapshot is loaded. From
   * then on, the machine must use only what `settings.manifest` lists, if there is a manifest yet.
   * Throws RSL_INCOMPATIBLE if the code contradicts the manifest's requirements.
   */
  onGroupSettings(settings: GroupSettings): void;
  /**
   * Maps each feature that the group cannot add yet to the reason, such as `member 2 lacks it`. The
   * machine can then refuse a call before it enters the log.
   */
  onBlockedFeatures(reasons: ReadonlyMap<string, string>): void;
  /**
   * Called after the replay, before the replica joins its group. Tries the code that the group has
   * yet to run, such as a migration, on a copy of the state. Rejects with RSL_UPGRADE_FAILED.
   */
  rehearseUpgrade(context: RehearsalContext): Promise<void>;
  /**
   * Called when a member has restarted, and so may run other code. The next proposal, and the
   * next few calls of each command, should be *audited*: their results are withheld until a quorum
   * has the same checksums for their slots.
   */
  startAudits(): void;
  /** Called for each proposal. True if it must be audited, given the commands just encoded. */
  takeAuditRequest(): boolean;
  /**
   * A 32-bit checksum of all writes, results and effects of the last slot, including those of its
   * hooks. It is read after `endSlot`. It is stored in the log and compared between replicas, so it
   * must not depend on restarts, loads, queries, saves, or which results are wanted.
   */
  readonly slotChecksum: number;
  /** Names what has run after `slot`, for an error message: `the command add, migration 2`. */
  describeSlotsAfter(slot: Slot): string;
}
