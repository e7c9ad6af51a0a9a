/** Warns about options of `startNode` that are valid, but have no effect on this node. */
import type { Logger, PeerAddress, ReplicaStatus } from '@rsl/core';
import type { NodeOptions } from './api.ts';
import type { Network } from './network.ts';
import { hasMethod } from './options.ts';

/** `status` is that of the replica at its start, so it lists the members that were stored. */
export function warnOfIgnoredOptions(
  options: NodeOptions,
  context: {
    readonly members: readonly PeerAddress[];
    readonly network: Pick<Network, 'clients'>;
    readonly status: Pick<ReplicaStatus, 'members'>;
    readonly logger: Logger;
  },
): void {
  const { logger, members, network, status } = context;
  const warn = (option: string, reason: string): void =>
    logger.warn({ event: 'ignored-option', option }, `ignoring \`${option}\`: ${reason}`);
  if (network.clients === undefined) {
    const reason = 'this node serves no clients';
    if (options.users !== undefined) warn('users', reason);
    if (Object.keys(options.clients ?? {}).length > 0)
      warn('clients', `${reason}, because it has no client address`);
  }
  if (options.checks !== undefined && hasMethod(options.machine, 'execute'))
    warn('checks', 'it applies only to a definition from defineMachine');
  const hasDefaultListener = network.clients !== undefined && !hasMethod(options.clients, 'open');
  if (
    options.allowPlaintext === true &&
    hasMethod(options.transport, 'open') &&
    !hasDefaultListener
  )
    warn('allowPlaintext', 'it does not apply to a replaced `transport` or `clients`');
  const idsOf = (list: readonly PeerAddress[]): string => list.map(({ id }) => id).join(', ');
  const [listed, stored] = [idsOf(members), idsOf(status.members)];
  const isMember = status.members.some(({ id }) => id === options.id);
  if (!isMember || listed === '' || listed === stored) return;
  logger.warn(
    { event: 'ignored-option', option: 'members' },
    `the list of members has the IDs ${listed}, but the stored members are ${stored}; the list ` +
      'adds or removes nobody, so correct it, or use node.members or `rsl-server members`',
  );
}
