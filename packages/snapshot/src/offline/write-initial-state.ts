/** Writes an initial state: a snapshot that a new group starts from instead of an empty state. */
import { toInitialStateImage } from '@rsl/core/internal';
import type { GroupId, Slot } from '@rsl/core';
import { checkInteger, emptyMembership, type InitialState, noGroup } from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import { skippedSlotCount } from '../restored-slots.ts';
import { writeSnapshot } from './write-snapshot.ts';

/** The new replica that receives an initial state. */
export interface RestoreTarget {
  /** The replica's snapshot directory. It may hold only what the same call has written before. */
  readonly to: string;
  /** The name of the new group. It is a distinct group even if it reuses the old name. */
  readonly group: string;
  /**
   * The new group's log starts at `slot + 1`: at least the state's own slot, and at most 2^52.
   * Defaults to the state's slot plus 10^12 if a group saved the state, so that the new group does
   * not reuse that group's slots, session IDs or fencing tokens. Set it only to replace a group
   * that was itself restored from this backup or a later one: add 10^12 to that group's slot.
   */
  readonly slot?: Slot;
}

/** The highest `RestoreTarget.slot`. It leaves half of the safe integers for the new group. */
const targetSlotMax = 2 ** 52;

/** The initial state that was written for a new replica. */
export interface RestoredBackup {
  /** The slot and digest. Group creation requires the same ones on all initial members. */
  readonly initialState: InitialState;
  /** The size of the snapshot's content. */
  readonly bytes: number;
  /** The path of the snapshot file. */
  readonly location: string;
}

export interface SourceState {
  /** The group that the state came from, if known. */
  readonly from: GroupId | undefined;
  readonly slot: Slot;
  /**
   * True if the state is already an initial state. Its slot is then kept by default, so that a copy
   * for another member is identical to the original.
   */
  readonly isInitial: boolean;
  /** Streams the serialized state. */
  readonly image: () => AsyncIterable<Uint8Array>;
  /** Replaces the state machine's part of the serialized state. */
  readonly body?: NonNullable<Parameters<typeof toInitialStateImage>[1]>['body'];
  readonly onWritten?: ((bytes: number) => void) | undefined;
}

/**
 * Writes the source state to `target` as the initial snapshot of a new group. The snapshot lists no
 * members. It holds the old group's ID, so that the new group can record where it came from.
 */
export async function writeInitialState(
  target: RestoreTarget,
  { body, from = noGroup, image, isInitial, onWritten, slot: sourceSlot }: SourceState,
): Promise<RestoredBackup> {
  const { group, slot = isInitial ? sourceSlot : sourceSlot + skippedSlotCount, to } = target;
  // Reject a slot below `sourceSlot`. The state contains slot numbers, for example in session IDs,
  // and the new group must not reuse them.
  checkInteger('slot', slot, sourceSlot, Math.max(sourceSlot, targetSlotMax));
  const descriptor = { slot, membership: { ...emptyMembership, group: from }, layout: imageLayout };
  const { meta, location } = await writeSnapshot({
    directory: to,
    group,
    descriptor,
    onWritten,
    image: () => toInitialStateImage(image(), { slot, body }),
  });
  const source = from === noGroup ? {} : { from };
  return { initialState: { slot, digest: meta.digest, ...source }, bytes: meta.bytes, location };
}
