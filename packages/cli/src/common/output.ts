/** Output of the subcommands that run and exit: results go to stdout, diagnostics to stderr. */
import { type Logger, silentLogger } from '@rsl/core';
import { eraseProgress } from './progress.ts';

/** The start of each diagnostic line. */
export let programName = 'rsl';
let isJson = false;

export function setProgramName(name: string): void {
  programName = name;
}

/** Records the value of `--json`. */
export function setJsonOutput(value: boolean): void {
  isJson = value;
}

/**
 * Reports a failed write to stdout. Ignores EPIPE, because the command must finish its work even if
 * the reader of the pipe exits early, as `head` does.
 */
function onWriteError(this: NodeJS.WriteStream, { code, message }: NodeJS.ErrnoException): void {
  if (code === 'EPIPE' || this === process.stderr) return;
  printToStderr(`${programName}: cannot write to stdout: ${message}`);
  process.exitCode = 1;
}

function print(stream: NodeJS.WriteStream, line: string): void {
  eraseProgress();
  if (stream.listenerCount('error', onWriteError) === 0) stream.on('error', onWriteError);
  stream.write(`${line}\n`);
}

export const printLine = (line: string): void => print(process.stdout, line);
export const printJson = (value: unknown): void => printLine(JSON.stringify(value));
/** Prints text for the operator, as `{ message }` with `--json`. */
export const printMessage = (message: string): void =>
  isJson ? printJson({ message: message.trim() }) : printLine(message);
export const printToStderr = (line: string): void => print(process.stderr, line);

/** Prints only warnings, each prefixed with its `file` or `slot` field, if it has one. */
export const stderrLogger: Logger = {
  ...silentLogger,
  warn: ({ err, file, slot }: { err?: unknown; file?: string; slot?: number }, message: string) => {
    const reason = err instanceof Error ? `: ${err.message}` : '';
    const subject = file ?? (slot === undefined ? undefined : `slot ${slot}`);
    const prefix = subject === undefined ? '' : `${subject}: `;
    printToStderr(`${programName}: ${prefix}${message}${reason}`);
  },
};
