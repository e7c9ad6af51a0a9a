/** Converts errors to and from the form that is sent to clients. */
import { errorCodes, RslError, type RslErrorCode } from '../errors/errors.ts';
import type { WireError } from './client-messages.ts';

export function toWireError(error: unknown): WireError {
  if (error instanceof RslError) {
    const { code, outcome, message } = error;
    return { code, outcome, message };
  }
  return { code: 'RSL_INTERNAL', outcome: 'unknown', message: String(error) };
}

/** An unknown code, such as one from a later version, becomes RSL_INTERNAL. */
export function fromWireError({ code, outcome, message }: WireError): RslError {
  const knownCode = code in errorCodes ? (code as RslErrorCode) : 'RSL_INTERNAL';
  return new RslError(knownCode, outcome, message);
}
