import type { Member, Membership, ReplicaId, Slot } from '@rsl/core/protocol';
import type { LaggingMember } from './messages.ts';

/** Of one call of `change`. */
export interface ChangeCallOptions {
  /**
   * Asks neither for newcomers to catch up first nor for a quorum that is up. What it risks: until
   * enough of the new members have learned everything the group decides nothing; if they never do,
   * it never will again.
   */
  readonly force?: boolean;
  /** For newcomers to catch up, and for everybody to have everything; 60,000 ms unless given. */
  readonly timeoutMs?: number;
  /** Whom the change waits for, a few times a second. */
  readonly onProgress?: (waits: readonly LaggingMember[]) => void;
}

/** What a change has come to. */
export interface ChangeResult {
  /** In force from its first slot on. */
  readonly membership: Membership;
  /**
   * Members that do not yet hold everything from before, at the time-out. Until they do, removed
   * members have to stay up, and their data must not be deleted. Most often nobody.
   */
  readonly waitingFor: readonly ReplicaId[];
}

/** A member, or a replica that follows the group without being one, as this replica sees it. */
export interface GroupMember {
  readonly id: ReplicaId;
  readonly role: Member['role'] | 'non-member';
  readonly store: string;
  readonly addresses: Readonly<Record<string, string>>;
  /** The last slot that it said it has; 0: it has said nothing. */
  readonly through: Slot;
  /** How long nothing was heard of it; 0 for this replica; undefined: never. */
  readonly silentMs: number | undefined;
}

/** One moment of the group; a plain object that survives JSON. */
export interface GroupStatus {
  /** 1 for the first configuration. */
  readonly number: number;
  readonly firstSlot: Slot;
  readonly members: readonly GroupMember[];
  readonly cookie: string | undefined;
  /** See `Changed`. */
  readonly waitingFor: readonly ReplicaId[];
  /** The change that is being made; others than the leader are up to 2 s behind, 4 s at its end. */
  readonly change:
    | { readonly members: readonly ReplicaId[]; readonly lagging: readonly LaggingMember[] }
    | undefined;
}
