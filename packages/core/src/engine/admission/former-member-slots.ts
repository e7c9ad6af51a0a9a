/** Limits the catch-up between this replica and a former member to the slots before its removal. */
import type { Membership } from '../../paxos/membership.ts';
import type { LearnReply } from '../../paxos/messages.ts';

/** Returns undefined if the reply concerns only slots of `membership`. */
export function withEarlierSlotsOnly(
  reply: LearnReply,
  { firstSlot }: Membership,
): LearnReply | undefined {
  if (reply.fromSlot >= firstSlot) return undefined;
  const values = reply.values.slice(0, firstSlot - reply.fromSlot);
  return { ...reply, values, decidedThrough: Math.min(reply.decidedThrough, firstSlot - 1) };
}
