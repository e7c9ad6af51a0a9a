/** Converts errors to and from the form that is sent to clients, keeping their class and fields. */
import {
  CommandExceptionError,
  ConnectError,
  CorruptionError,
  DivergedError,
  errorCodes,
  IllegalChangeError,
  InvalidArgumentError,
  InvalidOptionError,
  LogTruncatedError,
  OverloadedError,
  QueryFailedError,
  ReplayMismatchError,
  RetiredError,
  RslError,
  type RslErrorCode,
  SnapshotCorruptError,
  StateMachineFailedError,
  StreamBehindError,
  TransferError,
} from '@rsl/core';
import { isErrorField, type WireError } from './client-messages.ts';

/**
 * The error classes by name. They are listed one by one, because a namespace import would put all
 * of @rsl/core into the bundle of a client.
 */
const classes: Readonly<Record<string, unknown>> = {
  CommandExceptionError,
  ConnectError,
  CorruptionError,
  DivergedError,
  IllegalChangeError,
  InvalidArgumentError,
  InvalidOptionError,
  LogTruncatedError,
  OverloadedError,
  QueryFailedError,
  ReplayMismatchError,
  RetiredError,
  RslError,
  SnapshotCorruptError,
  StateMachineFailedError,
  StreamBehindError,
  TransferError,
};

/** `DivergedError.subject` is named `of` on the wire. */
const toWireKey = (code: string, key: string): string =>
  code === 'RSL_DIVERGED' && key === 'subject' ? 'of' : key;
const fromWireKey = (code: string, key: string): string =>
  code === 'RSL_DIVERGED' && key === 'of' ? 'subject' : key;

/** Converts an error for sending to a client. Omits `cause`, which can be any value. */
export function toWireError(error: unknown): WireError {
  if (!(error instanceof RslError)) {
    return { code: 'RSL_INTERNAL', outcome: 'unknown', message: String(error) };
  }
  const { code, outcome, message } = error;
  const fields = Object.entries(error)
    .filter(isErrorField)
    .map(([key, value]: [string, unknown]) => [toWireKey(code, key), value] as const);
  if (fields.length === 0) return { code, outcome, message };
  return { code, outcome, message, fields: Object.fromEntries(fields) };
}

/** Rebuilds an error. An unknown code, such as one from a later version, becomes RSL_INTERNAL. */
export function fromWireError({ code, outcome, message, fields }: WireError): RslError {
  const knownCode = Object.hasOwn(errorCodes, code) ? (code as RslErrorCode) : 'RSL_INTERNAL';
  const name = errorCodes[knownCode].class ?? 'RslError';
  // Create an instance of the subclass, but run only the RslError constructor. A subclass's
  // constructor would compose a new message instead of keeping the received one.
  const errorClass = classes[name] as typeof RslError;
  const error = Reflect.construct(RslError, [knownCode, message, { outcome }], errorClass);
  const classFields = Object.entries(fields ?? {})
    .map(([key, value]) => [fromWireKey(code, key), value] as const)
    .filter(([key]) => !(key in error));
  return Object.assign(error, Object.fromEntries(classFields), { name });
}
