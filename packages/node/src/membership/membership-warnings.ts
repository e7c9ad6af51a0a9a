/** Logs what an operator must do if the group's configuration does not match this node. */
import type { EventEmitter } from 'node:events';
import type { Logger, PeerAddress, Replica, ReplicaEvents } from '@rsl/core';

export function warnOfMembership(
  replica: Pick<Replica, 'barrier' | 'ended' | 'id' | 'status'> & EventEmitter<ReplicaEvents>,
  listed: readonly PeerAddress[],
  logger: Logger,
): void {
  logUntilMember(replica, logger);
  void warnOfMemberListMismatch(replica, listed, logger);
}

function logUntilMember(
  replica: Pick<Replica, 'status'> & EventEmitter<ReplicaEvents>,
  logger: Logger,
): void {
  let checkedConfiguration = 0;
  let wasMember = false;
  const check = (): void => {
    const { configuration, members, self, store } = replica.status();
    if (configuration === checkedConfiguration) return;
    checkedConfiguration = configuration;
    // A node that was a member has been removed, and will stop.
    wasMember ||= members.some(({ id }) => id === self);
    // Log at `info` level, because this is normal while the node is being added.
    if (!wasMember) logger.info({ event: 'non-voter', store }, 'this node is not a member yet');
  };
  replica.on('configuration', check);
  check();
}

const learnTimeoutMs = 2_000;

/**
 * Waits briefly for the node to learn of membership changes that were made while it was down. Call
 * this before comparing the options with the configuration. Without a quorum, the wait times out
 * and the node keeps its stored configuration.
 */
export async function waitForLatestConfiguration(replica: Pick<Replica, 'barrier'>): Promise<void> {
  await replica.barrier('linearizable', { timeoutMs: learnTimeoutMs }).catch(() => {});
}

/**
 * Warns if this node is a member, but its `members` option disagrees with the group's configuration
 * about the other members' IDs.
 */
async function warnOfMemberListMismatch(
  replica: Pick<Replica, 'barrier' | 'ended' | 'id' | 'status'>,
  listed: readonly PeerAddress[],
  logger: Logger,
): Promise<void> {
  const idsOf = (list: readonly PeerAddress[]): string => list.map(({ id }) => id).join(', ');
  const isOther = ({ id }: PeerAddress): boolean => id !== replica.id;
  const isListWrong = (): boolean => {
    const { members } = replica.status();
    const isMember = members.some(({ id }) => id === replica.id);
    if (listed.length === 0 || !isMember) return false;
    return idsOf(listed.filter(isOther)) !== idsOf(members.filter(isOther));
  };
  if (!isListWrong()) return;
  await waitForLatestConfiguration(replica);
  if (replica.ended.aborted || !isListWrong()) return;
  logger.warn(
    { event: 'ignored-option', option: 'members' },
    `the list of members has the IDs ${idsOf(listed)}, but the stored members are ` +
      `${idsOf(replica.status().members)}; correct the list, or change the membership ` +
      'with node.members or `rsl members`',
  );
}
