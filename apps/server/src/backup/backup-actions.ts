import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { decidedLog } from '@rsl/log-file/inspect';
import { replay, restoreBackup } from '@rsl/snapshot/offline';
import { KeyValueMachine } from '../key-value-machine.ts';
import { snapshotActions } from '../snapshots/snapshot-actions.ts';
import { recover } from '../recover/recover.ts';
import type { BackupActions } from './backup-command.ts';
import { isEmptyDirectory } from './is-empty-directory.ts';
import { stderrLogger } from './stderr-logger.ts';

/** `rsl-server backup`, `restore`, `replay` and `recover`: each prints a line of JSON. */
export const backupActions: BackupActions = {
  recover,

  async backup({ client, to }) {
    await snapshotActions.saveSnapshot(client);
    await snapshotActions.copySnapshot({ client, to });
  },

  async restore({ backup, data, group, id: self }) {
    if (!(await isEmptyDirectory(data))) {
      throw new InvalidOptionError('data', `${data} is not empty; a replica begins with a backup`);
    }
    const to = join(data, 'snapshots');
    const { bytes, initialState, location } = await restoreBackup({ backup, to, group, self });
    print({ ...initialState, bytes, location });
  },

  async replay({ data, skipSlot: skip, through, to }) {
    const log = await decidedLog(join(data, 'log'));
    const snapshots = join(data, 'snapshots');
    const stateMachine = new KeyValueMachine(0);
    const { baseSnapshot, saved, slot, timeMs } = await replay({
      log,
      stateMachine,
      skip,
      logger: stderrLogger,
      ...(existsSync(snapshots) ? { snapshots } : {}),
      ...(through === undefined ? {} : { through }),
      ...(to === undefined ? {} : { to }),
    });
    const { size: keys } = stateMachine.keyspace;
    const written = saved && { digest: saved.meta.digest, where: saved.location };
    print({
      slot,
      time: new Date(timeMs).toISOString(),
      keys,
      from: baseSnapshot?.slot ?? 0,
      ...written,
    });
  },
};

const print = (line: object): void => void process.stdout.write(`${JSON.stringify(line)}\n`);
