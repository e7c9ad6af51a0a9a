/**
 * Rebuilds a value from an untrusted list of scalar *tokens*, which may arrive in several parts.
 * See tokens.ts for the format. The code relies on the order of the type tags:
 * - `tag >= tags.array`: a container.
 * - `tag >= tags.map`: a container with keys.
 * - `tag >= tags.object`: a container whose keys are property names.
 */
import {
  argumentDepthMax,
  longNameProblem,
  propertyNameLengthMax,
  tooDeepProblem,
} from './argument-limits.ts';
import { hole, startsWithDigit } from './contents.ts';
import { binaryTypes } from './object-types.ts';
import type { PrimitivePool } from './primitive-pool.ts';
import { tags } from './tokens.ts';

/** An object whose items are still being read. A key counts as an item. */
interface OpenContainer {
  readonly target: object;
  /** What the builder has put in the place of `target`. */
  readonly object: object;
  readonly tag: number;
  remaining: number;
  /** The length with which an array was created. If it is 0, the items are pushed. */
  readonly presetLength: number;
  /** The key whose value comes next. */
  key: unknown;
  /** The number of property names that start with a digit. Infinity after `makeSparse`. */
  indexCount: number;
}

/** Says what the decoded objects become. */
export interface ObjectBuilder {
  createCollection(tag: number): object;
  /** A set ignores `value`. */
  addEntry(collection: object, key: unknown, value: unknown): unknown;
  /** Returns what takes the place of a new object. A container is still empty. */
  wrap(tag: number, object: object): object;
  /** Called with the result of `wrap` for each further reference to it. */
  onReferenced(object: object): void;
  /** Called with the result of `wrap` once an object of a state has all of its items. */
  onComplete?(object: object): void;
}

const plainBuilder: ObjectBuilder = {
  createCollection: (tag) => (tag === tags.set ? new Set() : new Map()),
  addEntry: (collection, key, value) =>
    collection instanceof Set
      ? collection.add(key)
      : (collection as Map<unknown, unknown>).set(key, value),
  wrap: (_, object) => object,
  onReferenced() {},
};

const objectsPerPage = 8_192;

export class ValueReader {
  readonly #builder: ObjectBuilder;
  readonly #isArgument: boolean;
  readonly #pool: PrimitivePool | undefined;
  /**
   * All objects read so far, for resolving references. They are stored in pages, because growing
   * one huge array blocks the event loop.
   */
  readonly #objectPages: object[][] = [];
  #objectCount = 0;
  readonly #stack: OpenContainer[] = [];
  #tokens: readonly unknown[] = [];
  #position = 0;
  /** The property names in the current part. Later tokens may refer to them by index. */
  #names: string[] = [];
  #hasValue = false;
  #value: unknown;

  /**
   * If `isArgument` is true, the limits of argument-limits.ts apply. The caller checks the number
   * of tokens, before it unpacks them.
   */
  constructor(isArgument = false, builder = plainBuilder, pool?: PrimitivePool) {
    this.#pool = pool;
    this.#builder = builder;
    this.#isArgument = isArgument;
  }

