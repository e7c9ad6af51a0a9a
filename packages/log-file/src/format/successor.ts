/** Where a group went on that had lost its majority for good (S9). */
import { StorageError } from '@rsl/core';
import type { Slot } from '@rsl/core/protocol';

/** The state that the new group begins with. */
export interface Successor {
  /** The last slot of the old group that counts. */
  readonly slot: Slot;
  /** SHA-256 of the state's image: `founding` of the new group's membership says it, too. */
  readonly digest: string;
  /** For people: where the new group began. */
  readonly where: string;
}

/** Of a parsed identity; its checksum says whether it is as it was written. */
export function parseSuccessor({
  successor,
}: {
  readonly successor?: unknown;
}): Successor | undefined {
  if (typeof successor !== 'object' || successor === null) return undefined;
  const { slot, digest, where } = successor as Successor;
  return { slot, digest, where };
}

export function abandonedStoreError(
  directory: string,
  { digest, slot, where }: Successor,
): StorageError {
  const what = `${directory} was given up with its group, which had lost its majority`;
  const went = `what it had through slot ${slot} went on as a new group, from ${where}`;
  const advice = 'start that one; to have this replica back, add it there with an empty directory';
  return new StorageError(
    'RSL_WRONG_STORE',
    `${what}; ${went} (state ${digest.slice(0, 16)}…); ${advice}`,
  );
}
