/**
 * Picks the calls of one handler in which to look for keys that its schema strips. Looking costs as
 * much as several calls, so it picks the first argument of each shape, and few of the others.
 */

/** Each call earns one credit, and each extra pass over an argument spends this many. */
const creditsPerPass = 4_096;
const creditsMax = 256 * creditsPerPass;
const shapesMax = 1_024;

export class CallSampler {
  readonly #shapes = new Set<number>();
  /** Saves the lookup for a handler whose arguments all have one shape. */
  #lastShape = -1;
  #credits = creditsMax;

  /** `shape` is a hash of the argument's keys. */
  tryPick(shape: number): boolean {
    if (this.#credits === creditsMax) return true;
    this.#credits += 1;
    return shape !== this.#lastShape && this.#credits > 0 && !this.#shapes.has(shape);
  }

  chargePasses(count: number): void {
    this.#credits = Math.max(-creditsMax, this.#credits - count * creditsPerPass);
  }

  onInspected(shape: number): void {
    if (this.#shapes.size === shapesMax) this.#shapes.clear();
    this.#shapes.add(shape);
    this.#lastShape = shape;
  }
}
