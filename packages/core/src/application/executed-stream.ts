/** Implements `Replica.executed`, which streams executed slots at the pace of its consumer. */
import { requires } from '@rsl/contracts';
import type { ExecutedSlot } from '../api/api.ts';
import { BatchReader } from '../codec/batch.ts';
import { abortedError } from '../errors/errors.ts';
import type { Slot } from '../paxos/slot.ts';
import { type Value, valueKindOf } from '../paxos/value.ts';
import type { Clock } from '../ports/clock.ts';
import { StreamEndPacer } from '../system/stream-end-pacer.ts';
import { retainedBytesOf, type ExecutedSlots, type RetainedSlot } from './executed-slots.ts';

export interface StreamOptions<C> {
  readonly from: Slot;
  readonly signal: AbortSignal | undefined;
  readonly decode: (command: Uint8Array) => C;
  /** Used instead of `decode` if the codec can pack several commands into one. */
  readonly decodeMany?: ((command: Uint8Array) => C[]) | undefined;
  readonly clock: Clock;
}

/** After this many bytes, a stream pauses for one event loop iteration to let the replica run. */
const bytesBetweenPauses = 256 * 1024;

export async function* streamExecutedSlots<C>(
  slots: ExecutedSlots,
  options: StreamOptions<C>,
  pacer = new StreamEndPacer(options.clock),
): AsyncGenerator<ExecutedSlot<C>, void, void> {
  try {
    yield* readSlots(slots, options);
  } catch (error) {
    await pacer.pause(slots.isClosed);
    throw error;
  }
  await pacer.pause(slots.isClosed);
}

async function* readSlots<C>(
  slots: ExecutedSlots,
  { clock, decode, decodeMany, from, signal }: StreamOptions<C>,
): AsyncGenerator<ExecutedSlot<C>, void, void> {
  const decodeCalls = decodeMany ?? ((command: Uint8Array) => [decode(command)]);
  const reader = new BatchReader();
  let nextSlot = from;
  let bytesSincePause = 0;
  for (;;) {
    if (signal?.aborted) throw abortedError(signal.reason);
    if (slots.isClosed && slots.failure === undefined) return;
    const retained = slots.at(nextSlot);
    if (retained === undefined) {
      await slots.waitForChange(signal);
    } else if (bytesSincePause >= bytesBetweenPauses) {
      bytesSincePause = 0;
      await new Promise<void>((resolve) => clock.defer(resolve));
    } else {
      requires(() => retained.slot === nextSlot, 'stream-1: slots are streamed once, in order');
      bytesSincePause += retainedBytesOf(retained);
      nextSlot += 1;
      yield decodeSlot(retained, reader, decodeCalls, decodeMany !== undefined);
    }
  }
}

/** Decodes all of the state machine's commands in a value from the log. */
export function decodeValue<C>(
  slot: Slot,
  value: Value,
  decode: (command: Uint8Array) => C[],
): ExecutedSlot<C> | undefined {
  if (valueKindOf(value) !== 'batch') return undefined;
  const reader = new BatchReader();
  reader.open(value);
  const positions = reader.subBatches
    .flatMap(({ count, isControl }) => new Array<boolean>(count).fill(isControl))
    .flatMap((isControl, i) => (isControl ? [] : i));
  const retained = { slot, timeMs: reader.timestampMs, value };
  return decodeSlot({ ...retained, positions: Uint32Array.from(positions) }, reader, decode);
}

/**
 * Decodes a slot's executed commands. `positions` holds their indexes in the batch, or is undefined
 * if the whole batch was executed.
 */
function decodeSlot<C>(
  { notes, positions, slot, timeMs, value }: RetainedSlot,
  reader: BatchReader,
  decode: (command: Uint8Array) => C[],
  usesNotes = false,
): ExecutedSlot<C> {
  if (value !== undefined) reader.open(value);
  const length = value === undefined ? 0 : (positions?.length ?? reader.count);
  const encoded = Array.from({ length }, (_, i) => {
    const position = positions?.[i] ?? i;
    return reader.bytes.subarray(reader.start(position), reader.end(position));
  });
  if (usesNotes && notes !== undefined)
    return { slot, timeMs, ...notes.describe(encoded) } as ExecutedSlot<C>;
  const commands: C[] = [];
  for (const bytes of encoded) {
    try {
      for (const command of decode(bytes)) commands.push(command);
    } catch {
      // Omit an undecodable command. It failed with RSL_COMMAND_UNREADABLE and did not execute.
    }
  }
  return { slot, timeMs, commands };
}
