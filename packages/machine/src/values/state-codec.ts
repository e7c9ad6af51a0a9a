/**
 * Saves and loads a whole state. The bytes are a series of parts, each a u32 length (little-endian)
 * and an array of scalar tokens (see tokens.ts). The first two tokens are the format and the
 * state's application version. If the state is on disk, a third token is the slot. The
 * state follows. The library's fields are never stored in the state, where a key that a client
 * chooses could be taken for one of them.
 *
 * If the machine has had timers or effects, parts with their records come first, after the format.
 * If the state lacks top-level fields of `state()`, a part with their names precedes even those.
 *
 * If the machine's own `save` streams its items, each item follows the state as a part of its own,
 * and a part of length 0 ends the items.
 *
 * A repeated property name is written as a number. The numbering restarts in each part,
 * which keeps the table of names small.
 */
import { put32, SeededMap, u32At } from '@rsl/bytes';
import { PrimitivePool } from './primitive-pool.ts';
import { packTokens, unpackTokens } from './tokens.ts';
import { LiveSource, readValue, tokensOf } from './value-codec.ts';
import { type ObjectBuilder, ValueReader } from './value-reader.ts';
import { type ObjectSource, ValueWriter } from './value-writer.ts';

const formats = { plainState: 1, customSave: 2, work: 3, deletedFields: 4 } as const;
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
const workBetweenPauses = 2 * 1024;
const noBytes = new Uint8Array(0);

export interface VersionedState {
  readonly state: unknown;
  readonly version: number;
  /** The last executed slot. Present only if `state` comes from the machine's own `save`. */
  readonly slot?: number;
}

export interface SavedContent extends VersionedState {
  readonly work?: Iterable<Uint8Array>;
  /** Is called when the save begins. */
  readonly findDeletedFields?: () => readonly string[];
}

/** Supplies the objects of a state as they were when it was created. */
export interface PausableSource extends ObjectSource {
  /** False if the objects must not change until they have all been read. */
  readonly mayPause: boolean;
  close(): void;
}

const openLiveSource = (): PausableSource =>
  Object.assign(new LiveSource(), { mayPause: false, close() {} });

/**
 * Yields the state, encoded as it was when iteration began. Within a part, yields an empty chunk
 * after each `stepWeight` of work, so that the caller can pause. `stepWeight` does not affect the
 * bytes. Throws RSL_UNSUPPORTED_VALUE on reaching a value that cannot be restored exactly.
 *
 * Once the source allows no pause, the rest of the state is encoded at once instead, into parts
 * that are held outside the heap.
 */
export function* saveState(
  { state, version, slot, work = [], findDeletedFields }: SavedContent,
  openSource = openLiveSource,
  stepWeight = workBetweenPauses,
): Generator<Uint8Array, void, void> {
  const deletedFields = findDeletedFields?.() ?? [];
  const source = openSource();
  const parts: Uint8Array[] = [];
  const firstParts = encodeFirstParts(deletedFields, work); // Yields nothing after its first use.
  const header =
    slot === undefined ? [formats.plainState, version] : [formats.customSave, version, slot];
  const writer = new ValueWriter(header, source, 'state');
  try {
    writer.names = new SeededMap();
    writer.write(state);
    for (let isDone = false; !isDone;) {
      isDone = writer.resume(Math.min(partWeight, writer.weight + stepWeight));
      if (!isDone && writer.weight < partWeight) {
        if (source.mayPause) yield noBytes;
        continue;
      }
      parts.push(toPart(writer.tokens));
      writer.tokens = [];
      writer.weight = 0;
      writer.names.clear();
      if (!source.mayPause) continue;
      yield* firstParts;
      yield* parts.splice(0);
    }
  } finally {
    source.close();
  }
  yield* firstParts;
  yield* parts;
}

function toPart(
  tokens: readonly unknown[],
  allocate = (bytes: number): Uint8Array => new Uint8Array(bytes),
): Uint8Array {
  const packed = packTokens(tokens);
  const part = allocate(lengthBytes + packed.length);
  put32(part, 0, packed.length);
  part.set(packed, lengthBytes);
  return part;
}

function* encodeFirstParts(
  deletedFields: readonly string[],
  records: Iterable<Uint8Array>,
): Generator<Uint8Array, void, void> {
  if (deletedFields.length > 0)
    yield toPart(tokensOf(formats.deletedFields, deletedFields, 'item'));
  let part: Uint8Array[] = [];
  let bytes = 0;
  for (const record of records) {
    part.push(record);
    if ((bytes += record.length) < partWeight) continue;
    yield toPart([formats.work, ...part]);
    [part, bytes] = [[], 0];
  }
  if (part.length > 0) yield toPart([formats.work, ...part]);
}

/** Encodes a streamed item. The part is in Node's shared pool, so copy it before passing it on. */
export const encodeItem = (item: unknown): Uint8Array =>
  toPart(tokensOf(/* header */ 0, item, 'item'), (bytes) => Buffer.allocUnsafe(bytes));

export const endOfItems = new Uint8Array(lengthBytes);

