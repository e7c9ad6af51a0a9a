/** The options of a log on persistent memory (NVM), with their defaults and validation. */
import { InvalidOptionError } from '@rsl/core';
import { checkPath, checkInteger, checkOptionNames, jsRuntime } from '@rsl/core/protocol';

const MiB = 1024 * 1024;

/** Options for `nvmLog`. */
export interface NvmLogOptions {
  /**
   * The capacity of a new log, allocated up front: 1 MiB to 1 TiB, a multiple of 4,096, and at
   * least twice the replica's `logReserveBytes`. Defaults to 256 MiB. See also `growNvmLog`.
   */
  readonly bytes?: number;
  /**
   * If true, opening fails with `RSL_DEVICE_UNAVAILABLE` unless the file is on persistent memory.
   * If false (the default), a file on other storage is made durable with fdatasync.
   */
  readonly requirePmem?: boolean;
  /**
   * Allows a file in ordinary memory (tmpfs, ramfs), which a reboot erases. By default, opening
   * such a file fails with `RSL_DEVICE_UNAVAILABLE`.
   */
  readonly allowMemoryStorage?: boolean;
  /**
   * Declares that the file was moved here rather than copied. Without this option, a replica does
   * not start if its log appears to be a copy. Unsafe if the original file, or another copy, was
   * used to vote after this file was made. Defaults to false.
   */
  readonly moved?: boolean;
}

const internalOptions = {
  /**
   * Treats the file as persistent memory without checking. On any other device, a power failure
   * then loses acknowledged writes.
   */
  assumePmem: false,
  /** Where Linux describes the devices. Tests pass another folder. */
  sysfs: '/sys',
};

export type ResolvedOptions = Required<NvmLogOptions> & typeof internalOptions;

export const defaultOptions: Required<NvmLogOptions> = {
  bytes: 256 * MiB,
  requirePmem: false,
  allowMemoryStorage: false,
  moved: false,
};

const bytesMin = MiB;
const bytesMax = MiB * MiB;
const bytesStep = 4096;

export function resolveOptions(path: string, overrides: NvmLogOptions): ResolvedOptions {
  jsRuntime.checkCanSyncFiles();
  checkPath('path', path);
  checkOptionNames(overrides, defaultOptions, '', internalOptions);
  const defined = Object.entries(overrides).filter(([, value]) => value !== undefined);
  const options = { ...defaultOptions, ...internalOptions, ...Object.fromEntries(defined) };
  for (const name of ['requirePmem', 'allowMemoryStorage', 'moved'] as const) {
    const value: unknown = options[name];
    if (typeof value === 'boolean') continue;
    throw new InvalidOptionError(name, `expected a boolean, got ${String(value)}`);
  }
  checkInteger('bytes', options.bytes, bytesMin, bytesMax, bytesStep);
  return options;
}
