/** Adapts a state machine that works with JavaScript values to the byte-oriented interface. */
import { Packr } from 'msgpackr/pack';
import { Unpackr } from 'msgpackr/unpack';
import {
  ApplicationError,
  CommandExceptionError,
  CommandFailedError,
  CommandUnreadableError,
  InvalidOptionError,
  ResultGoneError,
} from './errors/errors.ts';
import { put64, ByteReader } from './codec/bytes.ts';
import { canonicalizeNaNs, checkMsgpack } from './codec/msgpack-guard.ts';
import type { Slot } from './paxos/slot.ts';
import type {
  Batch,
  CommandCodec,
  BatchResults,
  SlotContext,
  StateMachine,
} from './ports/state-machine.ts';
import type { SessionId } from './sessions/session-key.ts';

/** The slot and time at which a command executes. Only the `live` flag differs among replicas. */
export interface CommandContext extends SlotContext {
  /** The command's index within its slot. `(slot, offset)` totally orders all commands. */
  readonly offset: number;
  /** The session that sent the command, if any. */
  readonly session: SessionId | undefined;
}

/** A state machine with commands of type `C`, results of type `R` and snapshots of type `S`. */
export interface TypedStateMachine<C, R, S> {
  /**
   * Must be deterministic: it may depend only on the command, the context and the state. Throw an
   * ApplicationError to return an error to the caller. For any other exception, see `onException`.
   */
  execute(command: C, context: CommandContext): R;
  /**
   * What happens if `execute` throws something other than an ApplicationError.
   * - `reject`, the default: the caller gets RSL_COMMAND_EXCEPTION, the exception is logged, and
   *   the replica continues. Changes made before the exception remain. A replica that fails
   *   differently from a quorum stops with RSL_DIVERGED.
   * - `stop`: the replica stops with RSL_STATE_MACHINE_FAILED. One bad command then stops the whole
   *   group, so use this only if a partly executed command is worse than an outage.
   *
   * A command that cannot be decoded always fails with RSL_COMMAND_UNREADABLE.
   */
  readonly onException?: 'reject' | 'stop';
  /** The highest application version that this code supports. See `StateMachine.version`. */
  readonly version?: number;
  /** Returns the version that introduced a command. See `StateMachine.commandVersion`. */
  commandVersion?(command: C): number | undefined;
  /** Returns the entire state, even if on disk, as plain data in the format of `version`. */
  snapshot(version: number): S;
  /** Replaces the entire state with a result of `snapshot` that was encoded and decoded again. */
  restore(state: S, version: number): void;
  /**
   * Called before the commands of each slot, for example to begin a transaction. It is also called
   * for an empty batch, which only advances the replicated time (`context.timeMs`), but not for a
   * slot that has no effect, such as a no-op. An exception stops the replica.
   */
  beginSlot?(context: SlotContext): void;
  /** Called after the commands of a slot, unless `beginSlot` or `execute` stopped the replica. */
  endSlot?(context: SlotContext): void;
  /**
   * For a state machine that persists its own state: returns the last slot whose changes are all
   * durable, or 0 if there is none. That slot and earlier ones are not executed again.
   */
  open?(): Slot | Promise<Slot>;
  /** Returns the time at which the next timer is due, if any. See `StateMachine.wakeAtMs`. */
  wakeAtMs?(): number | undefined;
  /** Called when a session is closed or expires. See `StateMachine.sessionEnded`. */
  sessionEnded?(session: SessionId, context: SlotContext): void;
  /** Called when an operator has moved replicated time back. See `StateMachine.timeReset`. */
  timeReset?(previousTimeMs: number, context: SlotContext): void;
}

/** Encodes the commands, results and snapshots of a typed state machine. */
export interface ValueCodec {
  /** The caller takes ownership of the returned bytes; the codec must not reuse them. */
  encode(value: unknown): Uint8Array;
  /** The inverse of `encode`, within the limits of the encoding. */
  decode(bytes: Uint8Array): unknown;
  /**
   * Used instead of `decode` for commands, which may come from any client. Decodes the range
   * [start, end) of `bytes`. Throw to fail the command with RSL_COMMAND_UNREADABLE. Reject input
   * that would take too long to decode, or might decode differently on some replicas.
   */
  decodeCommand?(bytes: Uint8Array, start: number, end: number): unknown;
}

