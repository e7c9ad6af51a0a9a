/** The error for a decided slot that the log does not return, shared by all readers of the log. */
import type { Slot } from '../paxos/slot.ts';
import { CorruptionError } from './errors.ts';

export const missingSlotError = (slot: Slot): CorruptionError =>
  new CorruptionError('log', 0, `slot ${slot} is recorded as decided, but its value is missing`);
