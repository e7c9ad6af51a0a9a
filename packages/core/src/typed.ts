/** Adapts a state machine that works with JavaScript values to the byte-oriented interface. */
import { Packr } from 'msgpackr/pack';
import { Unpackr } from 'msgpackr/unpack';
import { ApplicationError, CommandFailedError, InvalidOptionError } from './errors/errors.ts';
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
   * ApplicationError to return an error to the caller; any other exception stops the replica.
   */
  execute(command: C, context: CommandContext): R;
  /** Returns the entire current state as plain data, including any state kept on disk. */
  snapshot(): S;
  /** Replaces the entire state with a result of `snapshot` that was encoded and decoded again. */
  restore(state: S): void;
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
}

/** Encodes the commands, results and snapshots of a typed state machine. */
export interface ValueCodec {
  /** The caller takes ownership of the returned bytes; the codec must not reuse them. */
  encode(value: unknown): Uint8Array;
  /** The inverse of `encode`, within the limits of the encoding. */
  decode(bytes: Uint8Array): unknown;
}

const packr = new Packr({ useRecords: false });
const unpackr = new Unpackr({ useRecords: false });

/**
 * The default codec. Supports numbers, strings, booleans, null, arrays, objects, Uint8Array and
 * Date. A Map decodes as an object and a Set as an array, so store their entries instead.
 */
export const msgpack: ValueCodec = {
  // The packer reuses its buffer, so the result must be copied.
  encode: (value) => Uint8Array.prototype.slice.call(packr.pack(value)),
  decode: (bytes) => unpackr.unpack(bytes),
};

/**
 * Wraps a typed state machine for `startReplica`. `codec` defaults to `msgpack`. Throws
 * RSL_INVALID_OPTION if `machine` has no `execute` function.
 */
export function typed<C, R, S>(
  machine: TypedStateMachine<C, R, S>,
  codec: ValueCodec = msgpack,
): StateMachine & { readonly codec: CommandCodec<C, R> } {
  if (typeof machine.execute !== 'function') {
    throw new InvalidOptionError('stateMachine', 'must have an `execute` function');
  }
  const open = machine.open?.bind(machine);
  const wakeAtMs = machine.wakeAtMs?.bind(machine);
  const sessionEnded = machine.sessionEnded?.bind(machine);
  return {
    codec: {
      encodeCommand: (command) => codec.encode(command),
      decodeCommand: (bytes) => codec.decode(bytes) as C,
      decodeResult: (bytes) => decodeResult(codec, bytes) as R,
    },
    execute: (batch, results) => executeAll(machine, codec, batch, results),
    // Encode immediately, before later commands can change the state.
    save: () => [codec.encode(machine.snapshot())],
    load: async (chunks) => machine.restore(codec.decode(await concatChunks(chunks)) as S),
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
  const { slot, timeMs, live } = batch;
  machine.beginSlot?.({ slot, timeMs, live });
  for (let offset = 0; offset < batch.count; offset += 1) {
    const bytes = batch.bytes.subarray(batch.start(offset), batch.end(offset));
    const command = codec.decode(bytes) as C;
    const isResultWanted = results.isWanted(offset);
    const context: CommandContext = { slot, offset, timeMs, live, session: batch.session(offset) };
    let encoded = emptyBytes;
    try {
      const result = machine.execute(command, context);
      if (isResultWanted) encoded = prependTag(valueTag, codec.encode(result));
    } catch (error) {
      if (!(error instanceof ApplicationError)) throw error;
      const { code, message, data } = error;
      if (isResultWanted) encoded = prependTag(errorTag, codec.encode([code, message, data]));
    }
    results.push(encoded);
  }
  machine.endSlot?.({ slot, timeMs, live });
}

// The first byte of an encoded result.
const valueTag = 0;
const errorTag = 1;

function prependTag(tag: number, bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const result = new Uint8Array(1 + bytes.length);
  result[0] = tag;
  result.set(bytes, 1);
  return result;
}

/** Throws CommandFailedError if the result encodes an ApplicationError. */
function decodeResult(codec: ValueCodec, bytes: Uint8Array): unknown {
  const value = codec.decode(bytes.subarray(1));
  if (bytes[0] === valueTag) return value;
  const [code, message, data] = value as [string, string, unknown];
  throw new CommandFailedError(code, message, data);
}

async function concatChunks(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) parts.push(chunk);
  return Buffer.concat(parts);
}
