/** Random numbers that are the same on every replica. They are predictable, so not for secrets. */

/** The finalizer of MurmurHash3 (A. Appleby). Never change it: replicated state depends on it. */
function mix(value: number): number {
  let x = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

/**
 * A generator that is reseeded for each command in the log, from the command's position and its
 * slot's time. Snapshots therefore need not store the generator.
 *
 * A read that runs on only one replica may also draw numbers. This cannot make replicas diverge,
 * because the next command reseeds the generator.
 */
export class ReplicatedRandom {
  #slotSeed = 0;
  #bundleIndex = 0;
  #position = 0;
  #drawCount = 0;

  beginSlot(slot: number, timeMs: number): void {
    this.#slotSeed = mix(mix(slot) ^ timeMs);
  }

  /**
   * Reseeds for one command. A slot holds *bundles* of commands: `bundleIndex` identifies the
   * bundle within the slot, and `position` identifies the command within the bundle.
   */
  beginCommand(bundleIndex: number, position: number): void {
    this.#bundleIndex = bundleIndex;
    this.#position = position;
    this.#drawCount = 0;
  }

  /** Returns an independent generator that will produce the same numbers as this one. */
  copy(): ReplicatedRandom {
    const copy = new ReplicatedRandom();
    copy.#slotSeed = this.#slotSeed;
    copy.beginCommand(this.#bundleIndex, this.#position);
    copy.#drawCount = this.#drawCount;
    return copy;
  }

  /** Returns an integer from 0 to `bound` − 1. `bound` is at most 2³². */
  below(bound: number): number {
    const seed = mix(mix(this.#slotSeed + this.#bundleIndex) + this.#position);
    const bits = mix(seed + Math.imul(++this.#drawCount, 0x9e3779b9)) >>> 0;
    return Math.floor((bits / 2 ** 32) * bound);
  }
}
