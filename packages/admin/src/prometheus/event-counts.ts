/** Counts the events that the replica itself has no counter for. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { SnapshotMessage } from '@rsl/snapshot';
import type { AdminTarget } from '../api.ts';

export type EventCounts = ReturnType<typeof countEvents>;

/** Returns counts that keep growing until the replica stops. */
export function countEvents(replica: AdminTarget['replica']) {
  const { group, leader: firstLeader } = replica.status();
  let leader = firstLeader;
  const snapshots = { saved: 0, 'save-failed': 0, copied: 0, loaded: 0, quarantined: 0 };
  const counts = { leaderChanges: leader === undefined ? 0 : 1, snapshots };
  const onLeader = (id: number | undefined): void => {
    if (id !== undefined && id !== leader) counts.leaderChanges++;
    leader = id;
  };
  replica.on('leading', () => onLeader(replica.id));
  replica.on('following', (event) => onLeader(event.leader));
  const onSnapshot = (published: unknown): void => {
    const message = published as SnapshotMessage;
    if (message.group === group && message.replica === replica.id && message.kind in snapshots)
      snapshots[message.kind as keyof typeof snapshots]++;
  };
  if (!replica.ended.aborted) subscribe('rsl:snapshot', onSnapshot);
  replica.ended.addEventListener('abort', () => unsubscribe('rsl:snapshot', onSnapshot));
  return counts;
}
