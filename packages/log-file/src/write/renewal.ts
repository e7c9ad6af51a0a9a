/**
 * Changes a log's store ID without rewriting its records. One rename replaces the identity file.
 * Existing segments keep the old ID in their headers, and the next append starts a new segment.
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
  /** Writes the new identity to a temporary file. If this fails, the log is unchanged. */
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
  const temp = draftFile(directory, 0);
  const bytes = encodeIdentity(createIdentity(context, store, formerly));
  return {
    directory,
    store,
    write: { kind: 'write', file: temp, bytes },
    rename: { kind: 'rename', from: temp, to: identityFile(directory) },
  };
}

export interface RenewalCallbacks {
  onRenewed(this: void): void;
  /** The log is unchanged, and remains usable. */
  onRefused(this: void, error: RslError): void;
  /** The log may have either the old or the new store ID. */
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
