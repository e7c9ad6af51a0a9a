/** Selects the replica's log store: files under `--data`, or a file on persistent memory. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { LogStore, Factory } from '@rsl/core/protocol';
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

export function parseNvmLogPath(text: string): string {
  const [, path] = /^nvm:(.+)$/.exec(text) ?? [];
  if (path !== undefined) return path;
  throw new InvalidArgumentError('Expected nvm:PATH; omit the option to store the log in --data.');
}

export function createLogFactory(
  settings: LogSettings & Pick<StartSettings, 'direct' | 'moved'>,
): Factory<LogStore> {
  const { data, direct, log, logBytes: bytes, moved } = settings;
  if (log !== undefined) return nvmLog(log, { bytes, moved });
  return fileLog(join(data, 'log'), { direct, moved });
}

export const hasLog = ({ data, log }: Pick<StartSettings, 'data' | 'log'>): boolean =>
  existsSync(log ?? join(data, 'log'));

/** The maximum overhead per slot in a persistent-memory log. */
const slotOverheadBytes = 128;

/**
 * Returns the snapshot intervals and log retention, reduced to fit a persistent-memory log, which
 * has a fixed size. The bytes between snapshots (`everyBytes`) and the bytes retained for lagging
 * followers (`retainBytes`) are each capped at 1/8 of that size. All data retained from before the
 * newest snapshot (`retainBytesMax`) is capped at 3/8. The remaining space holds the commands
 * proposed after that snapshot, including those proposed while the next snapshot is being saved.
 */
export function computeSnapshotLimits(settings: LogSettings & SnapshotSettings) {
  const { log, logBytes, retainBytes, retainSlots } = settings;
  const { snapshotEveryBytes: everyBytes, snapshotEverySlots: everySlots } = settings;
  const { retainBytesMax } = defaultProtocolOptions;
  if (log === undefined)
    return { everyBytes, everySlots, retainBytes, retainSlots, retainBytesMax };
  const bytes = existsSync(log) ? statSync(log).size : logBytes;
  const eighthOfLog = Math.floor(bytes / 8);
  // Limit the slot count too, so that per-slot overhead adds at most 1/16 of the log size.
  const slotsMax = Math.floor(eighthOfLog / 2 / slotOverheadBytes);
  return {
    // An interval of 0 normally means never, but a fixed-size log would fill without snapshots.
    everyBytes: Math.min(everyBytes || defaultSaveOptions.everyBytes, eighthOfLog),
    everySlots: Math.min(everySlots || defaultSaveOptions.everySlots, slotsMax),
    retainBytes: Math.min(retainBytes, eighthOfLog),
    retainSlots: Math.min(retainSlots, slotsMax),
    retainBytesMax: Math.min(retainBytesMax, 3 * eighthOfLog),
  };
}
