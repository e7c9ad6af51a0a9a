/** Output of the subcommands that run and exit: results go to stdout, diagnostics to stderr. */
import { type Logger, silentLogger } from '@rsl/core';

export const printLine = (line: string): void => void process.stdout.write(`${line}\n`);
export const printJson = (value: unknown): void => printLine(JSON.stringify(value));
export const printToStderr = (line: string): void => void process.stderr.write(`${line}\n`);

/** Prints warnings about files and discards all other messages. */
export const stderrLogger: Logger = {
  ...silentLogger,
  warn: ({ err, file }: { readonly err?: unknown; readonly file?: unknown }, message: string) => {
    const reason = err instanceof Error ? `: ${err.message}` : '';
    printToStderr(`rsl-server: ${String(file)}: ${message}${reason}`);
  },
};
