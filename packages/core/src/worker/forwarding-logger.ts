/** Forwards log lines from the worker thread to the user's logger on the main thread. */
import { inspect } from 'node:util';
import type { Logger } from '../ports/logger.ts';
import { serializeError, type SerializedError, deserializeError } from './serialized-error.ts';
import type { EngineEvent, LogLevel } from './messages.ts';

export function createForwardingLogger(emit: (event: EngineEvent) => void): Logger {
  const logAt =
    (level: LogLevel) =>
    (fields: object, message: string): void =>
      emit({ kind: 'log', level, fields: toCloneable(fields), message });
  return { debug: logAt('debug'), info: logAt('info'), warn: logAt('warn'), error: logAt('error') };
}

/** Serializes errors. Any other value that might not survive cloning is converted to text. */
function toCloneable(fields: object): Record<string, unknown> {
  const entries = Object.entries(fields).map(([name, value]: [string, unknown]) => {
    if (value instanceof Error) return [name, { serializedError: serializeError(value) }];
    return [name, isPlain(value) ? value : inspect(value)];
  });
  return Object.fromEntries(entries) as Record<string, unknown>;
}

const plainTypes = ['string', 'number', 'boolean', 'undefined', 'bigint'];

const isPlain = (value: unknown): boolean =>
  value === null ||
  plainTypes.includes(typeof value) ||
  (Array.isArray(value) && value.every(isPlain));

/** Passes a forwarded line to the user's logger. Runs on the main thread. */
export function writeLogEvent(logger: Logger, line: Extract<EngineEvent, { kind: 'log' }>): void {
  const entries = Object.entries(line.fields).map(([name, value]) => {
    const { serializedError } = (value ?? {}) as { readonly serializedError?: SerializedError };
    return [name, serializedError === undefined ? value : deserializeError(serializedError)];
  });
  logger[line.level](Object.fromEntries(entries) as object, line.message);
}
