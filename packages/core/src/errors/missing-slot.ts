/** The error that any reader of the log throws when the value of a decided slot is missing. */
import type { Slot } from '../paxos/slot.ts';
import { CorruptionError } from './errors.ts';

const unknownOffset = 0;

export const missingSlotError = (slot: Slot): CorruptionError =>
  new CorruptionError(
    'log',
    unknownOffset,
    `slot ${slot} is recorded as decided, but its value is missing`,
  );
