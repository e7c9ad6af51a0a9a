/**
 * Moves a stopped replica from one log store (the source) to another (the target). The target takes
 * over the source's store ID, by which peers identify the acceptor. If both logs were ever usable,
 * two acceptors would share one identity, so the order of the steps matters:
 *
 *   1. Mark the target as `incoming`, and copy the records.
 *   2. Create the *commit file*, whose extension says which log is usable: at first `.source`.
 *      Mark the source as `outgoing`.
 *   3. Reopen both logs, and compare them.
 *   4. Change the extension to `.target`. This is the commit point.
 *   5. Mark the source as `retired` and the target as `active`, and remove the file.
 */
import crypto from 'node:crypto';
import fs from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { CorruptionError, RslError } from '../errors/errors.ts';
import type { LogMigration } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import { CommitFile } from './commit-file.ts';
import { copyLog, findDifference } from './copy-log.ts';
import { type LogSummary, summarizeLog } from './log-summary.ts';
import { checkLogIsUsable, claimLog, isUsable, recordMigration } from './migrated-log.ts';
import type { MigrateLogOptions, MigrationResult, MigrationSettings } from './migration-options.ts';
import { resolveMigrationOptions } from './migration-options.ts';

/**
 * Moves the log of a stopped replica to another store. The replica keeps its store ID, promise and
 * votes, so it remains a voter. Snapshots are not moved. Once this resolves, a replica refuses to
 * start with `from`, which can be deleted. After a crash or a rejection, exactly one of the two
 * logs is usable. Repeat the call to finish the migration.
 *
 * Rejects with:
 * - RSL_STORAGE_LOCKED if either log is in use.
 * - RSL_STORAGE_FULL if `to` is too small.
 * - RSL_WRONG_STORE if `from` is empty or was migrated elsewhere, if `to` holds another log, or if
 *   either log's files were copied or restored from a backup.
 * - RSL_LOG_CORRUPT if `from` has corrupt values or `to` fails verification.
 */
export async function migrateLog(options: MigrateLogOptions): Promise<MigrationResult> {
  const settings = resolveMigrationOptions(options);
  await withLogs(settings, async (source, target) => {
    if (findPrepared(source, target) === undefined) await prepare(source, target, settings);
  });
  // If the source silently lost its `outgoing` mark, both logs could become usable. Closing a log
  // makes the loss of its last records detectable, so close and reopen before the commit.
  return withLogs(settings, (source, target) => finish(source, target, settings));
}

/** True if the store's path does not exist. Check this first, because opening would create it. */
const isMissing = ({ location = '' }: MigrateLogOptions['from']): boolean =>
  isAbsolute(location) && !fs.existsSync(location);

async function withLogs<T>(
  { context, from, to }: MigrationSettings,
  use: (source: LogSummary, target: LogSummary) => Promise<T>,
): Promise<T> {
  const advice = "pass the replica's current log as `from`";
  if (isMissing(from))
    throw new RslError('RSL_WRONG_STORE', `${from.location} does not exist; ${advice}`);
  const sourceLog = await from.open(context);
  try {
    const source = await summarizeLog(sourceLog, from.location ?? 'the old store');
    if (source.isEmpty) throw refusal(source, `is empty; ${advice}`);
    checkIsOriginal(source);
    // Opening a missing target creates it, so first check that the source can still be migrated.
    if (isMissing(to)) await checkLogIsUsable(source.migration);
    const targetLog = await to.open(context);
    try {
      const target = await summarizeLog(targetLog, to.location ?? 'the new store');
      checkIsOriginal(target);
      return await use(source, target);
    } finally {
      await targetLog.close();
    }
  } finally {
    await sourceLog.close();
  }
}

/**
 * Returns both logs' migration records if `prepare` has completed and no replica has used the
 * source since.
 */
function findPrepared({ migration: outgoing }: LogSummary, { migration: incoming }: LogSummary) {
  if (outgoing?.phase !== 'outgoing' && outgoing?.phase !== 'retired') return undefined;
  if (incoming?.phase !== 'incoming' && incoming?.phase !== 'active') return undefined;
  return incoming.commitFile === outgoing.commitFile ? { outgoing, incoming } : undefined;
}

