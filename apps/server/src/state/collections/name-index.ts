/** Finds the position of a field or member in its collection, without long resize pauses. */
import { createHash } from 'node:crypto';
import { SnapshotMap } from '@rsl/core';

const primarySizeMax = 2 ** 19;
/** V8 hashes a longer string by its length alone, so that all strings of one length collide. */
const hashedLengthMax = 16_383;

/** Names are latin1, so no name starts with the prefix of a digest. */
export const indexKeyOf = (name: string): string =>
  name.length <= hashedLengthMax
    ? name
    : `\u0100${createHash('sha256').update(name, 'latin1').digest('base64')}`;

/** Its keys are the results of `indexKeyOf`. */
export class NameIndex {
  readonly #primary = new Map<string, number>();
  /** The keys that did not fit in `#primary`. A SnapshotMap is sharded, so it grows cheaply. */
  #overflow: SnapshotMap<string, number> | undefined;

  get(key: string): number | undefined {
    return this.#primary.get(key) ?? this.#overflow?.get(key);
  }

  /** The key must not be present. */
  add(key: string, position: number): void {
    if (this.#primary.size < primarySizeMax) this.#primary.set(key, position);
    else (this.#overflow ??= new SnapshotMap()).set(key, position);
  }

  /** The key must be present. */
  move(key: string, position: number): void {
    if (this.#overflow?.has(key) === true) this.#overflow.set(key, position);
    else this.#primary.set(key, position);
  }

  delete(key: string): void {
    if (!this.#primary.delete(key)) this.#overflow?.delete(key);
    if (this.#overflow?.size === 0) this.#overflow = undefined;
  }
}
