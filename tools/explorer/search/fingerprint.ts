/**
 * Hashes everything that is reachable from a replica, so that equal states can be merged. A new
 * field in the protocol counts without any change here. Only `omittedFieldsOf` names fields.
 *
 * - Class instances, maps and sets keep their identity: one that is reachable in two ways differs
 *   from two equal ones. Plain objects and arrays count by value.
 * - The order of a map's or a set's entries counts, because code can depend on it.
 * - A function counts by its name. Variables that only a closure can reach are invisible.
 * - Private fields must have been made visible by source-hooks.mjs. Otherwise hashing throws.
 */
import { hash } from 'node:crypto';
import type { ReplicaBounds } from '../model/scenario.ts';

/** The fields that cannot affect a replica within these bounds, as `Class.field`. */
export function omittedFieldsOf({ tick, timeout }: ReplicaBounds): string[] {
  const isClockStopped = tick === undefined && timeout === undefined;
  return [
    // These postpone an election while a link is slow, and the model reports no slow links.
    'ElectionHold.candidate',
    'ElectionHold.phase1AtMs',
    'ElectionHold.leaderContactMs',
    // This hands over to a voter with a higher priority, and the model sets no priorities.
    'Succession.priorities',
    // This is read when a request for missing slots is answered, and only a tick sends a request.
    ...(isClockStopped ? ['LogCatchUp.lowest2aSlot'] : []),
  ];
}

const tags = { undefined: -1, true: -2, false: -3, never: -4, end: -5, seen: -6 };
/** Any other value that is not a small whole number gets a tag from here downward. */
const firstFreeTag = -7;
const tokensMax = 1 << 16;

interface ClassLayout {
  readonly tag: number;
  readonly fields: readonly string[];
}

export class Fingerprinter {
  readonly #omittedFields: readonly string[];
  readonly #tags = new Map<unknown, number>();
  readonly #layouts = new Map<unknown, ClassLayout>();
  readonly #seen = new Map<object, number>();
  readonly #tokens = new Int32Array(tokensMax);
  #length = 0;

  constructor(omittedFields: readonly string[]) {
    this.#omittedFields = omittedFields;
  }

  hash(root: unknown): string {
    this.#seen.clear();
    this.#length = 0;
    this.#write(root);
    if (this.#length > tokensMax) throw new Error(`a state has more than ${tokensMax} fields`);
    return hash('sha1', this.#tokens.subarray(0, this.#length), 'base64');
  }

  #add(token: number): void {
    this.#tokens[this.#length++] = token;
  }

  #tagOf(item: unknown): number {
    let tag = this.#tags.get(item);
    if (tag === undefined) this.#tags.set(item, (tag = firstFreeTag - this.#tags.size));
    return tag;
  }

  #write(item: unknown): void {
    if (typeof item === 'number' && (item & 0x3fff_ffff) === item) this.#add(item);
    else if (typeof item === 'object' && item !== null) this.#writeObject(item);
    else if (item === undefined) this.#add(tags.undefined);
    else if (typeof item === 'boolean') this.#add(item ? tags.true : tags.false);
    else if (item === -Infinity) this.#add(tags.never);
    else this.#add(this.#tagOf(typeof item === 'function' ? item.name : item));
  }

  #writeObject(item: object): void {
    const type = item.constructor;
    if (type === Object || type === Array || item instanceof Uint8Array) {
      // Frozen objects are the scenario's constants, which all states share.
      return Object.isFrozen(item) ? this.#add(this.#tagOf(item)) : this.#writePlain(item);
    }
    const index = this.#seen.get(item);
    if (index !== undefined) {
      this.#add(tags.seen);
      return this.#add(index);
    }
    this.#seen.set(item, this.#seen.size);
    const { fields, tag } = this.#layouts.get(type) ?? this.#addLayout(item);
    this.#add(tag);
    for (const name of fields) this.#write((item as Record<string, unknown>)[name]);
    if (item instanceof Set) for (const value of item) this.#write(value);
    else if (item instanceof Map) {
      for (const [key, value] of item) {
        this.#write(key);
        this.#write(value);
      }
    } else return;
    this.#add(tags.end);
  }

  #writePlain(item: object): void {
    this.#add(this.#tagOf(item.constructor));
    if (Array.isArray(item) || item instanceof Uint8Array) {
      for (const value of item) this.#write(value);
    } else {
      for (const name in item) {
        this.#add(this.#tagOf(name));
        this.#write((item as Record<string, unknown>)[name]);
      }
    }
    this.#add(tags.end);
  }

  /** TypeScript requires a class to declare its fields, so all of its instances have the same. */
  #addLayout(item: object): ClassLayout {
    const type = item.constructor;
    if (String(type).includes('this.#') || item instanceof WeakMap || item instanceof WeakSet)
      throw new Error(`cannot see the state of a ${type.name}; see source-hooks.mjs`);
    const fields = Object.keys(item).filter(
      (name) => !this.#omittedFields.includes(`${type.name}.${name.replace('$', '')}`),
    );
    const layout = { tag: this.#tagOf(type), fields };
    this.#layouts.set(type, layout);
    return layout;
  }
}