type StateReader = Pick<ValueReader, 'end' | 'isComplete' | 'read'>;

/** Rebuilds a state and its streamed items from bytes that may be split at any positions. */
export class StateLoader {
  readonly #reader: StateReader;
  /** The next part begins at `#start` in `#bytes`, and may continue in `#chunks`. */
  #bytes: Uint8Array = noBytes;
  #start = 0;
  readonly #chunks: Uint8Array[] = [];
  #bufferedBytes = 0;
  #header: Omit<VersionedState, 'state'> | undefined;
  readonly #onWork: ((record: Uint8Array) => void) | undefined;
  /** True once `takeItems` has reached the end of the streamed items. */
  hasAllItems = false;
  /** The top-level fields of `state()` that the saved state lacks. */
  deletedFields: readonly string[] = [];

  /** `onWork` receives each record of pending work, and `reader` the tokens of the state. */
  constructor(
    builder?: ObjectBuilder,
    onWork?: (record: Uint8Array) => void,
    reader?: StateReader,
  ) {
    this.#onWork = onWork;
    this.#reader = reader ?? new ValueReader(/* isArgument */ false, builder, new PrimitivePool());
  }

  /** Undefined until the state has begun. */
  get header(): Omit<VersionedState, 'state'> | undefined {
    return this.#header;
  }

  /** The state, once it is complete. Streamed items may follow it. */
  get loaded(): VersionedState | undefined {
    if (this.#header === undefined || !this.#reader.isComplete) return undefined;
    return { ...this.#header, state: this.#reader.end() };
  }

  add(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#bufferedBytes += chunk.length;
    while (!this.#reader.isComplete) {
      const part = this.#takePart();
      if (part === undefined) return;
      this.#readPart(part);
    }
  }

  /** Decodes the streamed items that have arrived. Call it only once the state is complete. */
  *takeItems(): Generator<unknown, void, void> {
    for (const tokens of this.takeItemTokens()) yield readValue(tokens, /* position */ 1);
  }

  /** Like `takeItems`, but yields the tokens of each item, the first of which is a header. */
  *takeItemTokens(): Generator<unknown[], void, void> {
    while (!this.hasAllItems) {
      const part = this.#takePart();
      if (part === undefined) return;
      if (part.length === 0) this.hasAllItems = true;
      else yield unpackTokens(part, 0, part.length);
    }
  }

  #takePart(): Uint8Array | undefined {
    if (!this.#gather(lengthBytes)) return undefined;
    const partBytes = lengthBytes + u32At(this.#bytes, this.#start);
    if (!this.#gather(partBytes)) return undefined;
    const part = this.#bytes.subarray(this.#start + lengthBytes, this.#start + partBytes);
    this.#start += partBytes;
    this.#bufferedBytes -= partBytes;
    return part;
  }

  /** Moves the next `count` bytes into `#bytes`. Returns false if they have yet to arrive. */
  #gather(count: number): boolean {
    if (this.#bufferedBytes < count) return false;
    if (this.#bytes.length - this.#start >= count) return true;
    this.#bytes = Buffer.concat([this.#bytes.subarray(this.#start), ...this.#chunks.splice(0)]);
    this.#start = 0;
    return true;
  }

  #readPart(part: Uint8Array): void {
    if (this.#header !== undefined) return this.#reader.read(unpackTokens(part, 0, part.length), 0);
    let tokens: unknown[];
    try {
      tokens = unpackTokens(part, 0, part.length);
    } catch (cause) {
      throw foreignSnapshotError({ cause });
    }
    if (tokens[0] === formats.work) return this.#readWork(tokens.slice(1));
    if (tokens[0] === formats.deletedFields) return this.#readDeletedFields(tokens);
    const [format, version, slot] = tokens as [unknown, number, number];
    const hasSlot = format === formats.customSave && Number.isSafeInteger(slot);
    if ((!hasSlot && format !== formats.plainState) || !Number.isSafeInteger(version))
      throw foreignSnapshotError();
    this.#header = hasSlot ? { version, slot } : { version };
    this.#reader.read(tokens, hasSlot ? 3 : 2);
  }

  #readDeletedFields(tokens: unknown[]): void {
    const names = readValue(tokens, /* position */ 1);
    if (!Array.isArray(names)) throw foreignSnapshotError();
    this.deletedFields = names.map(String);
  }

  #readWork(tokens: readonly unknown[]): void {
    if (!tokens.every((token) => token instanceof Uint8Array)) throw foreignSnapshotError();
    for (const token of tokens) this.#onWork?.(Buffer.from(token));
  }

  /** Returns the state. Throws if it is incomplete, or if any bytes are left. */
  end(): VersionedState {
    if (this.#header === undefined || this.#bufferedBytes > 0) throw foreignSnapshotError();
    return { ...this.#header, state: this.#reader.end() };
  }
}

export const foreignSnapshotError = (options?: ErrorOptions): Error =>
  new Error(
    'the snapshot is incomplete, or was not saved by a machine from defineMachine',
    options,
  );
