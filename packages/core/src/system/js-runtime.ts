/** What the library must know about the JavaScript runtime: Node, Bun or Deno. */
import { permissionError } from '../errors/environment.ts';
import { RslError } from '../errors/errors.ts';
import { workerEntryOf } from './worker-entry.ts';

const minorMinByMajor: Readonly<Record<number, number>> = { 20: 19, 22: 12, 23: 2 };

/**
 * What depends on whether Node, Bun or Deno runs the program, and on its flags. The functions are
 * methods of one object, so that the simulator can replace them.
 */
export const jsRuntime = {
  /**
   * Names what the results of functions such as `Math.pow` and `setHours` depend on. For example,
   * "Node 20.20.2 (V8 11.3) on linux-x64 with time zone UTC and locale en-US".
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

  /**
   * Throws RSL_UNSUPPORTED_ENVIRONMENT for a version of Node that `engines` excludes. Node 22.7
   * corrupts accented text, 22.8 ignores `allowPartialTrustChain`, and before 22.12 `require`
   * cannot load an ES module, such as a package that a machine imports. Node 23.0 and 23.1 cannot
   * open a directory to sync it.
   */
  checkVersion(): void {
    const { bun, deno, node } = process.versions;
    if (bun !== undefined || deno !== undefined) return;
    const [major = 0, minor = 0] = node.split('.', 2).map(Number);
    if (major >= 24 || minor >= (minorMinByMajor[major] ?? Infinity)) return;
    throw new RslError(
      'RSL_UNSUPPORTED_ENVIRONMENT',
      `Node ${node} is not supported; use Node 20.19+, 22.12+, or 24 or later`,
    );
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
