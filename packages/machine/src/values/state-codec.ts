/**
 * Saves and loads a whole state. The bytes are a series of parts, each a u32 length (little-endian)
 * and an array of scalar tokens (see tokens.ts). The first two tokens are the format and the
 * state's application version. If the machine has its own `save`, a third token is the slot. The
 * state follows. The library's fields are never stored in the state, where a key that a client
 * chooses could be taken for one of them.
 *
 * If side effects are pending, parts that hold them come first: the format, then encoded effects.
 *
 * A repeated property or class name is written as a number. The numbering restarts in each part,
 * which keeps the table of names small.
 */
import { put32, u32At } from '@rsl/bytes';
import type { Heap } from '@rsl/core';
import type { ClassTable } from './class-table.ts';
import { PointInTimeSource } from './point-in-time-source.ts';
import { packTokens, unpackTokens } from './tokens.ts';
import { ValueReader } from './value-reader.ts';
import { ValueWriter } from './value-writer.ts';

const formats = { plainState: 1, customSave: 2, effects: 7 } as const;
const lengthBytes = 4;
/**
 * A part ends when it reaches this *weight*, which is `ValueWriter`'s estimate of the bytes
 * written. Both this limit and the way weight is computed are part of the format.
 */
const partWeight = 64 * 1024;
/**
 * The weight to write between pauses. It is much smaller than a part, because writing a whole part
 * can block the event loop for 200 ms while the garbage collector is busy.
 */
export const workBetweenPauses = 2 * 1024;
const noBytes = new Uint8Array(0);

export interface VersionedState {
  readonly state: unknown;
  readonly version: number;
  /** The last executed slot. Present only if `state` comes from the machine's own `save`. */
  readonly slot?: number;
  /** The encoded pending effects. */
  readonly effects?: readonly Uint8Array[];
}

/**
 * Yields the state, encoded as it was when iteration began. Within a part, yields an empty chunk
 * after each `stepWeight` of work, so that the caller can pause. `stepWeight` does not affect the
 * bytes. Throws RSL_UNSUPPORTED_VALUE on reaching a value that cannot be restored exactly.
 *
 * A pause needs copies of the unwritten objects. If `heap` has no room for them, the rest of the
 * state is encoded at once instead, into parts that are held outside the heap.
 */
export function* saveState(
  { effects = [], state, version, slot }: VersionedState,
  classes: ClassTable,
  stepWeight = partWeight,
  heap?: Heap,
): Generator<Uint8Array, void, void> {
  const source = new PointInTimeSource(classes, heap);
  const parts: Uint8Array[] = [];
  const effectParts = encodeEffectParts(effects); // Yields nothing after its first use.
  const header =
    slot === undefined ? [formats.plainState, version] : [formats.customSave, version, slot];
  const writer = new ValueWriter(header, source, 'state');
  try {
    writer.names = new Map();
    writer.write(state);
    for (let isDone = false; !isDone; ) {
      isDone = writer.resume(Math.min(partWeight, writer.weight + stepWeight));
      // Make `source` copy the unwritten items now, because commands may change them during the
      // `yield`.
      writer.visitUnwritten((item) => source.beforePause(item));
      if (!isDone && writer.weight < partWeight) {
        if (!source.isOutOfHeap) yield noBytes;
        continue;
      }
      const part = encodePart(writer.tokens);
      writer.tokens = [];
      writer.weight = 0;
      writer.names.clear();
      if (source.isOutOfHeap) parts.push(part);
      else {
        yield* effectParts;
        yield part;
      }
    }
  } finally {
    writer.close();
    source.close();
  }
  yield* effectParts;
  yield* parts;
}

function encodePart(tokens: readonly unknown[]): Uint8Array {
  const packed = packTokens(tokens);
  const part = new Uint8Array(lengthBytes + packed.length);
  put32(part, 0, packed.length);
  part.set(packed, lengthBytes);
  return part;
}

function* encodeEffectParts(effects: readonly Uint8Array[]): Generator<Uint8Array, void, void> {
  for (let start = 0, end = 0; start < effects.length; start = end) {
    for (let bytes = 0; end < effects.length && bytes < partWeight; end += 1)
      bytes += (effects[end] as Uint8Array).length;
    yield encodePart([formats.effects, ...effects.slice(start, end)]);
  }
}

/** Rebuilds a state from the output of `saveState`, which may be split at any positions. */
export class StateLoader {
  readonly #reader: ValueReader;
  #chunks: Uint8Array[] = [];
  #bufferedBytes = 0;
  /** Nothing can be decoded until this many bytes are buffered. */
  #neededBytes = lengthBytes;
  #header: Omit<VersionedState, 'state'> | undefined;
  readonly #effects: Uint8Array[] = [];

  constructor(classes: ClassTable) {
    this.#reader = new ValueReader(classes);
  }

  add(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#bufferedBytes += chunk.length;
    if (this.#bufferedBytes < this.#neededBytes) return;
    const bytes = Buffer.concat(this.#chunks);
    let start = 0;
    for (;;) {
      const available = bytes.length - start;
      this.#neededBytes = lengthBytes + (available < lengthBytes ? 0 : u32At(bytes, start));
      if (available < this.#neededBytes) break;
      this.#readPart(bytes, start + lengthBytes, start + this.#neededBytes);
      start += this.#neededBytes;
    }
    this.#chunks = [bytes.subarray(start)];
    this.#bufferedBytes = bytes.length - start;
  }

  #readPart(bytes: Uint8Array, start: number, end: number): void {
    if (this.#header !== undefined) return this.#reader.read(unpackTokens(bytes, start, end), 0);
    let tokens: unknown[];
    try {
      tokens = unpackTokens(bytes, start, end);
    } catch (cause) {
      throw foreignSnapshotError({ cause });
    }
    if (tokens[0] === formats.effects) return this.#readEffects(tokens.slice(1));
    const [format, version, slot] = tokens as [unknown, number, number];
    const hasSlot = format === formats.customSave && Number.isSafeInteger(slot);
    if ((!hasSlot && format !== formats.plainState) || !Number.isSafeInteger(version))
      throw foreignSnapshotError();
    this.#header = hasSlot ? { version, slot } : { version };
    if (this.#effects.length > 0) this.#header = { ...this.#header, effects: this.#effects };
    this.#reader.read(tokens, hasSlot ? 3 : 2);
  }

  #readEffects(tokens: readonly unknown[]): void {
    for (const token of tokens) {
      if (!(token instanceof Uint8Array)) throw foreignSnapshotError();
      // Copy the token, because decoding the next part may overwrite it.
      this.#effects.push(new Uint8Array(token));
    }
  }

  end(): VersionedState {
    if (this.#header === undefined || this.#bufferedBytes > 0) throw foreignSnapshotError();
    return { ...this.#header, state: this.#reader.end() };
  }
}

const foreignSnapshotError = (options?: ErrorOptions): Error =>
  new Error(
    'the snapshot is incomplete, or was not saved by a machine from defineMachine',
    options,
  );