  /** Consumes the tokens from `position` on. `tokens` must not end in the middle of an item. */
  read(tokens: readonly unknown[], position: number): void {
    const stack = this.#stack;
    this.#tokens = tokens;
    this.#position = position;
    if (this.#names.length > 0) this.#names = [];
    while (this.#position < tokens.length) {
      const parent = stack.length === 0 ? undefined : stack[stack.length - 1];
      if (parent !== undefined && parent.tag >= tags.object) this.#readProperties(parent);
      else {
        const item = this.#readItem();
        if (item === hole && parent?.tag !== tags.array) throw misplacedHole();
        if (parent !== undefined) addItem(parent, item, this.#builder);
        else if (this.#hasValue) throw malformed('data after its end');
        else this.#value = item;
        this.#hasValue = true;
      }
      while (stack.length > 0 && (stack[stack.length - 1] as OpenContainer).remaining === 0) {
        const { object } = stack.pop() as OpenContainer;
        this.#builder.onComplete?.(object);
      }
    }
  }

  /** Reads through the next value that is an object, or to the end of `parent` or of the part. */
  #readProperties(parent: OpenContainer): void {
    const { length } = this.#tokens;
    while (parent.remaining > 0 && this.#position < length) {
      const item = this.#readItem();
      parent.remaining -= 1;
      // Names and values alternate.
      if (parent.key === undefined) parent.key = this.#nameOf(item);
      else {
        if (item === hole) throw misplacedHole();
        addProperty(parent, parent.key as string, item);
        parent.key = undefined;
        if (typeof item === 'object') return;
      }
    }
  }

  get isComplete(): boolean {
    return this.#hasValue && this.#stack.length === 0;
  }

  /** Returns the value. Throws if it is incomplete. */
  end(): unknown {
    if (!this.isComplete) throw malformed('too few items');
    return this.#value;
  }

  #nameOf(item: unknown): string {
    if (typeof item === 'string' && !this.#isArgument) this.#names.push(item);
    const name = typeof item === 'number' ? this.#names[item] : item;
    if (typeof name !== 'string') throw malformed('a token that should be a name');
    if (this.#isArgument && name.length > propertyNameLengthMax) refuse(longNameProblem);
    return name;
  }

  #readItem(): unknown {
    const token = this.#next();
    // A `null` token means that a type tag follows.
    if (token === null) return this.#share(this.#readTagged(this.#nextInteger()));
    if (typeof token === 'object') throw malformed('binary data without a type');
    // NaN must use `tags.nan`. A raw NaN has many possible bit patterns, and only some JavaScript
    // engines preserve them, so it could make replicas differ.
    if (Number.isNaN(token)) throw malformed('a NaN without a tag');
    return this.#share(token);
  }

  #share(item: unknown): unknown {
    return this.#pool === undefined ? item : this.#pool.share(item);
  }

  #readTagged(tag: number): unknown {
    switch (tag) {
      case tags.null:
        return null;
      case tags.undefined:
        return undefined;
      case tags.negativeZero:
        return -0;
      case tags.nan:
        return Number.NaN;
      case tags.hole: // A missing element of a sparse array.
        return hole;
      case tags.bigint: {
        const text = this.#nextString();
        if (!/^-?[\da-f]+$/.test(text)) throw malformed('a bigint that is not hexadecimal');
        return text.startsWith('-') ? -BigInt(`0x${text.slice(1)}`) : BigInt(`0x${text}`);
      }
      case tags.utf16: {
        const bytes = this.#nextBytes();
        if (bytes.length % 2 !== 0) throw malformed('half a code unit');
        return Buffer.from(bytes).toString('utf16le');
      }
      case tags.reference: {
        if (this.#isArgument) throw malformed('a reference, which an argument cannot hold');
        const number = this.#nextInteger();
        const object =
          this.#objectPages[Math.floor(number / objectsPerPage)]?.[number % objectsPerPage];
        if (object === undefined) throw malformed('a reference to an unknown object');
        this.#builder.onReferenced(object);
        return object;
      }
      default:
        return this.#readObject(tag);
    }
  }

  #readObject(tag: number): object {
    const isArgument = this.#isArgument;
    if (isArgument && this.#stack.length >= argumentDepthMax) refuse(tooDeepProblem);
    const target = this.#create(tag);
    const object = this.#builder.wrap(tag, target);
    if (!isArgument) this.#assignNumber(object);
    const remaining = tag < tags.array ? 0 : this.#nextInteger();
    if (tag >= tags.map && remaining % 2 !== 0) throw malformed('a key without a value');
    this.#stack.push({
      target,
      object,
      tag,
      remaining,
      key: undefined,
      presetLength: tag === tags.array ? (target as unknown[]).length : 0,
      indexCount: 0,
    });
    return object;
  }

  #assignNumber(object: object): void {
    if (this.#objectCount % objectsPerPage === 0) this.#objectPages.push([object]);
    else this.#objectPages[this.#objectPages.length - 1]?.push(object);
    this.#objectCount += 1;
  }

  #create(tag: number): object {
    switch (tag) {
      case tags.object:
        return this.#isArgument ? {} : createStateObject(this.#tokens[this.#position]);
      case tags.array:
        return this.#isArgument ? [] : createStateArray(this.#tokens[this.#position]);
      case tags.nullPrototypeObject:
        return Object.create(null) as object;
      case tags.set:
      case tags.map:
        return this.#builder.createCollection(tag);
      case tags.date: {
        const timeMs = this.#next();
        if (timeMs !== null && typeof timeMs !== 'number') throw malformed('a date without a time');
        return new Date(timeMs ?? Number.NaN);
      }
      case tags.binary: {
        const create = binaryTypes.get(this.#nextString());
        if (create === undefined) throw malformed('an unknown binary type');
        // Copy the bytes, because the token is a view of a log buffer or a network buffer.
        return create(new Uint8Array(this.#nextBytes()).buffer);
      }
      default:
        throw malformed(`the unknown tag ${tag}`);
    }
  }

  #next(): unknown {
    if (this.#position >= this.#tokens.length) throw malformed('an incomplete item');
    this.#position += 1;
    return this.#tokens[this.#position - 1];
  }

  #nextInteger(): number {
    const token = this.#next();
    if (typeof token === 'number' && Number.isSafeInteger(token) && token >= 0) return token;
    throw malformed('a token that should be an integer');
  }

  #nextString(): string {
    const token = this.#next();
    if (typeof token === 'string') return token;
    throw malformed('a token that should be a string');
  }

  #nextBytes(): Uint8Array {
    const token = this.#next();
    if (typeof token === 'object' && token !== null) return token as Uint8Array;
    throw malformed('a token that should be binary data');
  }
}

