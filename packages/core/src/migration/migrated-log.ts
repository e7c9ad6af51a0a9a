/**
 * Interprets a log's `migration` record. A store only retains that record. The functions here
 * decide whether a replica may use the log, and give it the identity of the log that it replaced.
 */
import { StorageError } from '../errors/errors.ts';
import { higherBallot } from '../paxos/ballot.ts';
import type { LogRecord, LogMigration } from '../paxos/log-record.ts';
import type { LogInfo, LogStore, VoteBounds } from '../ports/log-store.ts';
import { CommitFile } from './commit-file.ts';

/**
 * Translates what a store reports into what peers know it by. Pass the log's `startCount` for the
 * state in which the log was opened, and omit it for any later state.
 */
export function applyMigration<T extends Pick<LogInfo, 'lostTail' | 'position' | 'store'>>(
  info: T,
  migration: LogMigration | undefined,
  startCount?: number,
): T {
  if (migration === undefined) return info;
  // The migration's own writes must not hide an earlier rollback. They count only once the peers
  // have checked the position, which is when the replica records its next start.
  const isUnchecked = startCount === migration.startCount;
  const position = isUnchecked ? migration.position : info.position + migration.positionOffset;
  // After `changeStoreId`, the log is a new acceptor.
  if (info.store !== migration.ownStore) return { ...info, position };
  const lostTail = mergeBounds(info.lostTail, migration.lostTail);
  return { ...info, position, store: migration.store, lostTail };
}

function mergeBounds(a: VoteBounds | undefined, b: VoteBounds | undefined): VoteBounds | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return { through: Math.max(a.through, b.through), ballot: higherBallot(a.ballot, b.ballot) };
}

/** Wraps a log that has been recovered, so that `info` reflects `migration`. */
export const withMigration = (log: LogStore, migration: LogMigration): LogStore => ({
  recover: (visit) => log.recover(visit),
  append: (records, done) => log.append(records, done),
  read: (from, to, bytesMax) => log.read(from, to, bytesMax),
  changeStoreId: () => log.changeStoreId(),
  truncate: (before) => log.truncate(before),
  leaveFree: (volume, bytes) => log.leaveFree?.(volume, bytes),
  info: () => applyMigration(log.info(), migration),
  close: () => log.close(),
});

const sideOf = ({ phase }: LogMigration) => (phase === 'incoming' ? 'target' : 'source');

export async function isUsable(migration: LogMigration): Promise<boolean> {
  if (migration.phase === 'active') return true;
  if (migration.phase === 'retired') return false;
  return new CommitFile(migration.commitFile).selects(sideOf(migration));
}

/**
 * Rejects with RSL_WRONG_STORE unless the log is usable. If its migration was interrupted, records
 * the outcome in the log, so that a rerun cannot commit a copy that has become stale.
 */
export async function claimLog(log: LogStore, migration: LogMigration): Promise<void> {
  await checkLogIsUsable(migration);
  if (migration.phase === 'active') return;
  await recordMigration(log, { ...migration, phase: 'active' });
  // A copy of the log must leave the file to the original.
  if (log.info().copyStatus === 'files') return;
  await new CommitFile(migration.commitFile).remove(sideOf(migration));
}

/** Rejects with RSL_WRONG_STORE unless a replica may use the log. Does not modify the log. */
export async function checkLogIsUsable(migration: LogMigration | undefined): Promise<void> {
  if (migration === undefined || (await isUsable(migration))) return;
  const { from, phase, to } = migration;
  const other = phase === 'incoming' ? from : to;
  const message =
    phase === 'retired'
      ? `the log in ${from} was migrated to ${to}; use that log instead`
      : `the migration of the log from ${from} to ${to} did not finish; run it again ` +
        `(migrateLog or \`rsl-server migrate\`), or use the log in ${other}`;
  throw new StorageError('RSL_WRONG_STORE', message);
}

export const recordMigration = (log: LogStore, migration: LogMigration): Promise<void> =>
  appendDurably(log, [{ kind: 'migration', migration }]);

export const appendDurably = (log: LogStore, records: readonly LogRecord[]): Promise<void> =>
  new Promise((resolve, reject) => {
    log.append(records, (error) => (error === undefined ? resolve() : reject(error)));
  });
