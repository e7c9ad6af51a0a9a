/**
 * Turns the failure of a command into its result, and records the failure so that replicas can
 * compare it. The simulator's state machine uses the same functions. Also describes failed timers.
 */
import { types } from 'node:util';
import {
  ApplicationError,
  type BatchResults,
  CommandExceptionError,
  RslError,
  type Slot,
  type SlotContext,
} from '@rsl/core';
import { commandUnreadableError, messageOf, withArgument } from '@rsl/core/protocol';
import {
  applicationErrorOf,
  type MachineCodec,
  resultKinds,
  resultsFullError,
} from '../codec/machine-codec.ts';
import { errorOfRefusal } from '../codec/refusals.ts';
import { GuardError, type Mistake } from '../guards/guard-error.ts';
import type { ActiveRelease } from '../releases/active-release.ts';
import { StoreFaultError } from '../state/transactions.ts';
import { copyOf, UnsupportedValueError } from '../state/view.ts';
import { backlogFullError } from '../work/limits.ts';
import type { Block } from '../work/work-item.ts';
import type { CallError } from './call-log.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

type ResultEncoder = Pick<MachineCodec, 'encodeResult'>;

/** Fails a command that could not be decoded. `exception` is what the decoder threw. */
export function pushDecodeError(
  exception: unknown,
  codec: ResultEncoder,
  results: BatchResults,
): void {
  throwIfLimit(exception);
  const error = commandUnreadableError(exception);
  results.recordError(error.code, error);
  results.push(codec.encodeResult(resultKinds.unreadable, /* unused */ 0), error);
}

/** Fails a call that the release does not accept. `refusal` is a `Refusal`. */
export function pushRefusal(refusal: unknown, codec: ResultEncoder, results: BatchResults): void {
  const error = errorOfRefusal(refusal);
  results.recordError(error.code);
  results.push(codec.encodeResult(resultKinds.refused, refusal), error);
}

/** Fails a command that was undone, because the backlog of `effect`, or else of timers, is full. */
export function pushBacklogFull(
  effect: string | null,
  codec: ResultEncoder,
  results: BatchResults,
): void {
  const error = backlogFullError(effect);
  results.recordError(error.code);
  results.push(codec.encodeResult(resultKinds.backlogFull, effect), error);
}

/** Fails a command that has had no effect, because the results of its slot are too large. */
export function pushResultsFull(
  { memoryBytesMax }: SlotContext,
  codec: ResultEncoder,
  results: BatchResults,
): void {
  results.recordError('RSL_OVERLOADED');
  results.countRefusal?.(resultsFullError(memoryBytesMax));
  // Pass no error. A client would resend the command under its number, which is now used.
  results.push(codec.encodeResult(resultKinds.resultsFull, memoryBytesMax));
}

/** Fails a call that resembles one in a slot that an operator has skipped. */
export function pushBlocked(
  { isNarrowed, name, slot }: Block,
  codec: ResultEncoder,
  results: BatchResults,
  isEarly: boolean,
): void {
  // Sessions keep this text in the replicated state, so a replay must not change it.
  const advice = isEarly
    ? 'retry once the fix is deployed'
    : `deploy a fix, or if the command is sound and stays blocked, run \`rsl unblock ${name}\``;
  const message =
    `the command ${name} did not run, because an operator has skipped slot ${slot}, which called ` +
    `it${isNarrowed ? ' with the same argument' : ''}; ${advice}`;
  results.recordError('RSL_SLOT_SKIPPED');
  results.push(codec.encodeResult(resultKinds.blocked, message));
}

/** Fails a command whose handler threw something other than an ApplicationError. */
export function pushException(
  exception: unknown,
  command: string,
  slot: Slot,
  codec: ResultEncoder,
  results: BatchResults,
  args?: unknown,
): void {
  // `instanceof` alone would throw for a revoked proxy.
  if (types.isNativeError(exception) && exception instanceof UnsupportedValueError) {
    results.recordError(exception.code, withArgument(exception, args));
    return results.push(codec.encodeResult(resultKinds.unsupportedValue, exception.message));
  }
  // Leave out the exception's message, which varies with the Node version and the bundler. Both the
  // result and the recorded error must be the same on all replicas: sessions cache results in the
  // replicated state, and replicas compare their errors.
  const error = new CommandExceptionError(command, slot, { cause: exception });
  results.recordError(errorNameOf(exception) ?? error.code, withArgument(error, args));
  const mistake = mistakeOf(exception);
  const fields = { command, slot, ...(mistake && { mistake }) };
  results.push(codec.encodeResult(resultKinds.exception, fields), error);
}

/** Returns the code of the error with which `pushException` fails a command. */
export const exceptionCodeOf = (exception: unknown): string =>
  types.isNativeError(exception) && exception instanceof UnsupportedValueError
    ? exception.code
    : 'RSL_COMMAND_EXCEPTION';

/** Call it before the rollback, because an ApplicationError's data may be a part of the state. */
export function toCallError(code: string, exception: unknown): CallError {
  const error = { code, message: messageOf(exception) };
  try {
    const data = applicationErrorOf(exception)?.data;
    return data === undefined ? error : { ...error, data: copyOf(data) };
  } catch (cause) {
    throwIfLimit(cause);
    return error; // The caller has not received such data either.
  }
}

export const mistakeOf = (exception: unknown): Mistake | undefined =>
  types.isNativeError(exception) && exception instanceof GuardError ? exception.mistake : undefined;

/** Maps a stack to the source files, unless nobody reads it: a caller's ApplicationError. */
export function mapStack({ code }: ActiveRelease, exception: unknown, hasCaller = true): void {
  if (!hasCaller || applicationErrorOf(exception) === undefined) code.mapStack?.(exception);
}

export const isStoreFault = (exception: unknown): boolean =>
  types.isNativeError(exception) && exception instanceof StoreFaultError;

/** Names the error of work that is set aside, in the same way on all replicas. */
export function errorCodeOf(exception: unknown): string {
  try {
    if (exception instanceof RslError || exception instanceof ApplicationError)
      return String(exception.code);
  } catch (error) {
    throwIfLimit(error);
    // A revoked proxy, or a getter.
  }
  return errorNameOf(exception) ?? 'Error';
}

/** Returns an Error's name, or undefined for other values and if reading the name throws. */
function errorNameOf(exception: unknown): string | undefined {
  try {
    return exception instanceof Error ? String(exception.name) : undefined;
  } catch (error) {
    throwIfLimit(error);
    return undefined;
  }
}
