/** Restricts catch-up to or from a former member to the slots before the current configuration. */
import type { Membership } from '../../paxos/membership.ts';
import type { LearnReply } from '../../paxos/messages.ts';

/** Trims `reply` to the slots before the configuration began. Returns undefined if none remain. */
export function trimToEarlierConfigurations(
  reply: LearnReply,
  { firstSlot }: Membership,
): LearnReply | undefined {
  if (reply.fromSlot >= firstSlot) return undefined;
  const values = reply.values.slice(0, firstSlot - reply.fromSlot);
  return { ...reply, values, decidedThrough: Math.min(reply.decidedThrough, firstSlot - 1) };
}
