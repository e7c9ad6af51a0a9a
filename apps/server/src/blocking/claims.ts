/**
 * A *claim* announces that a client of some server has been blocked on a key since a given slot.
 * Claims only delay the pops of newer clients, so servers need not agree on them or save them.
 */
import { encodeServerBundle } from '../bundle/server-bundle.ts';
import { claimCommand } from '../state-commands/blocking.ts';

/** How long an item is left for the client with the claim, which may have gone. */
const holdMs = 50;
/** A further claim displaces the one that was added first. */
const claimsMax = 4_096;
const keyBytesMax = 1_024;

export class Claims {
  readonly #byKey = new Map<string, { sinceSlot: number; timer?: NodeJS.Timeout }>();
  readonly #onRelease: (key: string) => void;

  constructor(onRelease: (key: string) => void) {
    this.#onRelease = onRelease;
  }

  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  /** Each key keeps only the claim of the client that has waited longest. */
  accepts(key: string, sinceSlot: number): boolean {
    return key.length <= keyBytesMax && sinceSlot < (this.#byKey.get(key)?.sinceSlot ?? Infinity);
  }

  add(key: string, sinceSlot: number): void {
    if (!this.accepts(key, sinceSlot)) return;
    this.#byKey.set(key, { ...this.#byKey.get(key), sinceSlot });
    const [first = key] = this.#byKey.keys();
    if (this.#byKey.size > claimsMax) this.delete(first);
  }

  delete(key: string): void {
    clearTimeout(this.#byKey.get(key)?.timer);
    if (this.#byKey.delete(key)) this.#onRelease(key);
  }

  /** True if an older client has claimed the key. That claim then ends within `holdMs`. */
  holdsBack(key: string, sinceSlot: number): boolean {
    const claim = this.#byKey.get(key);
    if (claim === undefined || sinceSlot <= claim.sinceSlot) return false;
    claim.timer ??= setTimeout(() => this.delete(key), holdMs).unref();
    return true;
  }
}

export const encodeClaim = (key: string, sinceSlot: number): Buffer =>
  encodeServerBundle(claimCommand, [key, sinceSlot]);
