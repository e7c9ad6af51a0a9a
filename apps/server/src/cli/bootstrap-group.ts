/** Implements `--bootstrap`: retries until the group exists or bootstrapping fails permanently. */
import { setTimeout } from 'node:timers/promises';
import type { Logger, PeerAddress, Replica } from '@rsl/core';
import { isRslError } from '../is-rsl-error.ts';

const attemptTimeoutMs = 5_000;
const retryDelayMs = 200;

export async function bootstrapGroup(
  replica: Replica,
  members: readonly PeerAddress[],
  logger: Logger,
): Promise<void> {
  if (replica.status().configuration > 1) {
    logger.debug({ event: 'bootstrap' }, 'membership has already changed; ignoring --bootstrap');
    return;
  }
  for (let attempt = 1; ; attempt++) {
    try {
      const outcome = await replica.bootstrap(members, { timeoutMs: attemptTimeoutMs });
      const event = { event: 'bootstrap', outcome };
      if (outcome === 'bootstrapped') logger.info(event, 'group bootstrapped');
      else logger.debug(event, 'group already bootstrapped; ignoring --bootstrap');
      return;
    } catch (error) {
      if (!isRslError(error) || error.code === 'RSL_CLOSED') return;
      if (error.code !== 'RSL_BOOTSTRAP_INCOMPLETE') {
        const { code, message } = error;
        logger.error({ event: 'bootstrap', code, error: message }, 'failed to bootstrap the group');
        return;
      }
      const fields = { event: 'bootstrap', attempt, error: error.message };
      logger.info(fields, 'waiting for the other members to bootstrap the group');
    }
    await setTimeout(retryDelayMs);
  }
}