const packr = new Packr({ useRecords: false });
/** Slower, but `packr` cannot encode an object with more than 65,535 properties. */
const largeObjectPackr = new Packr({ useRecords: false, variableMapSize: true });
const unpackr = new Unpackr({ useRecords: false });

/**
 * The default codec. Supports numbers, strings, booleans, null, arrays, objects, Uint8Array and
 * Date. A Map decodes as an object and a Set as an array, so store their entries instead. A
 * command may nest arrays and objects at most 256 deep.
 */
export const msgpack: ValueCodec = {
  // The packer reuses its buffer, so the result must be copied.
  encode: (value) => canonicalizeNaNs(Uint8Array.prototype.slice.call(pack(value))),
  decode: (bytes) => unpackr.unpack(bytes),
  decodeCommand(bytes, start, end) {
    checkMsgpack(bytes, start, end);
    // Decoding a range lets msgpackr reuse one DataView for all commands of a batch.
    return unpackr.unpack(bytes, { start, end });
  },
};

function pack(value: unknown): Uint8Array {
  try {
    return packr.pack(value);
  } catch (error) {
    if (!(error instanceof Error && error.message.includes('variableMapSize'))) throw error;
    return largeObjectPackr.pack(value);
  }
}

/**
 * A decoded binary value has the class of the codec's input, so that class must not depend on
 * whether the command came from a socket (a Buffer) or from the log.
 */
const plainViewOf = (bytes: Uint8Array): Uint8Array =>
  new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);

function decodeCommand(codec: ValueCodec, view: Uint8Array, start: number, end: number): unknown {
  if (codec.decodeCommand === undefined) return codec.decode(view.subarray(start, end));
  return codec.decodeCommand(view, start, end);
}

/**
 * Wraps a typed state machine for `startReplica`. `codec` defaults to `msgpack`. Throws
 * RSL_INVALID_OPTION if `machine` has no synchronous `execute` or an invalid `onException`.
 */
export function typed<C, R, S>(
  machine: TypedStateMachine<C, R, S>,
  codec: ValueCodec = msgpack,
): StateMachine & { readonly codec: CommandCodec<C, R> } {
  if (typeof machine.execute !== 'function') {
    throw new InvalidOptionError('stateMachine', 'must have an `execute` function');
  }
  // Its exceptions would be unhandled rejections, which end the process of every replica.
  if (machine.execute.constructor.name === 'AsyncFunction') {
    throw new InvalidOptionError('stateMachine.execute', 'must be synchronous; remove `async`');
  }
  const { onException = 'reject', version = 1 } = machine;
  if (onException !== 'reject' && onException !== 'stop') {
    const reason = `expected reject or stop, got ${String(onException)}`;
    throw new InvalidOptionError('stateMachine.onException', reason);
  }
  const commandVersion = (bytes: Uint8Array, start: number, end: number): number | undefined =>
    machine.commandVersion?.(decodeCommand(codec, plainViewOf(bytes), start, end) as C);
  const timeReset = machine.timeReset?.bind(machine);
  const open = machine.open?.bind(machine);
  const wakeAtMs = machine.wakeAtMs?.bind(machine);
  const sessionEnded = machine.sessionEnded?.bind(machine);
  return {
    codec: {
      encodeCommand: (command) => codec.encode(command),
      decodeCommand: (bytes) => decodeCommand(codec, plainViewOf(bytes), 0, bytes.length) as C,
      decodeResult: (bytes) => decodeResult(codec, bytes) as R,
    },
    version,
    execute: (batch, results) => executeAll(machine, codec, batch, results),
    // Encode immediately, before later commands can change the state.
    save: (groupVersion) => [codec.encode(machine.snapshot(groupVersion))],
    load: async (chunks, groupVersion) =>
      machine.restore(codec.decode(await concatChunks(chunks)) as S, groupVersion),
    ...(machine.commandVersion === undefined ? {} : { commandVersion }),
    ...(timeReset === undefined ? {} : { timeReset }),
    ...(open === undefined ? {} : { open: async () => await open() }),
    ...(wakeAtMs === undefined ? {} : { wakeAtMs }),
    ...(sessionEnded === undefined ? {} : { sessionEnded }),
  };
}

const emptyBytes = new Uint8Array(0);

