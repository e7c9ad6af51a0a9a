/**
 * Maps objects to integers (*marks*) without stalling the event loop. A growing `Map` or `WeakMap`
 * rehashes all of its entries at once. So after `marksInMapMax` objects, each further mark is
 * stored on the object itself, in a private field that no other code can see. The field
 * stays for the life of the object, so its memory is reported in `Heap.saveBytes`.
 */
import { processHeap } from '@rsl/core';

export const marksInMapMax = 32_768;

/** For an object without a spare slot, V8 allocates this much, which holds three fields. */
const fieldBytes = 40;
/** One in this many new fields stands for all. A prime does not follow the shape of the entries. */
const sampleInterval = 251;
let newFieldCount = 0;

function addSamples(count: number): void {
  const heap = processHeap();
  if (heap) heap.saveBytes = (heap.saveBytes ?? 0) + count * sampleInterval * fieldBytes;
}

const samples = new FinalizationRegistry<undefined>(() => addSamples(-1));

/** Call this before adding a field to `object`. */
function countNewField(object: object): void {
  newFieldCount = (newFieldCount + 1) % sampleInterval;
  if (newFieldCount !== 0 || allFields.some((field) => field.get(object) >= 0)) return;
  samples.register(object, undefined);
  addSamples(1);
}

/**
 * A base class whose constructor returns its argument. A subclass then adds its private fields to
 * that existing object.
 */
const ReturnsArgument = function (object: object) {
  return object;
} as unknown as new (
  object: object,
) => object;

/** Returns a class with a new private field, which it can add to any object. */
function createFieldClass() {
  return class Field extends ReturnsArgument {
    /**
     * The field stores `base + mark`, and a value below `base` means "no mark". `release` can thus
     * forget marks 0 to 9 by adding 10 to `base`, without visiting the objects.
     */
    static base = 0;
    #value = 0;

    /** Returns -1 if the object does not have the field. */
    static get(object: object): number {
      return #value in object ? object.#value : -1;
    }

    /** Returns false if the field cannot be added. */
    static set(object: object, value: number): boolean {
      if (#value in object) object.#value = value;
      else if (canMarkFrozenObjects || Object.isExtensible(object)) {
        countNewField(object);
        new Field(object).#value = value;
      } else return false;
      return true;
    }
  };
}

/**
 * False if the runtime forbids adding private fields to frozen objects, as a proposed change to
 * JavaScript would.
 */
let canMarkFrozenObjects = true;
try {
  createFieldClass().set(Object.freeze({}), 0);
} catch {
  canMarkFrozenObjects = false;
}

type Field = ReturnType<typeof createFieldClass>;

/**
 * Released fields, kept for reuse. An object therefore gains no more fields than there are
 * `ObjectMarks` instances in use at one time.
 */
const idleFields: Field[] = [];
const allFields: Field[] = [];

function createField(): Field {
  const field = createFieldClass();
  allFields.push(field);
  return field;
}

export class ObjectMarks {
  readonly #mapped = new Map<object, number>();
  #field: Field | undefined;
  #highestMark = 0;

  get(object: object): number | undefined {
    const field = this.#field;
    const stored = field === undefined ? -1 : field.get(object) - field.base;
    return stored >= 0 ? stored : this.#mapped.get(object);
  }

  /** Sets the object's mark, which must not be negative. */
  set(object: object, mark: number): void {
    if (this.#mapped.size >= marksInMapMax) this.#field ??= idleFields.pop() ?? createField();
    this.#highestMark = Math.max(this.#highestMark, mark);
    const field = this.#field;
    if (field?.set(object, field.base + mark) !== true) this.#mapped.set(object, mark);
  }

  /** Forgets all marks. */
  release(): void {
    this.#mapped.clear();
    if (this.#field === undefined) return;
    this.#field.base += this.#highestMark + 1;
    idleFields.push(this.#field);
    this.#field = undefined;
  }
}
