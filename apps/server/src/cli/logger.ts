/**
 * The output of a running server: JSON or human-readable log lines on stdout, and fatal errors on
 * stderr. Do not use `process.stdout` or `process.stderr` instead: they can stall or stop the
 * server if the output is blocked or broken.
 */
import { inspect } from 'node:util';
import { type Logger, pino, stdTimeFunctions } from 'pino';
import { exitWithoutClosing } from './exit.ts';
import { LogSink } from './log-sink.ts';
import type { LogFormat } from './start-settings.ts';

export interface LoggingOptions {
  readonly id: number;
  readonly level: string;
  readonly format: LogFormat;
}

const droppedMessage = 'log lines were dropped, because the output was blocked or failed';

const stderr = new LogSink({
  destination: 2,
  formatNotice: (dropped) => `rsl-server: ${dropped} ${droppedMessage}`,
});

export const printFailure = (text: string): void => stderr.write(text);

export function createLogger({ id, level, format }: LoggingOptions): Logger {
  const render = (json: string): string => (format === 'json' ? json.trimEnd() : prettify(json));
  const stdout = new LogSink({
    destination: 1,
    formatNotice(dropped) {
      const header = { level: pino.levels.values.warn, time: new Date(), replica: id };
      const fields = { event: 'log-lines-dropped', dropped, msg: droppedMessage };
      return render(JSON.stringify({ ...header, ...fields }));
    },
  });
  const options = { level, base: { replica: id }, timestamp: stdTimeFunctions.isoTime };
  const logger = pino(options, { write: (json) => stdout.write(render(json)) });
  return Object.defineProperty(logger, 'droppedLines', { get: () => stdout.droppedLines });
}

/**
 * Takes over the printing of process warnings and uncaught exceptions. Node's default handlers
 * would hang for as long as stderr is blocked.
 */
export function captureProcessOutput(logger: Logger): void {
  process.removeAllListeners('warning').on('warning', ({ message, name }) => {
    logger.warn({ event: 'process-warning', name }, message);
  });
  process.on('uncaughtException', (error) => {
    printFailure(`rsl-server: uncaught exception: ${inspect(error)}`);
    exitWithoutClosing();
  });
}

/**
 * Reformats a JSON line as `22:58:03.120 WARN <replica ID> <message> · field=value`. Some of the
 * text comes from clients, so it is escaped wherever it could pass for another field or line, or
 * for a terminal's escape sequence.
 */
export function prettify(json: string): string {
  const { time, level, replica, msg, ...rest } = JSON.parse(json) as Record<string, unknown>;
  const label = (pino.levels.labels[Number(level)] ?? 'info').toUpperCase().padEnd(5);
  const pairs = Object.entries(rest).map(([name, value]) => `${name}=${formatValue(value)}`);
  const tail = pairs.length === 0 ? '' : ` · ${pairs.join(' ')}`;
  const timeOfDay = String(time).slice(11, 23);
  const text = `${String(msg).replaceAll('·', toEscapeCode)}${tail}`;
  const line = `${timeOfDay} ${label} ${String(replica)} ${text}`;
  return line.replace(/[\p{Cc}\p{Zl}\p{Zp}]/gu, toEscapeCode);
}

const formatValue = (value: unknown): string =>
  typeof value === 'string' && !/[\s"]/.test(value) ? value : JSON.stringify(value);

const toEscapeCode = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