function executeAll<C, R, S>(
  machine: TypedStateMachine<C, R, S>,
  codec: ValueCodec,
  batch: Batch,
  results: BatchResults,
): void {
  const { slot, timeMs, version, live } = batch;
  const view = plainViewOf(batch.bytes);
  machine.beginSlot?.({ slot, timeMs, version, live });
  for (let offset = 0; offset < batch.count; offset += 1) {
    let command: C;
    try {
      command = decodeCommand(codec, view, batch.start(offset), batch.end(offset)) as C;
    } catch (exception) {
      const error = new CommandUnreadableError(exception);
      results.recordError(error.code, error);
      results.push(Uint8Array.of(tags.unreadable), error);
      continue;
    }
    const session = batch.session(offset);
    const context: CommandContext = { slot, offset, timeMs, version, live, session };
    let result: R;
    try {
      result = machine.execute(command, context);
    } catch (exception) {
      const rejection = rejectionOf(exception);
      if (rejection !== undefined) pushRejection(rejection, offset, codec, results);
      else if (machine.onException === 'stop') throw exception;
      else pushException(exception, slot, results);
      continue;
    }
    if (results.isWanted(offset)) pushEncoded(tags.value, result, codec, results);
    else results.push(emptyBytes);
  }
  machine.endSlot?.({ slot, timeMs, version, live });
}

/** The first byte of an encoded result. */
const tags = { value: 0, error: 1, exception: 2, unreadable: 3, unencodable: 4 } as const;

type Rejection = readonly [code: string, message: string, data: unknown];

/** The fields of an ApplicationError. Undefined for other values, even one that throws if read. */
function rejectionOf(exception: unknown): Rejection | undefined {
  try {
    if (!(exception instanceof ApplicationError)) return undefined;
    return [String(exception.code), exception.message, exception.data];
  } catch {
    return undefined;
  }
}

/** The name of an Error. Undefined for any other value, even one that throws if read. */
function errorNameOf(exception: unknown): string | undefined {
  try {
    return exception instanceof Error ? String(exception.name) : undefined;
  } catch {
    return undefined;
  }
}

function pushRejection(
  rejection: Rejection,
  offset: number,
  codec: ValueCodec,
  results: BatchResults,
): void {
  results.recordError(rejection[0]);
  if (results.isWanted(offset)) pushEncoded(tags.error, rejection, codec, results);
  else results.push(emptyBytes);
}

function pushException(exception: unknown, slot: Slot, results: BatchResults): void {
  // Sessions cache results in the replicated state. The exception's message stays out of both the
  // result and the comparison, because it varies with the version of Node and with bundling.
  const error = new CommandExceptionError(slot, exception);
  const name = errorNameOf(exception);
  results.recordError(name ?? error.code, name === undefined ? error : exception);
  const result = new Uint8Array(9);
  result[0] = tags.exception;
  put64(result, 1, slot);
  results.push(result, error);
}

/** A failure to encode is not a command error, as replicas that skip encoding would not see it. */
function pushEncoded(tag: number, value: unknown, codec: ValueCodec, results: BatchResults): void {
  let result: Uint8Array;
  try {
    const bytes = codec.encode(value);
    result = new Uint8Array(1 + bytes.length);
    result.set(bytes, 1);
  } catch (cause) {
    return results.push(Uint8Array.of(tags.unencodable), unencodableError({ cause }));
  }
  result[0] = tag;
  results.push(result);
}

const unencodableError = (options?: ErrorOptions): ResultGoneError =>
  new ResultGoneError('the command executed, but the codec cannot encode its result', options);

/** Throws the command's error if the result encodes one. */
function decodeResult(codec: ValueCodec, bytes: Uint8Array): unknown {
  const tag = bytes[0];
  if (tag === tags.value) return codec.decode(bytes.subarray(1));
  if (tag === tags.exception) throw new CommandExceptionError(new ByteReader(bytes, 1).u64());
  if (tag === tags.unreadable) throw new CommandUnreadableError();
  if (tag === tags.unencodable) throw unencodableError();
  const [code, message, data] = codec.decode(bytes.subarray(1)) as [string, string, unknown];
  throw new CommandFailedError(code, message, data);
}

async function concatChunks(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) parts.push(chunk);
  return Buffer.concat(parts);
}
