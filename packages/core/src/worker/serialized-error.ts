/** Passes errors between threads. Structured cloning alone would lose their code and fields. */
import { inspect } from 'node:util';
import { errorCodes, type Outcome, RslError, type RslErrorCode } from '../errors/errors.ts';

export interface SerializedError {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
  /** Undefined unless the error is an RslError. */
  readonly outcome: Outcome | undefined;
  /** The error's own properties that have primitive values, including `code`. */
  readonly fields: Readonly<Record<string, string | number | boolean>>;
  readonly cause: SerializedError | undefined;
}

/** Bounds the chain of causes, which may be cyclic. */
const causesMax = 4;

export function serializeError(error: unknown, causesLeft = causesMax): SerializedError {
  if (!(error instanceof Error)) {
    const message = typeof error === 'string' ? error : inspect(error);
    const empty = { stack: undefined, outcome: undefined, cause: undefined, fields: {} };
    return { name: 'Error', message, ...empty };
  }
  const { name, message, stack, cause } = error;
  const primitives = Object.entries(error).filter(([, value]) =>
    ['string', 'number', 'boolean'].includes(typeof value),
  );
  return {
    name,
    message,
    stack,
    outcome: error instanceof RslError ? error.outcome : undefined,
    fields: Object.fromEntries(primitives) as SerializedError['fields'],
    cause:
      cause === undefined || causesLeft === 0 ? undefined : serializeError(cause, causesLeft - 1),
  };
}

/** Restores the name, message and fields. Any subclass of RslError becomes a plain RslError. */
export function deserializeError(serialized: SerializedError): Error {
  const { name, message, stack, outcome, fields, cause } = serialized;
  const options = cause === undefined ? undefined : { cause: deserializeError(cause) };
  const code = fields['code'];
  const isRslError = outcome !== undefined && typeof code === 'string' && code in errorCodes;
  const error = isRslError
    ? new RslError(code as RslErrorCode, message, { ...options, outcome })
    : new Error(message, options);
  if (stack !== undefined) error.stack = stack;
  return Object.assign(error, { ...fields, name });
}
