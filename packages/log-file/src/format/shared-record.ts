/** The bookkeeping records that only a shared log contains: owners, truncations and lost values. */
import type { Ballot, ReplicaId, Slot, StoreId } from '@rsl/core/protocol';

/** Marks a directory's identity as that of a shared log. No real replica has ID 0. */
export const sharedIdentity = { group: 'many groups', self: 0 };

/** Describes an owner: one replica of one replica group that stores records in a shared log. */
export interface OwnerEntry {
  readonly group: string;
  readonly replica: ReplicaId;
  /** A change of store ID starts a new incarnation at this point of the log. */
  readonly store: StoreId;
  readonly firstSlot: Slot;
  /** The number of the last append group that this owner appended. */
  readonly position: number;
  /** True if the files were copied after the store was created or last renewed. */
  readonly copied: boolean;
}

export type SharedRecord =
  | { readonly kind: 'owner'; readonly owner: OwnerEntry }
  | { readonly kind: 'first-slot'; readonly slot: Slot }
  /** Preserves the ballot of an unreadable vote after its segment is reclaimed. */
  | { readonly kind: 'lost-vote'; readonly slot: Slot; readonly ballot: Ballot }
  | { readonly kind: 'lost-decided'; readonly slot: Slot };

export const ownerKind = 10;
export const firstSlotKind = 11;
export const lostVoteKind = 12;
export const lostDecidedKind = 13;

export const encodeOwner = (entry: OwnerEntry): Uint8Array =>
  Buffer.from(JSON.stringify(entry), 'utf8');

/** Returns undefined if the bytes are malformed. */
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
