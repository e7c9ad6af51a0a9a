/** Writes an initial state: a snapshot that a new group starts from instead of an empty state. */
import {
  type InitialState,
  toInitialStateImage,
  type GroupId,
  noGroup,
  emptyMembership,
  type Slot,
} from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import { writeSnapshot } from './write-snapshot.ts';

/** The new replica that receives an initial state. */
export interface RestoreTarget {
  /** The replica's snapshot directory. It must be empty or not exist. */
  readonly to: string;
  /** The name of the new group. It is a distinct group even if it reuses the old name. */
  readonly group: string;
}

/** The initial state that was written for a new replica. */
export interface RestoredBackup {
  /** The slot and digest. Bootstrap fails unless they are identical on all initial members. */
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
  /** Returns the serialized state, which is called an image. */
  readonly image: () => AsyncIterable<Uint8Array>;
}

/** The snapshot's membership holds only the old group's ID, so that the new group can record it. */
export async function writeInitialState(
  { group, to }: RestoreTarget,
  { from = noGroup, image, slot }: SourceState,
): Promise<RestoredBackup> {
  const descriptor = { slot, membership: { ...emptyMembership, group: from }, layout: imageLayout };
  const { meta, location } = await writeSnapshot({
    directory: to,
    group,
    descriptor,
    image: () => toInitialStateImage(image()),
  });
  const source = from === noGroup ? {} : { from };
  return { initialState: { slot, digest: meta.digest, ...source }, bytes: meta.bytes, location };
}
