/** Logs replica events. Each line has an `event` field for tools to match on. */
import type { Logger, Replica } from '@rsl/core';

export function logReplicaEvents(replica: Replica, logger: Logger): void {
  const { store, configuration, executedThrough, log } = replica.status();
  const fields = { event: 'open', store, configuration, executedThrough, log: log.mode };
  logger.info(fields, 'log opened');
  replica.on('leading', ({ ballot }) => {
    logger.info({ event: 'leading', ballot }, 'became leader');
  });
  replica.on('recovered', ({ ballot }) => {
    logger.info({ event: 'recovered', ballot }, 'executed all slots from previous leaders');
  });
  replica.on('following', ({ leader }) => {
    logger.info({ event: 'following', leader }, 'became follower');
    warnIfNonVoter(replica, logger);
  });
  replica.on('configuration', ({ membership }) => {
    const { number, group } = membership;
    const members = membership.members.map(({ id }) => id);
    logger.info({ event: 'configuration', number, group, members }, 'configuration applied');
    warnIfNonVoter(replica, logger);
  });
  warnIfNonVoter(replica, logger);
}

/** A replica can vote only with the store (data directory) that the configuration lists for it. */
function warnIfNonVoter(replica: Replica, logger: Logger): void {
  const { state, store, members, self } = replica.status();
  if (state !== 'non-voter') return;
  const memberStore = members.find(({ id }) => id === self)?.store;
  // The configuration lists this store, so the replica is an observer, which never votes.
  if (memberStore === store) return;
  if (memberStore === undefined) {
    const message = 'this replica is not a member; to make it one, run `rsl-server members add`';
    return logger.info({ event: 'non-voter', store }, message);
  }
  logger.warn(
    { event: 'non-voter', store, memberStore },
    'the configuration does not list the store in --data, so this replica does not ' +
      'vote; if its data was lost or copied, run `rsl-server members renew`',
  );
}
