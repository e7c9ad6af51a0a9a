/**
 * Keeps a replica from voting with a log that a power failure may have rolled back. If persistent
 * memory fails to save its last writes, the log can look intact and yet lack acknowledged votes.
 * Only the memory's *unsafe shutdown count* reveals that, so the log records the count.
 *
 * Nothing shows which promises and votes are missing. The log therefore takes a new store ID, which
 * makes the replica a non-voter until the group renews it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { OpenContext } from '@rsl/core/protocol';
import { generateStoreId } from '@rsl/storage';
import { unsafeShutdownError } from './errors.ts';
import { readMetadataArea, writeMetadataArea } from './metadata-area.ts';
import type { NativeLog } from './native-log.ts';
import { type RingState, withoutPromise } from './ring-state.ts';
import { findChangedModules, findModulesOf, readShutdownCounts } from './shutdown-counts.ts';
import type { ShutdownCounts } from './shutdown-counts.ts';

interface OpenedLog {
  readonly path: string;
  readonly native: NativeLog;
  readonly state: RingState;
}

/**
 * Records the current counts. If one has changed, the same commit changes the store ID. Throws
 * RSL_LOG_UNSYNCED instead if the group could never renew that ID.
 */
export function checkShutdownCounts(log: OpenedLog, sysfs: string, context: OpenContext): void {
  const { path, native, state } = log;
  const { origin, shutdownCounts: recorded } = state.identity;
  // Read only once, so that no count is recorded without having been compared.
  const current = readShutdownCounts(sysfs);
  const modules = findChangedModules(recorded, current);
  if (modules.length > 0 && isNeededForMajority(state)) throw unsafeShutdownError(path, modules);
  const shutdownCounts = selectCountsToRecord(log, current, sysfs, context);
  if (isDeepStrictEqual(shutdownCounts, recorded)) return;
  const { records } = readMetadataArea(native, path);
  if (modules.length === 0) {
    state.identity = { ...state.identity, shutdownCounts };
    return writeMetadataArea(native, path, { identity: state.identity, records }, state);
  }
  const store = generateStoreId(context.random);
  const identity = { ...state.nextIdentity(store, origin), shutdownCounts };
  writeMetadataArea(native, path, { identity, records: withoutPromise(records) }, state);
  state.applyIdentity(identity);
  context.logger.warn(
    { path, modules, store },
    'an unsafe shutdown may have lost votes; not voting until the group renews this member',
  );
}

function selectCountsToRecord(
  { path, native, state }: OpenedLog,
  current: ReadonlyMap<string, number>,
  sysfs: string,
  { logger }: OpenContext,
): ShutdownCounts | undefined {
  // With fdatasync, the kernel waits until the memory has saved a write.
  if (native.flushInstruction === '') return undefined;
  const { ids, problem } = findModulesOf(path, sysfs);
  const unread = ids.find((id) => !current.has(id));
  const reason = problem ?? (unread && `failed to read the count of ${unread}`);
  if (reason !== undefined) {
    logger.warn(
      { path, reason },
      'cannot read the unsafe shutdown count; a failed flush at a power loss would go unnoticed',
    );
  }
  // Keep the counts that cannot be read now, so that a later start can still compare them.
  const counts = { ...(reason !== undefined && state.identity.shutdownCounts) };
  for (const [id, count] of current)
    if (ids.includes(id) || Object.hasOwn(counts, id)) counts[id] = count;
  return Object.keys(counts).length > 0 ? counts : undefined;
}

/** True for a voter in a group with one or two voters. */
function isNeededForMajority({ acceptor, identity }: RingState): boolean {
  const configuration = acceptor.metadata.records().find((r) => r.kind === 'configuration');
  const voters = configuration?.membership.members.filter(({ role }) => role === 'voter') ?? [];
  return voters.length <= 2 && voters.some(({ store }) => store === identity.store);
}
