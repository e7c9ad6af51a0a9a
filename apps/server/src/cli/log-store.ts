/** Where a replica keeps its log: in files below `--data`, or on persistent memory. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { LogStore, Port } from '@rsl/core/protocol';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { defaultSaveOptions, defaultProtocolOptions } from '@rsl/snapshot';
import { InvalidArgumentError } from 'commander';
import type { StartSettings } from './start-settings.ts';

type LogSettings = Pick<StartSettings, 'data' | 'log' | 'logBytes'>;
type SnapshotSettings = Pick<
  StartSettings,
  'retainBytes' | 'retainSlots' | 'snapshotEveryBytes' | 'snapshotEverySlots'
>;

/** `--log`: the file of a log on persistent memory. */
export function parseNvmLogPath(text: string): string {
  const [, path] = /^nvm:(.+)$/.exec(text) ?? [];
  if (path !== undefined) return path;
  throw new InvalidArgumentError('It must be nvm:PATH; leave it out for files in --data.');
}

export function openLog(
  settings: LogSettings & Pick<StartSettings, 'direct' | 'moved'>,
): Port<LogStore> {
  const { data, direct, log, logBytes: bytes, moved } = settings;
  if (log !== undefined) return nvmLog(log, { bytes, moved });
  return fileLog(join(data, 'log'), { direct, moved });
}

/** Whether there is one already: then its store knows the members by itself. */
export const hasLog = ({ data, log }: Pick<StartSettings, 'data' | 'log'>): boolean =>
  existsSync(log ?? join(data, 'log'));

/** What a slot takes in such a log besides its value, at most. */
const slotBytes = 128;

/**
 * When snapshots are saved, and what of the log stays. On persistent memory the log has a size for
 * good. It holds what was executed since the newest snapshot but one, and what is retained below
 * that: three parts of an eighth each. The rest is for what is proposed while one is saved.
 */
export function computeSnapshotLimits(settings: LogSettings & SnapshotSettings) {
  const { log, logBytes, retainBytes, retainSlots } = settings;
  const { snapshotEveryBytes: everyBytes, snapshotEverySlots: everySlots } = settings;
  const { keepBytesMax } = defaultProtocolOptions;
  const given = { everyBytes, everySlots, retainBytes, retainSlots, keepBytesMax };
  if (log === undefined) return given;
  const bytes = existsSync(log) ? statSync(log).size : logBytes;
  const eighth = Math.floor(bytes / 8);
  const slots = Math.floor(eighth / 2 / slotBytes);
  return {
    // 0 says "not for that reason"; here there is no choice.
    everyBytes: Math.min(everyBytes || defaultSaveOptions.everyBytes, eighth),
    everySlots: Math.min(everySlots || defaultSaveOptions.everySlots, slots),
    retainBytes: Math.min(retainBytes, eighth),
    retainSlots: Math.min(retainSlots, slots),
    keepBytesMax: Math.min(keepBytesMax, 3 * eighth),
  };
}
