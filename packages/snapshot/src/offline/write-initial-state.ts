import {
  type InitialState,
  toInitialStateImage,
  type GroupId,
  noGroup,
  emptyMembership,
  type ReplicaId,
  type Slot,
} from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import { writeSnapshot } from './write-snapshot.ts';

/** Who is to begin with a state. */
export interface RestoreTarget {
  /** Directory of the new replica's snapshots: empty, or none yet. */
  readonly to: string;
  /** The new group's name; it may be that of the old one, and is another group all the same. */
  readonly group: string;
  /** The new replica. */
  readonly self: ReplicaId;
}

/** What a replica will begin with. */
export interface RestoredBackup {
  /** The same on every first member, or they form no group. */
  readonly initialState: InitialState;
  /** Of the content. */
  readonly bytes: number;
  readonly location: string;
}

/** The state of a group after a slot. */
export interface SourceState {
  /** Undefined: it is not known. */
  readonly from: GroupId | undefined;
  readonly slot: Slot;
  readonly image: () => AsyncIterable<Uint8Array>;
}

/**
 * A snapshot of no group yet, which names the one whose state it is: the group that is formed on it
 * says so for ever (S9).
 */
export async function writeInitialState(
  { group, self, to }: RestoreTarget,
  { from = noGroup, image, slot }: SourceState,
): Promise<RestoredBackup> {
  const descriptor = { slot, membership: { ...emptyMembership, group: from }, layout: imageLayout };
  const { meta, location } = await writeSnapshot({
    directory: to,
    group,
    self,
    descriptor,
    image: () => toInitialStateImage(image()),
  });
  const known = from === noGroup ? {} : { from };
  return { initialState: { slot, digest: meta.digest, ...known }, bytes: meta.bytes, location };
}
