/** Output of the subcommands that run and exit: results go to stdout, diagnostics to stderr. */
import { type Logger, silentLogger } from '@rsl/core';
import { eraseProgress } from './progress.ts';

function print(stream: NodeJS.WriteStream, line: string): void {
  eraseProgress();
  stream.write(`${line}\n`);
}

export const printLine = (line: string): void => print(process.stdout, line);
export const printJson = (value: unknown): void => printLine(JSON.stringify(value));
export const printToStderr = (line: string): void => print(process.stderr, line);

/** Prints warnings about files and discards all other messages. */
export const stderrLogger: Logger = {
  ...silentLogger,
  warn: ({ err, file }: { readonly err?: unknown; readonly file?: unknown }, message: string) => {
    const reason = err instanceof Error ? `: ${err.message}` : '';
    printToStderr(`rsl-server: ${String(file)}: ${message}${reason}`);
  },
};