/** Copies the log and creates the commit file (steps 1 and 2). */
async function prepare(
  source: LogSummary,
  target: LogSummary,
  settings: MigrationSettings,
): Promise<void> {
  // If an earlier migration was interrupted, mark the source as `active` before starting over.
  if (source.migration !== undefined) await claimLog(source.log, source.migration);
  checkIsIntact(source);
  if (!target.isEmpty) await resetTarget(source, target);
  const { lostTail, position, store } = source.info;
  const common = {
    commitFile: resolve(settings.directory, `migration-${crypto.randomBytes(16).toString('hex')}`),
    from: source.location,
    to: target.location,
    store,
    position,
    startCount: source.startCount,
    ...(lostTail && { lostTail }),
  };
  // Peers keep seeing the source's ID (`store`). `ownStore` is the ID that the target generated.
  const ownStore = target.log.info().store;
  try {
    const incoming: LogMigration = {
      ...common,
      phase: 'incoming',
      ownStore,
      positionOffset: position, // The target's write counter continues from the source's.
    };
    await recordMigration(target.log, incoming);
    await copyLog(source, target, progressReporter('copying', source, settings));
  } catch (error) {
    const isFull = error instanceof RslError && error.code === 'RSL_STORAGE_FULL';
    throw isFull ? tooSmallError(source, target, error.message) : error;
  }
  const { logReserveBytes } = settings.context.limits;
  if (target.log.info().bytesFree < logReserveBytes)
    throw tooSmallError(source, target, `a replica needs ${logReserveBytes} free bytes`);
  await new CommitFile(common.commitFile).create();
  await recordMigration(source.log, {
    ...common,
    phase: 'outgoing',
    ownStore: source.log.info().store,
    positionOffset: source.migration?.positionOffset ?? 0,
  });
}

/**
 * Prepares a non-empty target for reuse. The target must be an unfinished copy of the source, or a
 * log that this replica used before an earlier migration. Its decided values are still correct and
 * are kept. `changeStoreId` discards its promise and undecided votes.
 */
async function resetTarget(source: LogSummary, target: LogSummary): Promise<void> {
  const { migration } = target;
  if (migration?.store !== source.info.store || (await isUsable(migration)))
    throw refusal(target, 'is not empty; migrate to a new or empty store');
  await target.log.changeStoreId();
  await new CommitFile(migration.commitFile).removeIfSelects('source');
}

/** Verifies the copy, commits the migration and cleans up (steps 3 to 5). */
async function finish(
  source: LogSummary,
  target: LogSummary,
  settings: MigrationSettings,
): Promise<MigrationResult> {
  const prepared = findPrepared(source, target);
  if (prepared === undefined) {
    const problem = 'was used during the migration, or a store did not retain the migration record';
    throw refusal(source, `${problem}; stop the replica, and migrate again`);
  }
  const { incoming, outgoing } = prepared;
  const commitFile = new CommitFile(incoming.commitFile);
  if (!(await isUsable(incoming))) {
    await verify(source, target, settings);
    // Skip the rename if someone has deleted the commit file. No replica can then use either log,
    // so it is safe to go straight to step 5.
    if (await commitFile.selects('source')) await commitFile.commit();
  }
  if (outgoing.phase !== 'retired')
    await recordMigration(source.log, { ...outgoing, phase: 'retired' });
  if (incoming.phase !== 'active')
    await recordMigration(target.log, { ...incoming, phase: 'active' });
  await commitFile.removeIfSelects('target');
  const { firstSlot, lastSlot, store } = target.info;
  return { store, firstSlot, lastSlot };
}

async function verify(
  source: LogSummary,
  target: LogSummary,
  settings: MigrationSettings,
): Promise<void> {
  checkIsIntact(source);
  const onBatch = progressReporter('verifying', source, settings);
  const difference = await findDifference(source, target, onBatch);
  if (difference === undefined) return;
  const problem = `the ${difference} differs from that in ${source.location}`;
  const advice = `check the device, delete ${target.location}, and migrate again`;
  throw new CorruptionError(target.location, 0, problem, advice);
}

/**
 * Throws if the log's files were copied or restored. The original may still be in use, and after a
 * migration nothing would show that the target came from a copy.
 */
function checkIsOriginal(summary: LogSummary): void {
  if (summary.info.copyStatus !== 'copied') return;
  const advice =
    'migrate the original, or first run the replica on this log (set `moved` if you moved it)';
  throw refusal(summary, `was copied or restored; ${advice}`);
}

/**
 * Throws if the log has corrupt values. A vote whose value is corrupt cannot be copied, so the
 * replica would forget that it had voted.
 */
function checkIsIntact({ info, location }: LogSummary): void {
  const [slot] = info.damaged.keys();
  if (slot === undefined) return;
  const problem = `the value of slot ${slot} is corrupt (${info.damaged.size} in total)`;
  const advice = 'run the replica until peers repair the slots or it truncates them, then migrate';
  throw new CorruptionError(location, 0, problem, advice);
}

const refusal = ({ location }: LogSummary, reason: string): RslError =>
  new RslError('RSL_WRONG_STORE', `the log in ${location} ${reason}`);

const tooSmallError = (source: LogSummary, target: LogSummary, reason: string): RslError =>
  new RslError(
    'RSL_STORAGE_FULL',
    `${target.location} is too small (${reason}); enlarge it, or delete it and migrate to a ` +
      `larger store; the log in ${source.location} is still usable`,
  );

const progressReporter =
  (step: 'copying' | 'verifying', { info }: LogSummary, { onProgress }: MigrationSettings) =>
  (slot: Slot): void =>
    onProgress?.({ step, slot, firstSlot: info.firstSlot, lastSlot: info.lastSlot });
