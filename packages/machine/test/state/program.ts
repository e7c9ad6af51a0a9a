/**
 * Interprets bytes as the code of a handler. The same bytes do the same to a tracked state as to
 * ordinary objects, so the two can be compared. Every choice depends only on the bytes and on what
 * the handler observes.
 */

type Value = any; // oxlint-disable-line typescript/no-explicit-any

export const createState = (): object => {
  const shared = { n: 1 };
  const many = Array.from({ length: 70 }, (_, i) => i);
  return {
    a: { x: 1, y: 'two', 5: true },
    b: [3, shared, [1, 2], 'x', { n: 2 }, new Date(5)],
    c: new Map<unknown, unknown>([
      ['a', { n: 3 }],
      [1, shared],
      [shared, new Set([1])],
    ]),
    d: new Set<unknown>([1, 'a', { n: 4 }]),
    x: new Map(many.map((i) => [i, { n: i }])),
    y: { date: new Date(1e12), bytes: Uint8Array.of(3, 1, 2), floats: Float64Array.of(1, -0) },
  };
};

const primitives = [
  0,
  1,
  2,
  3,
  5,
  9,
  -1,
  -0,
  1.5,
  Number.NaN,
  'a',
  'b',
  'x',
  '',
  true,
  null,
  undefined,
  7n,
];
const names = ['a', 'b', 'c', 'd', 'x', 'y', 'n', '0', '5', 'toString', 'constructor'];
const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const methodsOf = (prototype: object, excluded: RegExp): string[] =>
  Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([name, { value }]) => typeof value === 'function' && !excluded.test(name))
    .map(([name]) => name)
    .sort();

/** Every method that this runtime has, except those that are slow because they load locales. */
export const methods = {
  array: methodsOf(Array.prototype, /constructor|Locale/),
  map: methodsOf(Map.prototype, /constructor/),
  set: methodsOf(Set.prototype, /constructor/),
  date: methodsOf(Date.prototype, /constructor|Locale|Temporal/),
  typed: methodsOf(Object.getPrototypeOf(Uint8Array.prototype) as object, /constructor|Locale/),
};

const takesCallback = /^(every|some|filter|find\w*|forEach|map|flatMap|reduce\w*|sort|toSorted)$/;

/** Orders any values without converting objects, whose text can be endless. */
const rankOf = (value: unknown): number =>
  isObject(value) ? Number((value as Value).n) || 0 : Number(value) || 0;

export class Program {
  readonly #bytes: Uint8Array;
  #position = 0;
  /** The objects that the handler holds. */
  readonly #held: Value[];
  readonly #results: unknown[] = [];
  readonly #mayWrite: boolean;
  #depth = 0;

  constructor(bytes: Uint8Array, state: object, mayWrite = true) {
    this.#bytes = bytes;
    this.#held = [state];
    this.#mayWrite = mayWrite;
  }

  /** Returns everything that the handler has observed. Throws where the bytes say so. */
  run(): unknown[] {
    while (this.#position < this.#bytes.length) this.#step();
    return this.#results;
  }

  #next(count: number): number {
    return (this.#bytes[this.#position++] ?? 0) % count;
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#next(items.length)] as T;
  }

  #object(): Value {
    // Prefer the latest objects, so that a handler works on what it has just found.
    return this.#held.at(-1 - (this.#next(256) % Math.min(4, this.#held.length)));
  }

  #value(depth = 2): unknown {
    const kind = this.#next(depth === 0 ? 6 : 12);
    if (kind < 4) return this.#pick(primitives);
    if (kind < 6) return this.#pick(this.#held);
    const inner = () => this.#value(depth - 1);
    const created = [
      () => ({ n: inner() }),
      () => [inner(), inner()],
      () => new Map([[inner(), inner()]]),
      () => new Set([inner(), inner()]),
      () => new Date(this.#next(256)),
      () => Uint8Array.of(this.#next(256), 1),
    ][kind - 6]?.();
    this.#held.push(created);
    return created;
  }

  #observe(value: unknown): void {
    const isIterator = isObject(value) && typeof (value as Value).next === 'function';
    if (isIterator) return this.#iterate(value as Iterable<unknown>);
    // A part of a binary value would share its memory only until the commit.
    const kept = ArrayBuffer.isView(value) ? Array.from(value as Uint8Array) : value;
    this.#results.push(typeof kept === 'function' ? 'function' : kept);
    if (isObject(kept)) this.#held.push(kept);
  }

