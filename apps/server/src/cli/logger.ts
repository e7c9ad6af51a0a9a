/** Creates the server's logger, which writes JSON or human-readable lines to stdout. */
import { type DestinationStream, type Logger, pino, stdTimeFunctions } from 'pino';
import type { LogFormat } from './start-settings.ts';

export interface LoggingOptions {
  readonly id: number;
  readonly level: string;
  readonly format: LogFormat;
}

/** Writes synchronously, so that the last lines before a crash are not lost. */
export function createLogger({ id, level, format }: LoggingOptions): Logger {
  const stdout = pino.destination({ dest: 1, sync: true });
  const destination = format === 'json' ? stdout : prettyDestination(stdout);
  return pino({ level, base: { replica: id }, timestamp: stdTimeFunctions.isoTime }, destination);
}

/** Reformats each JSON line as `22:58:03.120 WARN <replica ID> <message> · field=value`. */
function prettyDestination(stdout: DestinationStream): DestinationStream {
  return {
    write(line) {
      const fields: unknown = JSON.parse(line);
      if (typeof fields !== 'object' || fields === null) return;
      const { time, level, replica, msg, ...rest } = fields as Record<string, unknown>;
      const label = (pino.levels.labels[Number(level)] ?? 'info').toUpperCase().padEnd(5);
      const pairs = Object.entries(rest).map(([name, value]) => `${name}=${formatValue(value)}`);
      const tail = pairs.length === 0 ? '' : ` · ${pairs.join(' ')}`;
      stdout.write(
        `${String(time).slice(11, 23)} ${label} ${String(replica)} ${String(msg)}${tail}\n`,
      );
    },
  };
}

const formatValue = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);
