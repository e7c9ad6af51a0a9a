/**
 * Orders the password checks that wait for scrypt, so that a flood of wrong passwords delays mainly
 * its sender. The *load* of a host is its number of waiting and failed checks. A check from the
 * host with the lowest load ranks best. Ties are broken by the load of the (host, user name) pair.
 *
 * A valid login can still tie with a flood, as behind a proxy. The oldest and the newest of the
 * tied checks take turns, and an overflow drops the middle one. A login that came before the flood
 * therefore keeps its place, and a login that comes after the flood does not wait for all of it.
 */

export interface QueuedCheck {
  readonly host: string;
  readonly username: string;
}

/** The failure counts are cleared when they have this many keys, or when the queue becomes idle. */
const failureKeysMax = 4_096;

const keysOf = ({ host, username }: QueuedCheck): readonly [string, string] => [
  host,
  `${host} ${username}`,
];

export class CheckQueue<Check extends QueuedCheck> {
  readonly #lengthMax: number;
  /** The waiting checks in order of arrival, each with its cached `keysOf(check)`. */
  readonly #waiting = new Map<Check, readonly [string, string]>();
  readonly #waitingCounts = new Map<string, number>();
  readonly #failureCounts = new Map<string, number>();
  #isTurnOfOldest = false;

  constructor(lengthMax: number) {
    this.#lengthMax = lengthMax;
  }

  /**
   * Queues `check`. If the queue overflows, removes and returns a check of the worst rank, which
   * may be `check` itself.
   */
  add(check: Check): Check | undefined {
    const keys = keysOf(check);
    this.#waiting.set(check, keys);
    for (const key of keys) addToCount(this.#waitingCounts, key, 1);
    if (this.#waiting.size <= this.#lengthMax) return undefined;
    const worst = this.#findTied('worst');
    return this.#take(worst[Math.floor(worst.length / 2)]);
  }

  /** Removes and returns a check of the best rank. */
  next(): Check | undefined {
    if (this.#waiting.size === 0) this.#failureCounts.clear();
    this.#isTurnOfOldest = !this.#isTurnOfOldest;
    return this.#take(this.#findTied('best').at(this.#isTurnOfOldest ? 0 : -1));
  }

  /** Removes `check` from the queue. Returns false if it was not queued. */
  remove(check: Check): boolean {
    for (const key of this.#waiting.get(check) ?? []) addToCount(this.#waitingCounts, key, -1);
    return this.#waiting.delete(check);
  }

  onFailed(check: Check): void {
    if (this.#failureCounts.size >= failureKeysMax) this.#failureCounts.clear();
    for (const key of keysOf(check)) addToCount(this.#failureCounts, key, 1);
  }

  /** Returns the checks that share the best or the worst rank, oldest first. */
  #findTied(rank: 'best' | 'worst'): readonly Check[] {
    const sign = rank === 'best' ? 1 : -1;
    let tied: Check[] = [];
    let tiedLoads = { host: 0, user: 0 };
    for (const [check, [hostKey, userKey]] of this.#waiting) {
      const loads = { host: this.#loadOf(hostKey), user: this.#loadOf(userKey) };
      const order = sign * (loads.host - tiedLoads.host || loads.user - tiedLoads.user);
      if (tied.length === 0 || order < 0) [tied, tiedLoads] = [[check], loads];
      else if (order === 0) tied.push(check);
    }
    return tied;
  }

  #take(check: Check | undefined): Check | undefined {
    if (check !== undefined) this.remove(check);
    return check;
  }

  #loadOf(key: string): number {
    return (this.#waitingCounts.get(key) ?? 0) + (this.#failureCounts.get(key) ?? 0);
  }
}

function addToCount(counts: Map<string, number>, key: string, by: number): void {
  const count = (counts.get(key) ?? 0) + by;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
