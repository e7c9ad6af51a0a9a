/**
 * Turns the failure of a command into its result, and records the failure so that replicas can
 * compare it. The simulator's state machine uses the same functions.
 */
import { CommandExceptionError, CommandUnreadableError } from '../errors/errors.ts';
import type { Slot } from '../paxos/slot.ts';
import type { BatchResults } from '../ports/state-machine.ts';
import { applicationErrorOf, type MachineCodec, resultKinds } from './machine-codec.ts';

type ResultEncoder = Pick<MachineCodec, 'encodeResult'>;

const emptyBytes = new Uint8Array(0);

/** Fails a command whose decoding threw `exception`. */
export function pushUnreadable(
  exception: unknown,
  codec: ResultEncoder,
  results: BatchResults,
): void {
  const error = new CommandUnreadableError(exception);
  results.recordError(error.code, error);
  results.push(codec.encodeResult(resultKinds.unreadable, 0), error);
}

/** Fails the command at `offset` if `exception` is an ApplicationError. Returns whether it is. */
export function pushApplicationError(
  exception: unknown,
  offset: number,
  codec: ResultEncoder,
  results: BatchResults,
): boolean {
  const fields = applicationErrorOf(exception);
  if (fields === undefined) return false;
  results.recordError(fields.code);
  const kind = resultKinds.applicationError;
  results.push(results.isWanted(offset) ? codec.encodeResult(kind, fields) : emptyBytes);
  return true;
}

/** Fails a command whose handler threw something other than an ApplicationError. */
export function pushException(
  exception: unknown,
  slot: Slot,
  codec: ResultEncoder,
  results: BatchResults,
): void {
  // Sessions cache results in the replicated state. The exception's message stays out of both the
  // result and the comparison, because it varies with the version of Node and with bundling.
  const error = new CommandExceptionError(slot, exception);
  const name = errorNameOf(exception);
  results.recordError(name ?? error.code, name === undefined ? error : exception);
  results.push(codec.encodeResult(resultKinds.exception, slot), error);
}

/** The name of an Error. Undefined for any other value, even one that throws if read. */
function errorNameOf(exception: unknown): string | undefined {
  try {
    return exception instanceof Error ? String(exception.name) : undefined;
  } catch {
    return undefined;
  }
}
