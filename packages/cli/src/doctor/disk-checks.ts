/** Checks the latency and free space of the volumes under `--data`, which need not exist yet. */
import { randomBytes, randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { defaultTimings, resolveLimits } from '@rsl/core';
import { defaultSnapshotsOptions } from '@rsl/snapshot';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { findNonlocalStorage, freeBytesOf, removeFileSync } from '@rsl/platform';
import { formatBytes } from '../common/format.ts';
import { sourceFilesOf } from '../common/offline-log.ts';
import { onExitSignal } from '../common/on-exit-signal.ts';
import { type DoctorSettings, type Finding, gradeMeasurement, skipped, warn } from './finding.ts';

const blockBytes = 4_096;
const samplesMax = 200;
const measureMsMax = 1_000;
const goodFsyncMsMax = 10;

const noDataDirectory = skipped('no data directory is given', 'pass --data');

export async function checkFsync(settings: DoctorSettings): Promise<readonly Finding[]> {
  const { data, electionTimeoutMs = defaultTimings.electionTimeoutMsMin, log: nvmLog } = settings;
  if (data === undefined) return [noDataDirectory];
  for (const name of ['log', 'snapshots']) {
    fs.accessSync(nearestExistingDirectory(join(data, name)), fs.constants.W_OK);
  }
  if (nvmLog !== undefined) {
    return [skipped('the log is on persistent memory', 'omit --log to measure the disk')];
  }
  const directory = directoryOnVolumeOf(data, 'log');
  const durationsMs = (await measureFsync(directory)).toSorted((a, b) => a - b);
  const samples = durationsMs.length;
  const [p50Ms = 0, p99Ms = 0] = [0.5, 0.99].map((p) => durationsMs[Math.ceil(p * samples) - 1]);
  const latency = gradeMeasurement(
    { fails: p99Ms >= electionTimeoutMs, warns: p99Ms > goodFsyncMsMax },
    {
      message: `p50 ${p50Ms.toFixed(2)} ms, p99 ${p99Ms.toFixed(2)} ms in ${directory}`,
      advice: `each write waits for fsync; use a local SSD with a p99 below ${goodFsyncMsMax} ms`,
      values: { p50Ms, p99Ms, samples },
    },
  );
  if (findNonlocalStorage(directory) !== 'memory') return [latency];
  return [
    latency,
    warn(`${directory} is in memory, so a reboot erases it`, 'put --data on a disk'),
  ];
}

/** Returns the time of each synced write, in ms. Writes to a preallocated file, as the log does. */
async function measureFsync(directory: string): Promise<readonly number[]> {
  // Delete the file only at the end, because some file systems do not sync a deleted file.
  const file = join(directory, `.rsl-doctor-${randomUUID()}`);
  const descriptor = fs.openSync(file, 'wx', 0o600);
  const cancelCleanUp = onExitSignal(() => removeFileSync(file));
  try {
    fs.writeFileSync(descriptor, Buffer.alloc(samplesMax * blockBytes));
    fs.fsyncSync(descriptor);
    const block = randomBytes(blockBytes);
    const durationsMs: number[] = [];
    const endMs = performance.now() + measureMsMax;
    do {
      const startMs = performance.now();
      fs.writeSync(descriptor, block, 0, blockBytes, durationsMs.length * blockBytes);
      fs.fdatasyncSync(descriptor);
      durationsMs.push(performance.now() - startMs);
      await setImmediate();
    } while (durationsMs.length < samplesMax && performance.now() < endMs);
    return durationsMs;
  } finally {
    fs.closeSync(descriptor);
    removeFileSync(file);
    cancelCleanUp();
  }
}

export async function checkFreeSpace(settings: DoctorSettings): Promise<readonly Finding[]> {
  const { data, log: nvmLog, window: slotsInFlightMax } = settings;
  const { snapshotEveryBytes = defaultSnapshotsOptions.everyBytes } = settings;
  if (data === undefined) return [noDataDirectory];
  const { logReserveBytes } = resolveLimits(slotsInFlightMax ? { slotsInFlightMax } : {});
  const snapshotBytes = await newestSnapshotBytes(
    join(sourceFilesOf({ data, group: settings.group }), 'snapshots'),
  );
  const snapshotVolume = directoryOnVolumeOf(data, 'snapshots');
  const logVolume = nvmLog === undefined ? directoryOnVolumeOf(data, 'log') : undefined;
  return [...new Set([logVolume ?? snapshotVolume, snapshotVolume])].map((directory) => {
    const stats = fs.statfsSync(directory);
    if (stats.blocks === 0)
      return skipped(`${directory} reports no size`, 'check its space by hand');
    const freeBytes = freeBytesOf(stats);
    const nextSnapshotBytes = directory === snapshotVolume ? snapshotBytes : 0;
    const logGrowthBytes = directory === logVolume ? snapshotEveryBytes : 0;
    // A leader refuses commands if less than `logReserveBytes` is free, so require twice as much.
    const neededBytes = 2 * logReserveBytes + nextSnapshotBytes;
    const advisedBytes = neededBytes + nextSnapshotBytes + logGrowthBytes;
    return gradeMeasurement(
      { fails: freeBytes < neededBytes, warns: freeBytes < advisedBytes },
      {
        message: `${formatBytes(freeBytes)} free in ${directory}`,
        advice: `keep ${formatBytes(advisedBytes)} free for the log and the next two snapshots`,
        values: { freeBytes, neededBytes, advisedBytes },
      },
    );
  });
}

async function newestSnapshotBytes(directory: string): Promise<number> {
  try {
    return (await inspectSnapshots(directory)).snapshots[0]?.fileBytes ?? 0;
  } catch (error) {
    // This error means that the directory is missing or holds no snapshots yet.
    if ((error as NodeJS.ErrnoException).code === 'RSL_INVALID_OPTION') return 0;
    throw error;
  }
}

/** Returns an existing directory on the same volume as `data/name`, preferring `data` itself. */
function directoryOnVolumeOf(data: string, name: string): string {
  const outer = nearestExistingDirectory(data);
  const inner = nearestExistingDirectory(join(data, name));
  return fs.statSync(outer).dev === fs.statSync(inner).dev ? outer : inner;
}

/** Returns `path` or its nearest existing ancestor. Throws if that is a file or a broken link. */
function nearestExistingDirectory(path: string): string {
  const options = { throwIfNoEntry: false };
  if (fs.lstatSync(path, options) === undefined)
    return nearestExistingDirectory(dirname(resolve(path)));
  if (fs.statSync(path, options)?.isDirectory()) return resolve(path);
  throw new Error(`${path} is a file or a broken link, not a directory`);
}
