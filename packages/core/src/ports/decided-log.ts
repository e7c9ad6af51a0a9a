/** The interface through which offline tools read a log, without a running replica. */
import type { OutcomesRecord, RecordedDivergence } from '../paxos/log-record.ts';
import type { GroupId, Membership, ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Value } from '../paxos/value.ts';

/** What a group did with an executed slot. */
export interface SlotRecord {
  /** The checksum of the slot's results, effects and writes, or 0 if it is unknown. */
  readonly outcomes: number;
  /** True if an operator excluded the slot, so that a replay must not execute it. */
  readonly isSkipped: boolean;
  /** The JavaScript runtime and the processor that executed the slot, if known. */
  readonly runtime?: string;
}

/** A read-only view of a log's decided slots. See `openDecidedLog` in `@rsl/log-file/inspect`. */
export interface DecidedLog {
  /** A human-readable location, such as a directory path. */
  readonly location: string;
  /** The name of the group. */
  readonly name: string;
  /** The replica that owns the log. */
  readonly replica: ReplicaId;
  /** The latest configuration, or undefined if the log has none yet. */
  readonly membership: Membership | undefined;
  /** The group's first configuration, or undefined if this replica did not help create it. */
  readonly firstMembership: Membership | undefined;
  /** The ID of the group that the replica belongs to or has agreed to create, if any. */
  readonly group: GroupId | undefined;
  /** The first slot that has not been truncated. */
  readonly firstSlot: Slot;
  /** The last slot that this log shows to be decided. Other replicas may know of later ones. */
  readonly decidedThrough: Slot;
  /** The slots that an operator excluded with the `skip` option. A replay must not execute them. */
  readonly skippedSlots: readonly Slot[];
  /**
   * The intact `outcomes` records from `firstSlot` on, against which a replay can be verified. They
   * are in no particular order, and may include duplicates.
   */
  readonly outcomes: readonly OutcomesRecord[];
  /** Set if the replica has recorded a divergence that is still unresolved. */
  readonly divergence?: RecordedDivergence | undefined;
  /**
   * Calls `visit` in order for the slots `from` … `to`, which must be decided, and awaits each
   * call. `visit` may keep the value's bytes. Rejects with RSL_LOG_TRUNCATED if a slot is below
   * `firstSlot` or is truncated during the read, with RSL_LOG_CORRUPT if the log is corrupt, and
   * with RSL_OVERLOADED if the read would need to buffer more than 256 MiB. A log that has no
   * `outcomes` and `skippedSlots`, such as an archive, passes each slot's `record` instead.
   */
  read(
    from: Slot,
    to: Slot,
    visit: (slot: Slot, value: Value, record?: SlotRecord) => void | Promise<void>,
  ): Promise<void>;
}
