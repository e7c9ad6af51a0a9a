/** Logs what a node is waiting for, until it has found its group and a majority of the members. */
import type { Logger, Replica, ReplicaStatus } from '@rsl/core';
import { peerAddressOf } from '../addresses.ts';

/** The delay between two warnings doubles from the minimum to the maximum. */
const delayMsMin = 3_000;
const delayMsMax = 60_000;

const noGroup =
  'waiting for a group, because this node has none yet. If the group exists, the node joins it ' +
  'by itself. Only if it has never existed, call node.createGroup() or run `rsl create-group`';

export function logWhileWaiting(replica: Pick<Replica, 'ended' | 'status'>, logger: Logger): void {
  let timer: NodeJS.Timeout | undefined;
  const schedule = (delayMs: number): void => {
    timer = setTimeout(warn, delayMs, delayMs).unref();
  };
  // The timer would keep a closed node in memory.
  replica.ended.addEventListener('abort', () => clearTimeout(timer));
  const warn = (delayMs: number): void => {
    const status = replica.status();
    // A held slot has an alarm of its own.
    if (status.state !== 'waiting' || status.alarms.some(({ slot }) => slot !== undefined)) return;
    logger.warn(...describeWait(status));
    schedule(Math.min(2 * delayMs, delayMsMax));
  };
  // The configuration number is 0 until the node has found its group.
  if (replica.status().configuration === 0) logger.info({ event: 'no-group' }, noGroup);
  schedule(delayMsMin);
}

function describeWait(status: ReplicaStatus): [fields: object, message: string] {
  const { alarms, configuration, members, peers } = status;
  const alarm = alarms.find(({ kind }) => kind === 'not-admitted' || kind === 'unknown-members');
  if (alarm !== undefined) return [{ event: 'waiting' }, `waiting for the group: ${alarm.message}`];
  const missing = (configuration === 0 ? peers : members).filter(({ connected }) => !connected);
  const names = missing.map(({ addresses, id, lastError }) => {
    const reason = lastError === undefined ? '' : `: ${lastError}`;
    return `; cannot reach ${id} at ${peerAddressOf(addresses)}${reason}`;
  });
  const wait = configuration === 0 ? noGroup : 'waiting for a majority of the members';
  return [{ event: 'waiting', unreachable: missing.map(({ id }) => id) }, wait + names.join('')];
}
