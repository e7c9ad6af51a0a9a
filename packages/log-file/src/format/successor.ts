/** Points an abandoned store to the new group that took over after a permanent loss of quorum. */
import { StorageError } from '@rsl/core';
import type { Slot } from '@rsl/core/protocol';

/** Describes the new group that continues from an abandoned store's state. */
export interface Successor {
  /** The last slot of the old group that the new group's initial state includes. */
  readonly slot: Slot;
  /** SHA-256 of the initial state's image, as also recorded in the new group's membership. */
  readonly digest: string;
  /** A human-readable location of the new group. */
  readonly where: string;
}

/** Copies the fields of a parsed identity without validation; the caller checks the checksum. */
export function parseSuccessor({ successor }: { successor?: unknown }): Successor | undefined {
  if (typeof successor !== 'object' || successor === null) return undefined;
  const { slot, digest, where } = successor as Successor;
  return { slot, digest, where };
}

export function abandonedStoreError(directory: string, successor: Successor): StorageError {
  const { digest, slot, where } = successor;
  return new StorageError(
    'RSL_WRONG_STORE',
    `${directory} was abandoned when its group lost its majority; its state through slot ${slot} ` +
      `continues as a new group in ${where} (digest ${digest.slice(0, 16)}…); start that group, ` +
      'and add this replica to it with an empty directory',
  );
}
