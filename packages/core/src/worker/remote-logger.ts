import { inspect } from 'node:util';
import type { Logger } from '../ports/logger.ts';
import { serializeError, type SerializedError, deserializeError } from './serialized-error.ts';
import type { EngineEvent, LogLevel } from './messages.ts';

/** A logger whose lines are written on the other thread. */
export function createRemoteLogger(tell: (happening: EngineEvent) => void): Logger {
  const line =
    (level: LogLevel) =>
    (fields: object, message: string): void =>
      tell({ kind: 'log', level, fields: cloneable(fields), message });
  return { debug: line('debug'), info: line('info'), warn: line('warn'), error: line('error') };
}

/** Whatever cannot be cloned goes as text. */
function cloneable(fields: object): Record<string, unknown> {
  const entries = Object.entries(fields).map(([name, value]: [string, unknown]) => {
    if (value instanceof Error) return [name, { portableError: serializeError(value) }];
    return [name, isPlain(value) ? value : inspect(value)];
  });
  return Object.fromEntries(entries) as Record<string, unknown>;
}

const plainTypes = ['string', 'number', 'boolean', 'undefined', 'bigint'];

const isPlain = (value: unknown): boolean =>
  value === null ||
  plainTypes.includes(typeof value) ||
  (Array.isArray(value) && value.every(isPlain));

/** The line, on the thread where it is written. */
export function writeLogEvent(logger: Logger, line: Extract<EngineEvent, { kind: 'log' }>): void {
  const entries = Object.entries(line.fields).map(([name, value]) => {
    const { portableError } = (value ?? {}) as { readonly portableError?: SerializedError };
    return [name, portableError === undefined ? value : deserializeError(portableError)];
  });
  logger[line.level](Object.fromEntries(entries) as object, line.message);
}
