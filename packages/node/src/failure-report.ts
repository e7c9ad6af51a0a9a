/**
 * Writes a diagnostic report when a node fails. A report is meant to be shared, so it is built from
 * lists of what it may contain: no environment variables, arguments, options or application data.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidOptionError, type Logger, type Replica, RslError } from '@rsl/core';
import { checkOptionNames } from '@rsl/core/internal';
import { describe, isRecord } from './addresses.ts';
import type { NodeOptions, ReportOptions } from './api.ts';

type ReportedReplica = Pick<Replica, 'ended' | 'limits' | 'metrics' | 'status'>;

/** These errors say all there is to say, and `dataDir` may belong to another process. */
const unreportedCodes = new Set([
  'RSL_INVALID_OPTION',
  'RSL_LISTEN_FAILED',
  'RSL_RETIRED',
  'RSL_STORAGE_LOCKED',
  'RSL_STORAGE_UNUSABLE',
  'RSL_WRONG_STORE',
]);

/**
 * Only the library writes the messages of these errors. The message of any other error may quote
 * text from the application.
 */
const safeMessageCodes = new Set([
  'RSL_CONTRACT_VIOLATION',
  'RSL_DIVERGED',
  'RSL_INCOMPATIBLE',
  'RSL_LOG_CORRUPT',
  'RSL_LOG_TRUNCATED',
  'RSL_LOG_UNSYNCED',
  'RSL_SNAPSHOT_CORRUPT',
  'RSL_STORAGE_FAILED',
  'RSL_STORAGE_FULL',
  'RSL_STORE_ROLLBACK',
]);

const causesMax = 4;
const stackFramesMax = 50;
const processSections = [
  'javascriptHeap',
  'nativeStack',
  'resourceUsage',
  'sharedObjects',
  'userLimits',
  'uvthreadResourceUsage',
];
const headerFields = [
  'arch',
  'componentVersions',
  'glibcVersionRuntime',
  'host',
  'nodejsVersion',
  'osMachine',
  'osName',
  'osRelease',
  'osVersion',
  'platform',
  'processId',
];

export class FailureReporter {
  readonly #directory: string | undefined;
  readonly #keep: number;
  readonly #source: { readonly group: string; readonly id: number };
  readonly #logger: Logger;

  /** Opens nothing. Throws RSL_INVALID_OPTION. */
  constructor({ dataDir, id, reports = {} }: NodeOptions, group: string, logger: Logger) {
    const { directory = dataDir && join(dataDir, 'reports'), keep = 5 } =
      checkReportOptions(reports);
    this.#directory = reports === false || directory === undefined ? undefined : resolve(directory);
    this.#keep = keep;
    this.#source = { group, id };
    this.#logger = logger;
  }

  /** `ended` aborts before any `error` or `stopped` listener runs, which may end the process. */
  watch(replica: ReportedReplica): void {
    replica.ended.addEventListener('abort', () => {
      if (replica.status().reason !== undefined) this.write(replica.ended.reason, replica);
    });
  }

  /** Synchronous, because the process may be about to exit. Never throws. */
  write(error: unknown, replica?: ReportedReplica): void {
    const directory = this.#directory;
    if (directory === undefined || (error instanceof RslError && unreportedCodes.has(error.code)))
      return;
    try {
      const time = new Date().toISOString();
      const report = {
        time,
        ...this.#source,
        error: describeError(error, true, causesMax),
        ...(replica && describeReplica(replica)),
        process: describeProcess(),
      };
      const prefix = `failure-${this.#source.id}-`;
      const file = join(directory, `${prefix}${time.replaceAll(':', '')}.json`);
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      // Delete first, so that a full disk may have room for the new report.
      const older = readdirSync(directory).filter(
        (name) => name.startsWith(prefix) && name.endsWith('Z.json'),
      );
      for (const name of older
        .sort()
        .reverse()
        .slice(this.#keep - 1))
        rmSync(join(directory, name));
      writeFileSync(file, `${JSON.stringify(report, omitUserData, 2)}\n`, { mode: 0o600 });
      this.#logger.error({ event: 'report', file }, 'wrote a diagnostic report');
    } catch (err) {
      this.#logger.warn({ err, directory }, 'failed to write a diagnostic report');
    }
  }
}

function checkReportOptions(reports: ReportOptions | false): ReportOptions {
  if (reports === false) return {};
  if (!isRecord(reports as unknown))
    throw new InvalidOptionError(
      'reports',
      `expected an object or false, got ${describe(reports)}`,
    );
  checkOptionNames(reports, { directory: true, keep: true }, 'reports.');
  const { directory, keep = 1 } = reports;
  if (directory !== undefined && (typeof directory !== 'string' || directory === ''))
    throw new InvalidOptionError(
      'reports.directory',
      `expected a path, got ${describe(directory)}`,
    );
  if (Number.isInteger(keep) && keep >= 1 && keep <= 1_000) return reports;
  throw new InvalidOptionError('reports.keep', `expected 1 to 1000, got ${describe(keep)}`);
}

/** `mayBeSafe` is false below an error that may have come from the application. */
function describeError(error: unknown, mayBeSafe: boolean, causesLeft: number): object {
  if (!(error instanceof Error)) return { type: typeof error };
  const { cause, message, name } = error;
  const isOurs = error instanceof RslError;
  const isSafe = mayBeSafe && (isOurs ? safeMessageCodes.has(error.code) : 'syscall' in error);
  const { code, slot } = error as { readonly code?: unknown; readonly slot?: unknown };
  return {
    name: /^\w{0,60}(Error|Violation)$/.test(name) ? name : undefined,
    code: isOurs || isSafe ? code : undefined,
    slot: isOurs ? slot : undefined,
    message: isSafe ? message : '(omitted, since it may contain application data; see the log)',
    stack: stackFramesOf(error),
    cause:
      cause === undefined || causesLeft === 0
        ? undefined
        : describeError(cause, isSafe, causesLeft - 1),
  };
}

/** A stack starts with the message, whose lines may look like frames. */
function stackFramesOf({ message, stack = '' }: Error): string[] {
  const start = stack.indexOf(message);
  if (start < 0) return [];
  const lines = stack
    .slice(start + message.length)
    .split('\n')
    .slice(1);
  const frames = lines.filter((line) => /^ {4}at .*(:\d+:\d+|<anonymous>)\)?$/.test(line));
  return frames.slice(0, stackFramesMax).map((line) => line.trim());
}

function describeReplica(replica: ReportedReplica): object {
  const { reason: _reason, ...status } = replica.status();
  const { counters: _counters, ...metrics } = replica.metrics();
  return { status, metrics, limits: replica.limits };
}

/** The application sets these fields, which appear in several places of the status. */
const omitUserData = (key: string, value: unknown): unknown =>
  key === 'leaderCookie' || key === 'votePayload' ? undefined : value;

function describeProcess(): object {
  // Otherwise the report looks up the host name of every open socket, which can take seconds.
  const settings = process.report as { excludeNetwork?: boolean | undefined };
  const { excludeNetwork } = settings;
  settings.excludeNetwork = true;
  try {
    const report = process.report.getReport() as Record<string, unknown>;
    const header = pick(report['header'] as Record<string, unknown>, headerFields);
    return { ...header, uptimeSeconds: process.uptime(), ...pick(report, processSections) };
  } finally {
    settings.excludeNetwork = excludeNetwork;
  }
}

const pick = (source: Record<string, unknown>, names: readonly string[]): object =>
  Object.fromEntries(names.map((name) => [name, source[name]]));
