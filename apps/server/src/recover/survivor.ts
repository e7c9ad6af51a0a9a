import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import type { Membership } from '@rsl/core/protocol';
import { type SurvivingLog, survivingLog } from '@rsl/log-file/inspect';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { type ReplayResult, replay } from '@rsl/snapshot/offline';
import { stderrLogger } from '../backup/stderr-logger.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import type { RecoverOptions } from './recover-command.ts';

/** What a survivor has. */
export interface Survivor {
  readonly log: SurvivingLog;
  /** Of its group, the newest that is known here. */
  readonly membership: Membership;
  readonly replayResult: ReplayResult;
  readonly keyCount: number;
}

/** Executes what it has; nothing of it is changed. */
export async function loadSurvivor({ data, skipSlot: skip }: RecoverOptions): Promise<Survivor> {
  const kept = join(data, 'snapshots');
  const snapshots = existsSync(kept) ? kept : undefined;
  const found = snapshots === undefined ? [] : (await inspectSnapshots(snapshots)).snapshots;
  const snapshot = found.find(({ meta }) => meta !== undefined)?.meta;
  const log = await survivingLog(join(data, 'log'), { snapshot });
  const stateMachine = new KeyValueMachine(0);
  const given = { log, stateMachine, skip, logger: stderrLogger };
  const known = [log.membership, snapshot?.membership].filter((one) => one !== undefined);
  const [membership] = known.toSorted((a, b) => b.number - a.number);
  if (membership === undefined || membership.number === 0) {
    throw new InvalidOptionError(
      'data',
      `${data} was in no group yet; there is nothing to recover`,
    );
  }
  const replayResult = await replay(snapshots === undefined ? given : { ...given, snapshots });
  return { log, membership, replayResult, keyCount: stateMachine.keyspace.size };
}
