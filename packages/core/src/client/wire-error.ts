import { errorCodes, RslError, type RslErrorCode } from '../errors/errors.ts';
import type { WireError } from './client-messages.ts';

/** What goes over the wire of an error. */
export function toWireError(error: unknown): WireError {
  if (error instanceof RslError) {
    const { code, outcome, message } = error;
    return { code, outcome, message };
  }
  return { code: 'RSL_INTERNAL', outcome: 'unknown', message: String(error) };
}

/** The error again; a code of a later version is an internal error here. */
export function fromWireError({ code, outcome, message }: WireError): RslError {
  const known = code in errorCodes ? (code as RslErrorCode) : 'RSL_INTERNAL';
  return new RslError(known, outcome, message);
}
