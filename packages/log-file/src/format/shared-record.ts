/** The bookkeeping records that occur only in a log shared by the replicas of several groups. */
import type { Ballot, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';

/** A shared log's identity file holds these placeholders instead of a group name and replica ID. */
export const sharedIdentity = { group: 'many groups', self: 0 };

/** Describes an owner: a replica that has records in the log. The keys are stored as JSON. */
export interface OwnerEntry {
  readonly group: string;
  readonly replica: ReplicaId;
  /** The random ID of one incarnation of the owner's log. A new ID takes effect at this record. */
  readonly store: StoreId;
  readonly firstSlot: Slot;
  /** The number of the owner's last write group (atomic append). Used to detect rollbacks. */
  readonly position: number;
  /** True if the log's files were copied or restored since the owner got this store ID. */
  readonly copied: boolean;
}

export type SharedRecord =
  | { readonly kind: 'owner'; readonly owner: OwnerEntry }
  | { readonly kind: 'first-slot'; readonly slot: Slot }
  /** Written when compaction finds a vote's value corrupt, to preserve the slot and ballot. */
  | { readonly kind: 'lost-vote'; readonly slot: Slot; readonly ballot: Ballot }
  | { readonly kind: 'lost-decided'; readonly slot: Slot };

export const ownerKind = 11;
export const firstSlotKind = 12;
export const lostVoteKind = 13;
export const lostDecidedKind = 14;

export const encodeOwner = (entry: OwnerEntry): Uint8Array =>
  Buffer.from(JSON.stringify(entry), 'utf8');

export function decodeOwner(bytes: Uint8Array): OwnerEntry | undefined {
  let parsed: unknown;
  try {
    parsed = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
  if (typeof parsed !== 'object' || parsed === null) return undefined;
  const { group, replica, store, firstSlot, position, copied } = parsed as Record<string, unknown>;
  if (typeof group !== 'string' || !isNatural(replica)) return undefined;
  if (typeof copied !== 'boolean') return undefined;
  if (typeof store !== 'string' || !/^[0-9a-f]{16}$/.test(store)) return undefined;
  if (!isNatural(firstSlot) || firstSlot < 1 || !isNatural(position)) return undefined;
  return { group, replica, store, firstSlot, position, copied };
}

const isNatural = (value: unknown): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0;
