/**
 * Interprets the `migration` record, which is written when a replica moves to another log store.
 * These functions decide whether a replica may use a log, and give the new log the identity of the
 * old one. If a migration was interrupted, its *commit file* selects which log is usable.
 */
import { RslError } from '../errors/errors.ts';
import { higherBallot } from '../paxos/ballot.ts';
import type { LogRecord, LogMigration } from '../paxos/log-record.ts';
import type { LogInfo, LogStore, VoteBounds } from '../ports/log-store.ts';
import { CommitFile } from './commit-file.ts';

/**
 * Adjusts a store's `info` to show the store ID and position (write counter) by which peers know
 * the replica.
 *
 * `startCount`, the number of replica starts recorded in the log, is used to recognize the first
 * start after the migration. Omit it if the log has been written to since it was opened.
 */
export function applyMigration<T extends Pick<LogInfo, 'lostTail' | 'position' | 'store'>>(
  info: T,
  migration: LogMigration | undefined,
  startCount?: number,
): T {
  if (migration === undefined) return info;
  // At the first start after the migration, leave out the migration's own writes, which could hide
  // a rollback. Suppose that peers last saw position 100, and the log was then rolled back to 98.
  // If the migration raised the position to 101, the peers would notice nothing.
  const isFirstStart = startCount === migration.startCount;
  const position = isFirstStart ? migration.position : info.position + migration.positionOffset;
  // If `changeStoreId` was called since the migration, the log is a new acceptor. Keep its new ID.
  const hasNewStoreId = info.store !== migration.ownStore;
  if (hasNewStoreId) return { ...info, position };
  const lostTail = mergeBounds(info.lostTail, migration.lostTail);
  return { ...info, position, store: migration.store, lostTail };
}

/** Combines two upper bounds on the votes that were lost from the end of a log. */
function mergeBounds(a: VoteBounds | undefined, b: VoteBounds | undefined): VoteBounds | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return { through: Math.max(a.through, b.through), ballot: higherBallot(a.ballot, b.ballot) };
}

/** Wraps a log that has been recovered, so that `info` reflects `migration`. */
export const withMigration = (log: LogStore, migration: LogMigration): LogStore => ({
  recover: (visit) => log.recover(visit),
  append: (records, done) => log.append(records, done),
  ...(log.probe && { probe: log.probe.bind(log) }),
  ...(log.ioProgress && { ioProgress: log.ioProgress.bind(log) }),
  read: (from, to, bytesMax) => log.read(from, to, bytesMax),
  changeStoreId: () => log.changeStoreId(),
  truncate: (before) => log.truncate(before),
  leaveSpaceForSnapshots: (volume, bytes) => log.leaveSpaceForSnapshots?.(volume, bytes),
  hasDiscardedStore: (store) => log.hasDiscardedStore?.(store) === true,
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
 * Rejects with RSL_WRONG_STORE unless the log is usable. If a migration was interrupted, marks this
 * log as `active`. The other log is about to become outdated, so a rerun of the migration must not
 * switch to it.
 */
export async function claimLog(log: LogStore, migration: LogMigration): Promise<void> {
  await checkLogIsUsable(migration);
  if (migration.phase === 'active') return;
  await recordMigration(log, { ...migration, phase: 'active' });
  // If someone copied this log's files from elsewhere, the original still needs the commit file.
  const isCopy = log.info().copyStatus === 'copied';
  if (isCopy) return;
  await new CommitFile(migration.commitFile).removeIfSelects(sideOf(migration));
}

/** Rejects with RSL_WRONG_STORE unless a replica may use the log. Does not modify the log. */
export async function checkLogIsUsable(migration: LogMigration | undefined): Promise<void> {
  if (migration === undefined || (await isUsable(migration))) return;
  const { from, phase, to } = migration;
  const usableLog = phase === 'incoming' ? from : to;
  const message =
    phase === 'retired'
      ? `the log in ${from} was migrated to ${to}; use that log instead`
      : `the migration of the log from ${from} to ${to} did not finish; run it again ` +
        `(migrateLog or \`rsl-server migrate\`), or use the log in ${usableLog}`;
  throw new RslError('RSL_WRONG_STORE', message);
}

export const recordMigration = (log: LogStore, migration: LogMigration): Promise<void> =>
  appendDurably(log, [{ kind: 'migration', migration }]);

export const appendDurably = (log: LogStore, records: readonly LogRecord[]): Promise<void> =>
  new Promise((resolve, reject) => {
    log.append(records, (error) => (error === undefined ? resolve() : reject(error)));
  });
