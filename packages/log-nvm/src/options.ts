/** What a user may choose, and what is chosen otherwise. */
import { InvalidOptionError } from '@rsl/core';

const MiB = 1024 * 1024;

/** How a log is kept on persistent memory. Nothing of it is needed. */
export interface NvmLogOptions {
  /**
   * Bytes that a new log has room for, at once and for good: 1 MiB … 1 TiB, a multiple of 4,096;
   * 256 MiB unless given. At least twice `logReserveBytes`, or no leader would ever take a command.
   */
  readonly bytes?: number;
  /** True: RSL_DEVICE_UNAVAILABLE where the file system maps no persistent memory. */
  readonly requirePmem?: boolean;
  /**
   * True: the file is taken for persistent memory, whatever the file system says. Without it a
   * power failure then loses what was said to be durable. For tests and benchmarks only.
   */
  readonly assumePmem?: boolean;
  /**
   * True when the operator has put the file where it is: that is recorded anew (S2a). Wrong for a
   * copy while the original, or another copy, has gone on: it has forgotten what that said.
   */
  readonly moved?: boolean;
}

export type ResolvedOptions = Required<NvmLogOptions>;

const defaultOptions: ResolvedOptions = {
  bytes: 256 * MiB,
  requirePmem: false,
  assumePmem: false,
  moved: false,
};

const bytesMin = MiB;
const bytesMax = MiB * MiB;
const bytesStep = 4096;

export function resolveOptions(path: string, given: NvmLogOptions): ResolvedOptions {
  if (typeof path !== 'string' || path === '' || path.includes('\0')) {
    throw new InvalidOptionError('path', `a path is needed, not ${JSON.stringify(path)}`);
  }
  for (const name of Object.keys(given)) {
    if (Object.hasOwn(defaultOptions, name)) continue;
    const known = Object.keys(defaultOptions).join(', ');
    throw new InvalidOptionError(name, `there is no such option; there are ${known}`);
  }
  const chosen = Object.entries(given).filter(([, value]) => value !== undefined);
  const options = { ...defaultOptions, ...Object.fromEntries(chosen) };
  for (const name of ['requirePmem', 'assumePmem', 'moved'] as const) {
    const value: unknown = options[name];
    if (typeof value === 'boolean') continue;
    throw new InvalidOptionError(name, `true or false, not ${String(value)}`);
  }
  const { bytes } = options;
  if (!Number.isSafeInteger(bytes) || bytes < bytesMin || bytes > bytesMax || bytes % bytesStep) {
    const wanted = `an integer from ${bytesMin} to ${bytesMax} that is a multiple of ${bytesStep}`;
    throw new InvalidOptionError('bytes', `${wanted} is needed, not ${String(bytes)}`);
  }
  return options;
}
