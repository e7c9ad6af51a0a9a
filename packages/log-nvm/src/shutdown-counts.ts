/**
 * Reads the *unsafe shutdown counts* of persistent memory modules from sysfs. A module raises its
 * count when it loses power before it has saved all the writes that it had accepted.
 */
import fs from 'node:fs';
import { join } from 'node:path';

/** Maps the ID of a module, which contains its serial number, to its count. */
export type ShutdownCounts = Readonly<Record<string, number>>;

interface MemoryModule {
  readonly id: string;
  readonly count: number;
}

/** The modules under a file. */
export interface FileModules {
  /** The IDs of the modules that have a count. */
  readonly ids: readonly string[];
  /** Why a count is missing, or undefined if every module has one. */
  readonly problem: string | undefined;
}

/** Returns the count of each module of this machine that has one, by ID. */
export function readShutdownCounts(sysfs: string): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const name of unlessUnreadable(() => fs.readdirSync(devicesIn(sysfs))) ?? []) {
    const module = name.startsWith('nmem') ? readModule(sysfs, name) : undefined;
    // Modules without a serial number share an ID, so add their counts.
    if (module !== undefined) counts.set(module.id, (counts.get(module.id) ?? 0) + module.count);
  }
  return counts;
}

/**
 * Returns the IDs in `recorded` whose count has changed. Pass every module of this machine,
 * because the log may have been moved to another device since the shutdown.
 */
export function findChangedModules(
  recorded: ShutdownCounts | undefined,
  counts: ReadonlyMap<string, number>,
): string[] {
  if (recorded === undefined) return [];
  return Object.keys(recorded).filter((id) => counts.has(id) && counts.get(id) !== recorded[id]);
}

export function findModulesOf(file: string, sysfs: string): FileModules {
  let names: readonly string[];
  try {
    names = listModules(join(sysfs, 'dev/block', deviceNumberOf(file)));
  } catch (error) {
    return { ids: [], problem: (error as Error).message };
  }
  if (names.length === 0) return { ids: [], problem: 'the device has no memory modules' };
  const modules = names.map((name) => readModule(sysfs, name));
  const without = names.filter((_, i) => modules[i] === undefined);
  return {
    ids: modules.flatMap((module) => module?.id ?? []),
    problem:
      without.length > 0 ? `no dirty_shutdown in sysfs for ${without.join(', ')}` : undefined,
  };
}

/** Returns the number of the file's block device, as in `259:0`. */
export function deviceNumberOf(file: string): string {
  const { dev } = fs.statSync(file, { bigint: true });
  return `${(dev >> 8n) & 0xfffn}:${(dev & 0xffn) | ((dev >> 12n) & 0xfff00n)}`;
}

/** Returns the names, such as `nmem0`, of the modules under a block device's folder in sysfs. */
function listModules(device: string): string[] {
  const folder = fs.realpathSync(device);
  // A region is a set of interleaved modules. Its folder contains its devices and partitions.
  const region = /^.*\/ndbus\d+\/region\d+(?=\/)/.exec(folder)?.[0];
  if (region === undefined) {
    // A device of the device mapper, such as a logical volume, lists the devices under it.
    const parts = unlessUnreadable(() => fs.readdirSync(join(folder, 'slaves'))) ?? [];
    return parts.flatMap((part) => listModules(join(folder, 'slaves', part)));
  }
  return fs
    .readdirSync(region)
    .filter((name) => /^mapping\d+$/.test(name))
    .map((name) => fs.readFileSync(join(region, name), 'utf8').replace(/,.*/s, ''));
}

function readModule(sysfs: string, name: string): MemoryModule | undefined {
  // `nfit` is the driver of NVDIMMs, and `cxl` that of CXL memory.
  for (const driver of ['nfit', 'cxl']) {
    const folder = join(devicesIn(sysfs), name, driver);
    const [id = '', count = ''] = ['id', 'dirty_shutdown'].map((attribute) =>
      unlessUnreadable(() => fs.readFileSync(join(folder, attribute), 'utf8').trim()),
    );
    if (id !== '' && /^\d{1,15}$/.test(count)) return { id, count: Number(count) };
  }
  return undefined;
}

const devicesIn = (sysfs: string): string => join(sysfs, 'bus/nd/devices');

function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
