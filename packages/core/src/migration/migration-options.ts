/** The options and the result of `migrateLog`. */
import fs from 'node:fs';
import { checkNoDuplicateCore } from '../errors/duplicate-core.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import type { PrimaryLimits } from '../limits.ts';
import { checkInteger } from '../options/check-integer.ts';
import { resolveLimits } from '../options/options.ts';
import type { ReplicaId, StoreId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Factory, OpenContext } from '../ports/factory.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Logger } from '../ports/logger.ts';
import { resolveLogger } from '../system/stderr-logger.ts';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';
import { checkOptionNames, type OptionNames } from '../options/suggest.ts';

/** Options for `migrateLog`. */
export interface MigrateLogOptions {
  /** The replica's current `log` option. */
  readonly from: Factory<LogStore>;
  /** The new `log` option. This store must be empty, or be a previous log of the same replica. */
  readonly to: Factory<LogStore>;
  /** The replica's `group` option. */
  readonly group: string;
  /** The replica's ID. */
  readonly self: ReplicaId;
  /**
   * An existing, durable directory that the replica can write to, such as its data directory. The
   * migration creates a marker file there, whose name says which of the two logs is usable.
   */
  readonly directory: string;
  /** The replica's `limits` option, which determines how much free space `to` needs. */
  readonly limits?: Partial<PrimaryLimits> | undefined;
  /** Receives the warnings of the two stores. Defaults to stderr. */
  readonly logger?: Logger | undefined;
  /** Called after each batch of slots. */
  readonly onProgress?: ((progress: MigrationProgress) => void) | undefined;
}

/** The progress of a `step`, which runs from `firstSlot` to `lastSlot` and has reached `slot`. */
export interface MigrationProgress {
  readonly step: 'copying' | 'verifying';
  readonly slot: Slot;
  readonly firstSlot: Slot;
  readonly lastSlot: Slot;
}

/** Describes the new log. */
export interface MigrationResult {
  /** The store ID by which the group knows the replica. */
  readonly store: StoreId;
  readonly firstSlot: Slot;
  /** The last slot in the log, or 0 if there is none. */
  readonly lastSlot: Slot;
}

export interface MigrationSettings extends MigrateLogOptions {
  readonly context: OpenContext;
}

const optionNames: OptionNames<MigrateLogOptions> = {
  from: true,
  to: true,
  group: true,
  self: true,
  directory: true,
  limits: true,
  logger: true,
  onProgress: true,
};

export function resolveMigrationOptions(options: MigrateLogOptions): MigrationSettings {
  checkOptionNames(options, optionNames);
  const { directory, from, group, self, to } = options;
  for (const name of ['from', 'to'] as const) {
    if (typeof options[name]?.open === 'function') continue;
    throw new InvalidOptionError(name, 'expected a log store, such as fileLog(directory)');
  }
  checkNoDuplicateCore({ from, to });
  if (from === to || (to.location !== undefined && to.location === from.location))
    throw new InvalidOptionError('to', 'is the same store as `from`; pass another one');
  if (typeof group !== 'string' || group === '')
    throw new InvalidOptionError('group', `expected a name, got ${JSON.stringify(group)}`);
  checkInteger('self', self, 1, 65_535);
  if (
    typeof directory !== 'string' ||
    !fs.statSync(directory, { throwIfNoEntry: false })?.isDirectory()
  )
    throw new InvalidOptionError('directory', `expected an existing directory, got ${directory}`);
  return { ...options, context: createOpenContext(options) };
}

/**
 * Returns a context in which a test or a tool can open a store or a transport without a replica.
 * It has the system's clock and random source. `limits` and `logger` default as in `startReplica`.
 */
export const createOpenContext = ({
  group,
  limits,
  logger,
  self,
}: Pick<MigrateLogOptions, 'group' | 'limits' | 'logger' | 'self'>): OpenContext => ({
  group,
  self,
  limits: resolveLimits(limits),
  logger: resolveLogger(logger, group, self),
  clock: systemClock,
  random: systemRandom,
});
