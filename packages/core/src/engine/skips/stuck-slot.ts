/** What an operator reads about a slot in which a process hangs or has ended. */
import type { ReplicaId } from '../../paxos/membership.ts';
import type { UnfinishedSlot } from '../../ports/slot-watchdog.ts';

/** Returns a text such as `slot 7, in add, at parse (/app/tags.js:12:3)`. */
export const describePlace = ({
  handler,
  place,
  slot,
}: Pick<UnfinishedSlot, 'handler' | 'place' | 'slot'>): string =>
  `slot ${slot}${handler && `, in ${handler}`}${place && `, at ${place}`}`;

export const describeStuckSlot = (member: ReplicaId, unfinished: UnfinishedSlot): string =>
  `member ${member} waits, because its process has ended twice in ${describePlace(unfinished)}. ` +
  'If the slot needs more memory, stack or time (slotTimeoutMs), give the member more and ' +
  'restart it. Otherwise run `rsl skip`, and then deploy a fix';
