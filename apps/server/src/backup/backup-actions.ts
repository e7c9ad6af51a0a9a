/** Implements `rsl-server backup`, `restore`, `replay` and `recover`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { findExistingFile, replay, restoreBackup } from '@rsl/snapshot/offline';
import { type ServerAddress, withAdminClient } from '../cli-common/admin-client.ts';
import { type LogReader, logPathOf, withLogReader } from '../cli-common/offline-log.ts';
import { printJson, stderrLogger } from '../cli-common/output.ts';
import { showLogProgress, showOfflineProgress, withProgress } from '../cli-common/progress.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { recover } from '../recover/recover.ts';
import { snapshotActions } from '../snapshots/snapshot-actions.ts';
import type { BackupActions, ReplayOptions } from './backup-command.ts';

export const backupActions: BackupActions = {
  recover: (options) => withProgress(() => recover(options)),

  async backup({ client, to }) {
    await waitUntilCurrent(client);
    await snapshotActions.saveSnapshot(client);
    await snapshotActions.copySnapshot({ client, to });
  },

  async restore({ backup, data, group, slot }) {
    if ((await findExistingFile(data)) !== undefined) {
      throw new InvalidOptionError('data', `${data} is not empty; restore into an empty directory`);
    }
    const to = join(data, 'snapshots');
    const target = { to, group, ...(slot === undefined ? {} : { slot }) };
    const { bytes, initialState, location } = await withProgress(() =>
      restoreBackup({ backup, ...target, onProgress: showOfflineProgress }),
    );
    printJson({ ...initialState, bytes, location });
  },

  replay: (options) => withLogReader(logPathOf(options), (log) => replayLog(log, options)),
};

/**
 * Makes a linearizable read, after which the server has every acknowledged write. A server that is
 * cut off from its group could otherwise supply the same old backup day after day.
 */
const waitUntilCurrent = (client: ServerAddress): Promise<unknown> =>
  withAdminClient(client, (server) =>
    server.requestWithoutClientTimeout('DBSIZE').catch((cause: Error) => {
      if (!cause.message.startsWith('RSL_')) throw cause;
      throw new Error(
        `${cause.message}\nNo backup was made, because this server may lack recent writes. Use ` +
          'another server, or take what this one has with `snapshot save` and `snapshot copy`',
        { cause },
      );
    }),
  );

async function replayLog(
  reader: LogReader,
  { acceptMismatchAt, data, skipSlot: skip, through, to }: ReplayOptions,
): Promise<void> {
  const log = await withProgress(() => reader.openDecidedLog({ onProgress: showLogProgress }));
  const snapshots = join(data, 'snapshots');
  const stateMachine = new KeyValueMachine(/* queryReplyBytesMax */ 0);
  const { baseSnapshot, saved, slot, timeMs } = await withProgress(() =>
    replay({
      log,
      stateMachine,
      skip,
      ...(acceptMismatchAt === undefined ? {} : { acceptMismatchAt }),
      logger: stderrLogger,
      onProgress: showOfflineProgress,
      ...(existsSync(snapshots) ? { snapshots } : {}),
      ...(through === undefined ? {} : { through }),
      ...(to === undefined ? {} : { to }),
    }),
  );
  const { size: keys } = stateMachine.keyspace;
  const savedFields = saved && { digest: saved.meta.digest, location: saved.location };
  const time = new Date(timeMs).toISOString();
  printJson({ slot, time, keys, from: baseSnapshot?.slot ?? 0, ...savedFields });
}
