/**
 * Orders the password checks that wait for scrypt, so that a flood of wrong passwords delays mainly
 * its sender. The *load* of a host is its number of waiting and failed checks. A check from the
 * host with the lowest load ranks best. Ties are broken by the load of the (host, user name) pair.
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

  constructor(lengthMax: number) {
    this.#lengthMax = lengthMax;
  }

  /**
   * Queues `check`. If the queue overflows, removes and returns the worst-ranked check, which may
   * be `check` itself.
   */
  add(check: Check): Check | undefined {
    const keys = keysOf(check);
    this.#waiting.set(check, keys);
    for (const key of keys) addToCount(this.#waitingCounts, key, 1);
    return this.#waiting.size > this.#lengthMax ? this.#take('worst') : undefined;
  }

  /** Removes and returns the best-ranked check. */
  next(): Check | undefined {
    if (this.#waiting.size === 0) this.#failureCounts.clear();
    return this.#take('best');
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

  /**
   * Removes and returns the best- or worst-ranked check. In a tie the newest check is best, because
   * its client is the least likely to give up.
   */
  #take(rank: 'best' | 'worst'): Check | undefined {
    let found: { check: Check; hostLoad: number; userLoad: number } | undefined;
    for (const [check, [hostKey, userKey]] of this.#waiting) {
      const [hostLoad, userLoad] = [this.#loadOf(hostKey), this.#loadOf(userKey)];
      const isBetter: boolean =
        found !== undefined &&
        (hostLoad === found.hostLoad ? userLoad <= found.userLoad : hostLoad < found.hostLoad);
      if (found === undefined || (rank === 'best' ? isBetter : !isBetter))
        found = { check, hostLoad, userLoad };
    }
    if (found !== undefined) this.remove(found.check);
    return found?.check;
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
