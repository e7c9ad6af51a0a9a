/**
 * The snapshot of slot 0, which holds the state of a state machine that has executed nothing.
 *
 * A state machine that persists its own state can be reset only by loading a snapshot. Its replica
 * therefore saves this one before it executes anything, and keeps it until newer snapshots take its
 * place. It belongs to no group, and is never served to a peer or used as a backup.
 */
import { emptyMembership, type SnapshotDescriptor } from '@rsl/core/protocol';
import { imageLayout } from './image-layout.ts';

export const emptyStateDescriptor: SnapshotDescriptor = {
  slot: 0,
  membership: emptyMembership,
  layout: imageLayout,
};

export const isEmptyState = ({ slot }: SnapshotDescriptor): boolean => slot === 0;
