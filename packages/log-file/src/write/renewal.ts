/**
 * A new name for a store that keeps what it has (S2). Nothing in the log is written again: the
 * identity is replaced by one rename, and a segment whose header has another name than that is of a
 * former life. What is stored from then on begins a segment under the new name.
 */
import type { RslError } from '@rsl/core';
import type { PortContext, StoreId } from '@rsl/core/protocol';
import { generateStoreId } from '@rsl/storage';
import { draftFile, encodeIdentity, identityFile, isDiskFullCode } from '../format/directory.ts';
import { fileOperationError, diskFullError } from './errors.ts';
import type { FileTask } from '../format/file-system.ts';
import type { SegmentCatalog } from '../read/segment-catalog.ts';
import type { Writer } from './writer.ts';

export interface RenewalPlan {
  readonly directory: string;
  readonly store: StoreId;
  /** First this: if there is no room for it, nothing has changed. */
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
  const bytes = encodeIdentity(context, store, formerly);
  return {
    directory,
    store,
    write: { kind: 'write', file: draft, bytes },
    rename: { kind: 'rename', from: draft, to: identityFile(directory) },
  };
}

export interface RenewalCallbacks {
  onRenewed(this: void): void;
  /** Nothing has changed: there is no room. */
  onRefused(this: void, error: RslError): void;
  /** The store has the one name or the other. */
  onFailed(this: void, error: RslError): void;
}

export function performRenewal(
  { directory, write, rename }: RenewalPlan,
  writer: Writer,
  { onRenewed, onRefused, onFailed }: RenewalCallbacks,
): void {
  writer.run(write, (error) => {
    if (error !== undefined) {
      if (isDiskFullCode(error.code)) onRefused(diskFullError(directory, error));
      else onFailed(fileOperationError(directory, error));
    } else
      writer.run(rename, (cause) =>
        cause === undefined ? onRenewed() : onFailed(fileOperationError(directory, cause)),
      );
  });
}
