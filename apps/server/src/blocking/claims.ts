/**
 * Keeps blocking commands, such as BLPOP, fair across servers. A server sends a *claim* to say, for
 * example, "my client has waited for key `jobs` since slot 40". The only effect is to briefly delay
 * clients that blocked later, so servers need not agree on claims or persist them.
 */
import { encodeServerBundle } from '../bundle/server-bundle.ts';
import { claimPriorityCommand } from '../state-commands/blocking.ts';

/** How long a claim can delay other clients. Kept short, as its client may have disconnected. */
const delayMsMax = 50;
/** The maximum number of claims. Beyond this limit, the claim that was added first is evicted. */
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

  /** Whether `add` would store this claim. A key keeps only its longest-waiting client's claim. */
  canAdd(key: string, sinceSlot: number): boolean {
    return key.length <= keyBytesMax && sinceSlot < (this.#byKey.get(key)?.sinceSlot ?? Infinity);
  }

  add(key: string, sinceSlot: number): void {
    if (!this.canAdd(key, sinceSlot)) return;
    this.#byKey.set(key, { ...this.#byKey.get(key), sinceSlot });
    const [oldestKey = key] = this.#byKey.keys();
    if (this.#byKey.size > claimsMax) this.delete(oldestKey);
  }

  delete(key: string): void {
    clearTimeout(this.#byKey.get(key)?.timer);
    if (this.#byKey.delete(key)) this.#onRelease(key);
  }

  /**
   * Whether a client blocked since `sinceSlot` must yield to a client that has waited longer and
   * claimed the key. If so, schedules that claim to expire within `delayMsMax`.
   */
  mustYield(key: string, sinceSlot: number): boolean {
    const claim = this.#byKey.get(key);
    if (claim === undefined || sinceSlot <= claim.sinceSlot) return false;
    claim.timer ??= setTimeout(() => this.delete(key), delayMsMax).unref();
    return true;
  }
}

export const encodeClaim = (key: string, sinceSlot: number): Buffer =>
  encodeServerBundle(claimPriorityCommand, [key, sinceSlot]);
