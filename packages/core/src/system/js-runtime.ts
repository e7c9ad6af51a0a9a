/** What the library must know about the JavaScript runtime: Node, Bun or Deno. */
import { permissionError } from '../errors/environment.ts';
import { RslError } from '../errors/errors.ts';
import { workerEntryOf } from './worker-entry.ts';

/**
 * What depends on whether Node, Bun or Deno runs the program, and on its flags. The functions are
 * methods of one object, so that the simulator can replace them.
 */
export const jsRuntime = {
  /**
   * Names what the results of functions such as `Math.pow` and `setHours` depend on. For example,
   * "Node 26.15.1 (V8 14.6) on linux-x64 with time zone UTC and locale en-US".
   */
  describe(): string {
    const { bun, deno, node, v8 } = process.versions;
    let name = `Node ${node} (V8 ${v8.split('.', 2).join('.')})`;
    // Bun and Deno also report a version of Node.
    if (bun !== undefined) name = `Bun ${bun}`;
    if (deno !== undefined) name = `Deno ${deno}`;
    return `${name} on ${process.platform}-${process.arch} with ${describeLocale()}`;
  },

  /** Names the data behind `Intl` and `Date`, which a build of Node may take from the system. */
  listLibraries(): string[] {
    const { icu = 'none', tz = 'unknown' } = process.versions;
    return [`ICU ${icu}`, `time-zone data ${tz}`];
  },

  /** Throws RSL_UNSUPPORTED_ENVIRONMENT for a version of Node that `engines` excludes. */
  checkVersion(): void {
    const { bun, deno, node } = process.versions;
    if (bun !== undefined || deno !== undefined || Number.parseInt(node, 10) >= 26) return;
    const problem = `Node ${node} is not supported; use Node 26 or later`;
    throw new RslError('RSL_UNSUPPORTED_ENVIRONMENT', problem);
  },

  /**
   * Throws RSL_UNSUPPORTED_ENVIRONMENT under Node's permission model. A store calls this before it
   * touches a file.
   */
  checkCanSyncFiles(): void {
    if (process.permission === undefined) return;
    throw permissionError(
      'fsync, whatever the --allow flags, so a log or a snapshot cannot be made durable',
    );
  },

  /**
   * Returns the URL to pass to `new Worker` for a module from `resolveWorkerModule`. Throws
   * RSL_UNSUPPORTED_ENVIRONMENT if a bundler has moved the module.
   */
  workerEntryOf,
};

function describeLocale(): string {
  const { locale, timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  // A zone such as `TZ=EST5` has no name, so its offsets in winter and summer stand for it.
  const offsets = [0, 6].map((month) => /GMT\S*/.exec(String(new Date(2025, month)))?.[0]);
  const name = !timeZone || timeZone === 'Etc/Unknown' ? [...new Set(offsets)].join('/') : timeZone;
  const isUtc = /^(Etc\/)?(UTC|GMT)?(\+00:?00)?$/.test(name);
  return `time zone ${isUtc ? 'UTC' : name} and locale ${locale}`;
}

/** Returns the time zone and the locale in a result of `jsRuntime.describe`. */
export const localeIn = (description: string): string | undefined => description.split(' with ')[1];
