/** Rebuilds a surviving replica's state from its snapshots and log, without modifying its files. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError, type Membership } from '@rsl/core';
import type { SurvivorLog } from '@rsl/log-file/inspect';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { type ReplayResult, replay } from '@rsl/snapshot/offline';
import type { LogReader } from '../cli-common/offline-log.ts';
import { stderrLogger } from '../cli-common/output.ts';
import { showLogProgress, showOfflineProgress } from '../cli-common/progress.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import type { RecoverOptions } from './recover-command.ts';

export interface Survivor {
  readonly log: SurvivorLog;
  /** The newest membership in the survivor's log or snapshot. */
  readonly membership: Membership;
  readonly replayResult: ReplayResult;
  readonly keyCount: number;
}

export async function loadSurvivor(
  reader: LogReader,
  { acceptMismatchAt, data, skipSlot: skip }: RecoverOptions,
): Promise<Survivor> {
  const directory = join(data, 'snapshots');
  const hasDirectory = existsSync(directory);
  const inspected = hasDirectory ? (await inspectSnapshots(directory)).snapshots : [];
  const newestSnapshot = inspected.find(({ meta }) => meta !== undefined)?.meta;
  const log = await reader.openSurvivorLog({
    snapshot: newestSnapshot,
    onProgress: showLogProgress,
  });
  const queryReplyBytesMax = 0; // Replaying runs no queries.
  const stateMachine = new KeyValueMachine(queryReplyBytesMax);
  const options = {
    log,
    stateMachine,
    skip,
    ...(acceptMismatchAt === undefined ? {} : { acceptMismatchAt }),
    logger: stderrLogger,
    onProgress: showOfflineProgress,
  };
  const memberships = [log.membership, newestSnapshot?.membership].filter(
    (candidate) => candidate !== undefined,
  );
  const [membership] = memberships.toSorted((a, b) => b.number - a.number);
  if (membership === undefined || membership.number === 0) {
    throw new InvalidOptionError('data', `${data} never joined a group; nothing to recover`);
  }
  const replayResult = await replay(hasDirectory ? { ...options, snapshots: directory } : options);
  return { log, membership, replayResult, keyCount: stateMachine.keyspace.size };
}
