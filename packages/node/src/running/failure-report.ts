/**
 * Writes a diagnostic report when a node fails. A report is meant to be shared, so allowlists
 * select its contents. It has no environment variables, arguments, options or application data.
 */
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { describeValue } from '@rsl/client/internal';
import { InvalidOptionError, type Logger, type Replica, RslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import { removeFileSync } from '@rsl/platform';
import type { NodeOptions } from '../api.ts';

type ReportedReplica = Pick<Replica, 'ended' | 'limits' | 'metrics' | 'status'>;

/**
 * No report is written for these errors. Their messages explain the failure, and after some of them
 * `dataDir` may belong to another process, or a write to it would block the process forever.
 */
const unreportedCodes = new Set([
  'RSL_INCOMPATIBLE',
  'RSL_INVALID_OPTION',
  'RSL_LISTEN_FAILED',
  'RSL_REPLAY_MISMATCH',
  'RSL_RETIRED',
  'RSL_STORAGE_LOCKED',
  'RSL_STORAGE_STALLED',
  'RSL_STORAGE_UNUSABLE',
  'RSL_UNSUPPORTED_ENVIRONMENT',
  'RSL_UPGRADE_FAILED',
  'RSL_WRONG_STATE',
  'RSL_WRONG_STORE',
]);

/**
 * The error codes whose messages a report may include, because those messages contain only the
 * library's own text. Other messages may quote text from the application.
 */
const safeMessageCodes = new Set([
  'RSL_CONTRACT_VIOLATION',
  'RSL_DIVERGED',
  'RSL_LOG_CORRUPT',
  'RSL_LOG_TRUNCATED',
  'RSL_LOG_UNSYNCED',
  'RSL_SNAPSHOT_CORRUPT',
  'RSL_STORAGE_FAILED',
  'RSL_STORAGE_FULL',
  'RSL_STORE_ROLLBACK',
]);

const reportsMax = 5;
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
  readonly #source: { readonly group: string; readonly id: number };
  readonly #logger: Logger;

  /** Validates the `reports` option, without any I/O. Throws RSL_INVALID_OPTION. */
  constructor({ dataDir, id, reports = true }: NodeOptions, group: string, logger: Logger) {
    if (typeof reports !== 'boolean') {
      const problem = `expected true or false, got ${describeValue(reports)}`;
      throw new InvalidOptionError('reports', problem);
    }
    this.#directory = reports && dataDir !== undefined ? resolve(dataDir, 'reports') : undefined;
    this.#source = { group, id };
    this.#logger = logger;
  }

  /**
   * Writes a report if `replica` fails. A listener for the `error` or `stopped` event may end the
   * process, so this method uses the `ended` signal, which fires earlier.
   */
  watch(replica: ReportedReplica): void {
    replica.ended.addEventListener('abort', () => {
      const hasFailed = replica.status().reason !== undefined;
      if (hasFailed) this.write(replica.ended.reason, replica);
    });
  }

  /** Writes a report synchronously, because the process may be about to exit. Never throws. */
  write(error: unknown, replica?: ReportedReplica): void {
    const directory = this.#directory;
    if (directory === undefined || (error instanceof RslError && unreportedCodes.has(error.code)))
      return;
    try {
      const time = new Date().toISOString();
      const report = {
        time,
        ...this.#source,
        error: describeError(error),
        ...(replica && describeReplica(replica)),
        process: describeProcess(),
      };
      // For example, failure-1-2025-01-31T120000.000Z.json.
      const prefix = `failure-${this.#source.id}-`;
      const file = join(directory, `${prefix}${time.replaceAll(':', '')}.json`);
      fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
      // Delete old reports first, to make room in case the disk is full.
      const older = fs
        .readdirSync(directory)
        .filter((name) => name.startsWith(prefix) && name.endsWith('Z.json'));
      const newestFirst = older.sort().reverse();
      for (const name of newestFirst.slice(reportsMax - 1)) removeFileSync(join(directory, name));
      fs.writeFileSync(file, `${JSON.stringify(report, omitUserData, 2)}\n`, { mode: 0o600 });
      this.#logger.error({ event: 'report', file }, 'wrote a diagnostic report');
    } catch (err) {
      this.#logger.warn({ err, directory }, 'failed to write a diagnostic report');
    }
  }
}

const isSafeKind = (error: unknown): boolean =>
  error instanceof RslError
    ? safeMessageCodes.has(error.code)
    : error instanceof Error && 'syscall' in error;

/**
 * Describes an error and its causes, omitting messages that may contain application data. If an
 * error's message is omitted, the messages of all its causes are omitted too.
 */
function describeError(error: unknown, mayIncludeMessage = true, causesLeft = causesMax): object {
  if (!(error instanceof Error)) return { type: typeof error };
  const { cause, message, name } = error;
  const isRslError = error instanceof RslError;
  // The fault of a user's store has a safe code, but its message quotes the store's exception.
  const quotesCause = cause !== undefined && message.includes(messageOf(cause));
  const isSafe = mayIncludeMessage && isSafeKind(error) && (!quotesCause || isSafeKind(cause));
  const { code, slot } = error as { readonly code?: unknown; readonly slot?: unknown };
  return {
    name: /^\w{0,60}(Error|Violation)$/.test(name) ? name : undefined,
    code: isRslError || isSafe ? code : undefined,
    slot: isRslError ? slot : undefined,
    message: isSafe ? message : '(omitted, since it may contain application data; see the log)',
    stack: stackFramesOf(error),
    cause:
      cause === undefined || causesLeft === 0
        ? undefined
        : describeError(cause, isSafe, causesLeft - 1),
  };
}

/** Returns the stack frames. Skips the message, because its lines may look like frames. */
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
  const { message: _message, ...health } = status.health; // The message quotes `reason`.
  return { status: { ...status, health }, metrics, limits: replica.limits };
}

/** A JSON replacer that omits application-defined status fields, however deeply they are nested. */
const omitUserData = (key: string, value: unknown): unknown =>
  key === 'leaderCookie' || key === 'votePayload' ? undefined : value;

function describeProcess(): object {
  // Exclude network details, because looking up the host name of every socket can take seconds.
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
