/** Connects a machine to the copies of its releases, and to the watchdog. */
import { InvalidOptionError, type Logger } from '@rsl/core';
import {
  checkPath,
  checkInteger,
  checkOptionNames,
  type OptionNames,
  resolveLogger,
} from '@rsl/core/protocol';
import type { Machine } from '@rsl/machine';
import { withCopies } from '@rsl/machine/internal';
import type { SharedCopyFiles } from './copies/copy-files.ts';
import { openCopies } from './copies/release-copies.ts';
import { NodeWatchdog } from './watchdog/slot-watchdog.ts';

/** Options for `keepReleases`. */
export interface KeepReleasesOptions {
  /**
   * The replica's own directory, which must last as long as its log. It gets the folder `releases`
   * and the file `executing-slot`, and may also hold the log and the snapshots. If it is undefined,
   * nothing is kept and there is no watchdog, so the replica needs a log in memory.
   */
  readonly dataDir: string | undefined;
  /** Defaults to `stderrLogger`. */
  readonly logger?: Logger | undefined;
  /**
   * The watchdog kills the process once one call of a command, timer, hook, query or schema has run
   * for this long: at least 1,000, and 30,000 by default. A slot of many calls may take longer.
   * Migrations, slots that have finished before, and time in which the process is paused or its
   * inspector is open do not count.
   */
  readonly slotTimeoutMs?: number | undefined;
  /** Defaults to true. Pass false for a replica with a simulated clock. */
  readonly hasWatchdog?: boolean | undefined;
  /**
   * For a process with many groups: pass the same object for all of them. Its `dataDir` is an
   * existing directory of the process that is no replica's own. The groups then store each release
   * once, through hard links, and two that are stuck in a slot do not end the process in turn.
   */
  readonly host?: { readonly dataDir: string } | undefined;
}

const optionNames: OptionNames<KeepReleasesOptions> = {
  dataDir: true,
  logger: true,
  slotTimeoutMs: true,
  hasWatchdog: true,
  host: true,
};

const copyFilesOfHosts = new WeakMap<object, SharedCopyFiles>();

/**
 * Returns `machine` with a copy of its own code, the copies of earlier releases in `dataDir`, and a
 * watchdog. Pass the result of its `create()` to `startReplica`. The code can then change in a
 * rolling deploy; see docs/guide/upgrades.md.
 *
 * Call it once for each start of each replica. It writes nothing itself: the replica stores the new
 * copy after it has replayed its log. It rejects with:
 *
 * - RSL_INVALID_OPTION for an invalid option, or if the machine has no `module`.
 * - RSL_INVALID_MACHINE if the module or one of its packages cannot be copied or loaded, or if the
 *   module starts a replica.
 * - RSL_UNSUPPORTED_ENVIRONMENT if esbuild cannot run.
 * - RSL_STORAGE_UNUSABLE if `dataDir` cannot be read.
 * - RSL_INCOMPATIBLE if a later RSL version has written a copy in a newer format.
 */
export async function keepReleases<M extends Machine>(
  machine: M,
  options: KeepReleasesOptions,
): Promise<M> {
  checkArguments(machine, options);
  const { dataDir, hasWatchdog = true, host, slotTimeoutMs } = options;
  const logger = resolveLogger(options.logger);
  const copies = await openCopies(machine, dataDir, logger, host && copyFilesOf(host));
  if (copies === undefined) {
    const advice = 'add `module: import.meta.url` to defineMachine, and pass its result unchanged';
    throw new InvalidOptionError('machine', `has no module whose code could be kept; ${advice}`);
  }
  if (dataDir === undefined) return withCopies(machine, { ...copies, storesNothing: true });
  if (!hasWatchdog) return withCopies(machine, copies);
  const watchdog = new NodeWatchdog({ dataDir, hostDir: host?.dataDir }, logger, slotTimeoutMs);
  return withCopies(machine, { ...copies, watchdog });
}

function copyFilesOf(host: object): SharedCopyFiles {
  const files: SharedCopyFiles = copyFilesOfHosts.get(host) ?? new Map();
  copyFilesOfHosts.set(host, files);
  return files;
}

function checkArguments(machine: Machine, options: KeepReleasesOptions): void {
  if (typeof machine?.create !== 'function')
    throw new InvalidOptionError('machine', 'expected the result of defineMachine');
  if (typeof options !== 'object' || options === null || !('dataDir' in options))
    throw new InvalidOptionError(
      'dataDir',
      'is required, as in keepReleases(machine, { dataDir })',
    );
  checkOptionNames(options, optionNames);
  const { dataDir, hasWatchdog = true, host, slotTimeoutMs } = options;
  if (dataDir !== undefined) checkPath('dataDir', dataDir);
  if (host !== undefined) checkPath('host.dataDir', host?.dataDir);
  if (slotTimeoutMs !== undefined)
    checkInteger('slotTimeoutMs', slotTimeoutMs, 1_000, 2_000_000_000);
  if (typeof hasWatchdog !== 'boolean')
    throw new InvalidOptionError('hasWatchdog', `expected a boolean, got ${typeof hasWatchdog}`);
}
