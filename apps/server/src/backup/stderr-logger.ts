import { type Logger, silentLogger } from '@rsl/core';

/** Warnings only, for stdout has the answer. */
export const stderrLogger: Logger = {
  ...silentLogger,
  warn: ({ err, file }: { readonly err?: unknown; readonly file?: unknown }, message: string) => {
    const why = err instanceof Error ? `: ${err.message}` : '';
    process.stderr.write(`rsl-server: ${String(file)}: ${message}${why}\n`);
  },
};
