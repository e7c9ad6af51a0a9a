/** The default `Logger`, which writes warnings and errors to stderr. */
import { inspect } from 'node:util';
import { InvalidOptionError, RslError, type RslErrorCode } from '../errors/errors.ts';
import { LogLimit } from '../errors/log-limit.ts';
import { guardLogger } from './guarded-logger.ts';
import type { Logger } from '../ports/logger.ts';

/** The rate limit. It applies per log level, so that a flood of warnings cannot hide an error. */
const limit = new LogLimit({ linesMax: 50 });
const lineLengthMax = 2_000;
/** Shorter than a line, so that a long error message leaves room for the fields. */
const causesLengthMax = 1_500;
const causesMax = 4;
const stackLengthMax = 2_000;
/** Lines are dropped while `process.stderr` has this much output that it could not write yet. */
const queuedBytesMax = 1024 * 1024;

class LevelWriter {
  droppedLines = 0;
  readonly #level: string;
  #unreportedDrops = 0;

  constructor(level: string) {
    this.#level = level;
  }

  write(source: string, fields: object, message: string): void {
    if (limit.tryLog(this.#level, performance.now()) === undefined) return this.#countDropped();
    const reportedDrops = this.#unreportedDrops;
    const dropped = reportedDrops > 0 ? ` (${reportedDrops} earlier lines were dropped)` : '';
    this.#unreportedDrops = 0;
    const text = `rsl ${this.#level}${source}: ${message}${describeFields(fields, message)}`;
    // Replace control characters. Some of the text comes from peers and clients, which must not be
    // able to forge log lines or send terminal escape sequences.
    const boundedText = text.slice(0, lineLengthMax) + describeStack(fields);
    const line = boundedText.replace(/\s*\p{Cc}[\p{Cc}\s]*/gu, ' ');
    writeToStderr(`${new Date().toISOString()} ${line}${dropped}\n`, () => {
      this.#unreportedDrops += reportedDrops;
      this.#countDropped();
    });
  }

  #countDropped(): void {
    this.#unreportedDrops += 1;
    this.droppedLines += 1;
  }
}

const ignoreError = (): void => {};

function writeToStderr(text: string, onDropped: () => void): void {
  try {
    const { stderr } = process;
    if (stderr.writableLength >= queuedBytesMax) return onDropped();
    stderr.write(text, (error) => {
      if (!error) return;
      onDropped();
      // The stream emits the error next. Without a listener, that would end the process.
      stderr.off('error', ignoreError).once('error', ignoreError);
    });
  } catch {
    onDropped();
  }
}

function describeFields(fields: object, message: string): string {
  try {
    const { err, ...others } = fields as Record<string, unknown>;
    const pairs = Object.entries(others)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => `${name}=${describeValue(value)}`);
    const texts = describeCauses(err, message).map((text) => `: ${text}`);
    return (
      texts.join('').slice(0, causesLengthMax) + (pairs.length > 0 ? ` (${pairs.join(', ')})` : '')
    );
  } catch {
    return ' (the details could not be printed)';
  }
}

/** A line with one of these fields is about an exception in the application's code. */
const handlerFields = ['command', 'query', 'listener'];
/** An error with one of these codes has an unexpected exception as its `cause`. */
const wrapperCodes: ReadonlySet<RslErrorCode> = new Set([
  'RSL_COMMAND_EXCEPTION',
  'RSL_INTERNAL',
  'RSL_LOAD_FAILED',
  'RSL_QUERY_FAILED',
  'RSL_STATE_MACHINE_FAILED',
]);

/** Returns the stack frames of an unexpected exception. Other errors need only their message. */
function describeStack(fields: { readonly err?: unknown }): string {
  try {
    const { err } = fields;
    const isWrapper = err instanceof RslError && wrapperCodes.has(err.code);
    if (!isWrapper && !handlerFields.some((name) => name in fields)) return '';
    const { message, stack } = (isWrapper ? err.cause : err) as Error;
    // Skip the message, because its lines may look like frames.
    const frames = stack?.replace(message, '').match(/(?<=\n {4})at .*/g);
    return frames ? ` stack: ${frames.join('; ').slice(0, stackLengthMax)}` : '';
  } catch {
    return '';
  }
}

/** Returns the messages of an error and its causes, except those that repeat an earlier one. */
function describeCauses(error: unknown, message: string): string[] {
  const texts = [message];
  for (let i = 0, cause = error; cause !== undefined && i <= causesMax; i += 1) {
    const text = describeValue(cause);
    if (!texts.some((earlier) => earlier.includes(text))) texts.push(text);
    cause = cause instanceof Error ? cause.cause : undefined;
  }
  return texts.slice(1);
}

function describeValue(value: unknown): string {
  if (value instanceof Error) return value.message || value.name;
  return typeof value === 'string' ? value : inspect(value, { breakLength: Infinity, depth: 2 });
}

const warnings = new LevelWriter('warning');
const errors = new LevelWriter('error');

const createLogger = (source: string): Logger => ({
  debug() {},
  info() {},
  warn: (fields, message) => warnings.write(source, fields, message),
  error: (fields, message) => errors.write(source, fields, message),
  get droppedLines() {
    return warnings.droppedLines + errors.droppedLines;
  },
});

/**
 * The default logger. It writes each warning and error to stderr as one line, and discards the
 * other levels. It never throws. Like `console.error`, it writes to `process.stderr`, which blocks
 * while a terminal is paused, a file system hangs, or a pipe shared with a child process is full.
 *
 * The line for an exception in the application's code ends with the exception's stack.
 *
 * Lines are dropped if stderr fails or has 1 MiB of output queued, or if the process logs more than
 * 50 warnings or 50 errors in 10 seconds. A later line says how many were dropped.
 */
export const stderrLogger: Logger = createLogger('');

const levels = ['debug', 'info', 'warn', 'error'] as const;

/**
 * Returns a wrapper around `logger` that never throws. Without `logger`, returns a stderr logger
 * that labels each line with `group` and `member`, if given. Throws RSL_INVALID_OPTION if `logger`
 * lacks a method.
 */
export function resolveLogger(
  logger: Logger | undefined,
  group?: string,
  member?: number | 'client',
): Logger {
  if (logger !== undefined && levels.some((level) => typeof logger?.[level] !== 'function'))
    throw new InvalidOptionError('logger', `expected the methods ${levels.join(', ')}`);
  if (logger !== undefined && logger !== stderrLogger) return guardLogger(logger);
  if (group === undefined) return stderrLogger;
  return createLogger(` [group ${group}, ${member === 'client' ? member : `replica ${member}`}]`);
}
