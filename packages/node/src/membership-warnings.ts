/** Logs what an operator must do if the group's configuration does not match this node. */
import type { EventEmitter } from 'node:events';
import type { Logger, Replica, ReplicaEvents } from '@rsl/core';

export interface ListedNode {
  /** Whether this node, if started without data, would create a group of only itself. */
  readonly bootstrapsAlone: boolean;
}

export function logMembershipProblems(
  replica: Pick<Replica, 'status'> & EventEmitter<ReplicaEvents>,
  { bootstrapsAlone }: ListedNode,
  logger: Logger,
): void {
  let checkedConfiguration = 0;
  let wasMember = false;
  const check = (): void => {
    const { configuration, members, self, store } = replica.status();
    if (configuration === checkedConfiguration) return;
    checkedConfiguration = configuration;
    const member = members.find(({ id }) => id === self);
    if (member === undefined) {
      if (wasMember) return; // The node was removed, and will stop.
      // If no change is adding the node, the group refuses it, and the replica raises an alarm.
      return logger.info({ event: 'non-voter', store }, 'this node is not a member yet');
    }
    wasMember = true;
    if (bootstrapsAlone && members.length > 1) {
      logger.warn(
        { event: 'stale-members' },
        'the group has grown, but the `members` option lists only this node, which could create ' +
          'a second group after losing its data; list the other members, or pass bootstrap: false',
      );
    }
    // A member can vote only with the store (the log on its disk) that the configuration lists.
    if (member.store !== store) {
      logger.warn(
        { event: 'non-voter', store, memberStore: member.store },
        'the data of this member was lost or copied, so it does not vote until it is renewed; if ' +
          `the leader does not do that, renew member ${self} with node.members.renew() or ` +
          '`rsl-server members renew`',
      );
    }
  };
  replica.on('configuration', check);
  check();
}