const malformed = (what: string): Error => new Error(`the encoded value has ${what}`);
const misplacedHole = (): Error => malformed('a hole outside an array');

function refuse(problem: string): never {
  throw new Error(`a value in the argument${problem}`);
}

/**
 * Creates an array that will take no more memory than the one that was saved, so that a state that
 * fitted in the heap fits again. The first `push` would reserve 17 elements, and the arrays of one
 * `[]` literal stop storing numbers unboxed once any of them has held another value.
 */
export const createStateArray = (length: unknown): unknown[] =>
  Number.isInteger(length) && (length as number) > 0 && (length as number) <= 16
    ? new Array(length as number)
    : Array.of();

/**
 * A constructor of plain objects for each small number of items (names and values). V8 fits the
 * instances of a constructor to their properties, whereas `{}` has room for four. Each is named
 * `Object`, because V8 may put that name in an error message, which must not differ after a load.
 */
const smallObjectConstructors = Array.from({ length: 21 }, (_, itemCount) => {
  if (itemCount === 0 || itemCount === 8) return undefined;
  const { Object: constructor } = { Object: function (this: void) {} };
  constructor.prototype = Object.prototype;
  return constructor as unknown as new () => object;
});

/** Creates a plain object that will take no more memory than a literal with these items. */
export function createStateObject(itemCount: unknown): object {
  const SmallObject = smallObjectConstructors[Math.min(Number(itemCount), 20)];
  return SmallObject === undefined ? {} : new SmallObject();
}

function addItem(container: OpenContainer, item: unknown, builder: ObjectBuilder): void {
  const { presetLength, tag, target } = container;
  container.remaining -= 1;
  if (presetLength > 0) {
    if (item !== hole) (target as unknown[])[presetLength - container.remaining - 1] = item;
  } else if (tag === tags.array) {
    if (item === hole) (target as unknown[]).length += 1;
    else (target as unknown[]).push(item);
  } else if (tag === tags.set) builder.addEntry(target, item, undefined);
  else if (container.remaining % 2 === 1) container.key = item;
  else builder.addEntry(target, container.key, item);
}

type OpenObject = Pick<OpenContainer, 'target' | 'indexCount'>;

export function addProperty(container: OpenObject, key: string, value: unknown): void {
  if (container.indexCount < Infinity && startsWithDigit(key)) {
    container.indexCount += 1;
    if (Number(key) > 2 * container.indexCount + 16) makeSparse(container);
  }
  setProperty(container.target, key, value);
}

/** Adds a property. Assigning to `__proto__` would set the prototype instead. */
export function setProperty(target: object, key: string, value: unknown): void {
  if (key === '__proto__') {
    const descriptor = { value, writable: true, enumerable: true, configurable: true };
    Object.defineProperty(target, key, descriptor);
  } else (target as Record<string, unknown>)[key] = value;
}

/**
 * Makes V8 keep the object's integer names in a hash table. It would otherwise allocate an array up
 * to the largest name: 12 KB for `{ 1023: 0 }`. One huge index makes the change permanent.
 */
function makeSparse(container: OpenObject): void {
  const object = container.target as Record<number, unknown>;
  object[2 ** 30] = 0;
  delete object[2 ** 30];
  container.indexCount = Infinity;
}
