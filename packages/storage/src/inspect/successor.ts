/**
 * When a group permanently loses its majority, disaster recovery starts a new group, the
 * *successor*, from one member's state. It then marks that member's log as abandoned, and records
 * the successor there.
 */
import { RslError, type Slot } from '@rsl/core';
import { fieldsOf, isNatural } from '../json-fields.ts';

/** Describes the new group that disaster recovery created from an abandoned log. */
export interface Successor {
  /** The last slot of the old group that is included in the new group's starting snapshot. */
  readonly slot: Slot;
  /** The SHA-256 of that snapshot's contents. The new group's membership also records it. */
  readonly digest: string;
  /** Where to find the new group, as text for error messages. */
  readonly where: string;
}

/** Checks a successor that was parsed from JSON. Returns undefined if it is malformed. */
export function parseSuccessor(parsed: unknown): Successor | undefined {
  const { slot, digest, where } = fieldsOf(parsed);
  if (!isNatural(slot) || typeof digest !== 'string' || typeof where !== 'string') return undefined;
  return { slot, digest, where };
}

export function abandonedStoreError(directory: string, successor: Successor): RslError {
  const { digest, slot, where } = successor;
  return new RslError(
    'RSL_WRONG_STORE',
    `${directory} was abandoned when its group lost its majority; its state through slot ${slot} ` +
      `continues as a new group in ${where} (digest ${digest.slice(0, 16)}…); start that group, ` +
      'then give this replica an empty directory and add it as a new member',
  );
}
