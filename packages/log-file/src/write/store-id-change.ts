/**
 * Changes a log's random store ID by atomically replacing the identity file. A member is identified
 * by its replica ID and its store ID, so the group then treats the replica as a new acceptor.
 * Existing segment files keep the old ID, so the next append starts a new segment.
 */
import type { RslError, StoreId } from '@rsl/core';
import type { OpenContext } from '@rsl/core/protocol';
import { generateStoreId, isOutOfSpace } from '@rsl/storage';
import { createIdentity, tempFile, encodeIdentity, identityFile } from '../format/directory.ts';
import { fileOperationError, diskFullError } from './errors.ts';
import type { FileTask } from '../format/file-system.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import type { Writer } from './writer.ts';

export interface StoreIdChange {
  readonly directory: string;
  readonly store: StoreId;
  /** Writes the new identity to a temporary file. If this fails, the log is unchanged. */
  readonly write: FileTask;
  readonly rename: FileTask;
}

export function planStoreIdChange(
  directory: string,
  context: OpenContext,
  catalog: SegmentCatalog,
): StoreIdChange {
  const store = generateStoreId(context.random);
  const formerStoreIds = [...new Set(catalog.segments.map(({ header }) => header.store))];
  const temp = tempFile(directory, /* name suffix */ 0);
  const bytes = encodeIdentity(createIdentity(context, store, formerStoreIds));
  return {
    directory,
    store,
    write: { kind: 'write', file: temp, bytes },
    rename: { kind: 'rename', from: temp, to: identityFile(directory) },
  };
}

export interface StoreIdChangeCallbacks {
  onChanged(this: void): void;
  /** The log is unchanged, and remains usable. */
  onDiskFull(this: void, error: RslError): void;
  /** The log may have either the old or the new store ID. */
  onFailed(this: void, error: RslError): void;
}

export function runStoreIdChange(
  { directory, write, rename }: StoreIdChange,
  writer: Writer,
  { onChanged, onDiskFull, onFailed }: StoreIdChangeCallbacks,
): void {
  writer.run(write, (error) => {
    if (error === undefined) {
      writer.run(rename, (cause) =>
        cause === undefined ? onChanged() : onFailed(fileOperationError(directory, cause)),
      );
    } else if (isOutOfSpace(error)) onDiskFull(diskFullError(directory, error));
    else onFailed(fileOperationError(directory, error));
  });
}