  #iterate(items: Iterable<unknown>): void {
    let count = 0;
    for (const item of items) {
      this.#observe(item);
      if (count < 3) this.#maybeStep();
      if ((count += 1) > 100) break;
    }
  }

  /** Lets the handler do something in the middle of an iteration. */
  #maybeStep(): void {
    if (this.#depth > 0 || this.#next(4) !== 1) return;
    this.#depth += 1;
    this.#step();
    this.#depth -= 1;
  }

  #step(): void {
    const action = this.#next(64);
    if (action === 63) throw new Error('the program throws');
    if (action < 14) return this.#descend(action < 8 ? this.#held[0] : this.#object());
    const object = this.#object();
    if (action < 16) return this.#observe(object === this.#pick(this.#held));
    if (ArrayBuffer.isView(object)) return this.#callOnBinary(object);
    if (object instanceof Date) return this.#call(object, methods.date, () => this.#next(40));
    if (object instanceof Map || object instanceof Set) return this.#useCollection(object, action);
    if (Array.isArray(object) && action < 48) return this.#callOnArray(object);
    this.#useProperties(object);
  }

  #descend(object: Value): void {
    const isCollection = object instanceof Map || object instanceof Set;
    if (ArrayBuffer.isView(object)) return;
    const children: unknown[] = isCollection ? [...object].flat() : Object.values(object);
    const child = this.#pick([...children.filter(isObject), undefined]);
    if (child !== undefined) this.#held.push(child);
  }

  #useProperties(object: Value): void {
    const key = Array.isArray(object) ? this.#next(8) : this.#pick(names);
    const action = this.#next(this.#mayWrite ? 12 : 5);
    if (action < 2) this.#observe(object[key]);
    else if (action === 2) this.#observe([key in object, Object.hasOwn(object, key)]);
    else if (action === 3) this.#observe(Object.keys(object).join());
    else if (action === 4) this.#observe({ ...object });
    else if (action < 8) this.#observe(delete object[key]);
    else if (action === 8 && Array.isArray(object)) object.length = key as number;
    else object[key] = this.#value();
  }

  #useCollection(collection: Value, action: number): void {
    const isMap = collection instanceof Map;
    const key = () => (this.#next(3) === 0 ? this.#value() : this.#next(80));
    if (action < 20) return this.#observe(collection.size);
    if (action < 24 && this.#mayWrite) {
      // Many deletions make the table compact itself.
      const [first, step] = [this.#next(80), 1 + this.#next(3)];
      for (let i = first; i < 80; i += step) collection.delete(i);
    } else if (action < 28 && this.#mayWrite) {
      for (let i = this.#next(80), end = i + 20; i < end; i += 1)
        collection[isMap ? 'set' : 'add'](i, i);
    } else if (action < 44 && this.#mayWrite) {
      const name = this.#pick(['delete', isMap ? 'set' : 'add']);
      this.#observe(collection[name](key(), this.#value()));
    } else {
      this.#call(collection, isMap ? methods.map : methods.set, (name, i) => {
        if (name === 'getOrInsertComputed' && i === 1) return () => this.#value();
        return /^(union|inter|is|.*ifference)/.test(name) ? new Set([key(), 1]) : key();
      });
    }
  }

  #callOnArray(array: unknown[]): void {
    // Converting a cycle to text takes exponential time, and a sum with one is text.
    const safe = methods.array.filter(
      (name) => !/join|toString/.test(name) || !array.some(isObject),
    );
    this.#call(array, safe, (name, i) => {
      const isValue = /push|unshift|concat|includes|ndexOf|fill/.test(name) && i === 0;
      const isInserted = /plice/.test(name) ? i === 2 : /with|push|unshift/.test(name) && i > 0;
      return isValue || isInserted ? this.#value() : name === 'flat' ? 1 : this.#next(9) - 3;
    });
  }

  #callOnBinary(binary: Value): void {
    if (this.#mayWrite && this.#next(3) === 0) binary[this.#next(3)] = this.#next(256);
    else
      this.#call(binary, methods.typed, (name, i) =>
        name === 'set' && i === 0 ? [9] : this.#next(3),
      );
  }

  #call(
    object: Value,
    all: readonly string[],
    argument: (name: string, i: number) => unknown,
  ): void {
    const writes =
      /^(set|add|delete|clear|getOrIns|push|pop|(un)?shift|splice|sort|reverse|fill|copy)/;
    const name = this.#pick(all.filter((one) => this.#mayWrite || !writes.test(one)));
    const args = Array.from({ length: this.#next(4) }, (_, i) => argument(name, i));
    if (takesCallback.test(name)) args[0] = this.#callbackFor(name);
    this.#observe(object[name](...args));
  }

  #callbackFor(name: string): (...args: Value[]) => unknown {
    if (/sort/i.test(name)) return (a, b) => rankOf(b) - rankOf(a);
    const threshold = this.#next(4);
    return (first, second) => {
      const item = name.startsWith('reduce') ? second : first;
      this.#observe(item);
      this.#maybeStep();
      return /map|reduce/i.test(name) ? item : rankOf(item) > threshold;
    };
  }
}
