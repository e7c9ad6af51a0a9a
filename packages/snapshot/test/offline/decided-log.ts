/** Adapts a `StandaloneLog` for the offline tools. */
import type { GroupId, Membership } from '@rsl/core';
import type { DecidedLog } from '@rsl/core/protocol';
import type { StandaloneLog } from '@rsl/fixtures/core/standalone-machine.ts';

export const membershipOf = (group: GroupId): Membership => ({
  group,
  number: 1,
  firstSlot: 1,
  members: [{ id: 1, store: '0123456789abcdef', role: 'voter', addresses: { tcp: 'a:1' } }],
  previous: [],
});

/** Presents the log as if it had been read from disk, with every slot decided. */
export function toDecidedLog(log: StandaloneLog, group = 'feedfacefeedface'): DecidedLog {
  const membership = membershipOf(group);
  const { firstSlot, lastSlot: decidedThrough } = log;
  return {
    location: 'here',
    name: 'tested',
    replica: 1,
    membership,
    firstMembership: membership,
    group,
    firstSlot,
    decidedThrough,
    skippedSlots: [],
    outcomes: [],
    read: async (from, to, onValue) => {
      for (const { slot, value } of await log.read(from, to)) await onValue(slot, value);
    },
  };
}
