/**
 * Gives a store a new ID without rewriting its log. One rename replaces the identity file; segments
 * with another ID then belong to a former incarnation, and the next append starts a new segment.
 */
import type { RslError } from '@rsl/core';
import type { PortContext, StoreId } from '@rsl/core/protocol';
import { generateStoreId } from '@rsl/storage';
import {
  createIdentity,
  draftFile,
  encodeIdentity,
  identityFile,
  isDiskFullCode,
} from '../format/directory.ts';
import { fileOperationError, diskFullError } from './errors.ts';
import type { FileTask } from '../format/file-system.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import type { Writer } from './writer.ts';

export interface RenewalPlan {
  readonly directory: string;
  readonly store: StoreId;
  /** Runs first. If it fails, the store is unchanged. */
  readonly write: FileTask;
  readonly rename: FileTask;
}

export function planRenewal(
  directory: string,
  context: PortContext,
  state: SegmentCatalog,
): RenewalPlan {
  const store = generateStoreId(context.random);
  const formerly = [...new Set(state.segments.map(({ header }) => header.store))];
  const draft = draftFile(directory, 0);
  const bytes = encodeIdentity(createIdentity(context, store, formerly));
  return {
    directory,
    store,
    write: { kind: 'write', file: draft, bytes },
    rename: { kind: 'rename', from: draft, to: identityFile(directory) },
  };
}

export interface RenewalCallbacks {
  onRenewed(this: void): void;
  /** The disk is full, and the store is unchanged. */
  onRefused(this: void, error: RslError): void;
  /** The store may have either the old or the new ID. */
  onFailed(this: void, error: RslError): void;
}

export function performRenewal(
  { directory, write, rename }: RenewalPlan,
  writer: Writer,
  { onRenewed, onRefused, onFailed }: RenewalCallbacks,
): void {
  writer.run(write, (error) => {
    if (error === undefined) {
      writer.run(rename, (cause) =>
        cause === undefined ? onRenewed() : onFailed(fileOperationError(directory, cause)),
      );
    } else if (isDiskFullCode(error.code)) onRefused(diskFullError(directory, error));
    else onFailed(fileOperationError(directory, error));
  });
}
