/** Logs the node's events. Each line has an `event` field for tools to match on. */
import type { Logger, StateMachine } from '@rsl/core';
import type { RslNode } from '@rsl/node';

export function logNodeEvents(node: RslNode<StateMachine>, logger: Logger): void {
  const { store, configuration, executedThrough, log } = node.status();
  const fields = { event: 'open', store, configuration, executedThrough, log: log.mode };
  logger.info(fields, 'log opened');
  node.on('leading', ({ ballot }) => {
    logger.info({ event: 'leading', ballot }, 'became leader');
  });
  node.on('recovered', ({ ballot }) => {
    logger.info({ event: 'recovered', ballot }, 'executed all slots from previous leaders');
  });
  node.on('following', ({ cookie, leader }) => {
    logger.info({ event: 'following', leader, cookie }, 'became follower');
  });
  node.on('configuration', ({ membership }) => {
    const { number, group } = membership;
    const members = membership.members.map(({ id }) => id);
    logger.info({ event: 'configuration', number, group, members }, 'configuration applied');
  });
}
