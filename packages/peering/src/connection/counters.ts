/** A transport's cumulative event counters, such as `framesIn` and `refused.wrong-id`. */

export class Counters {
  readonly #counts = new Map<string, number>();
  framesIn = 0;
  framesOut = 0;
  bytesIn = 0;
  bytesOut = 0;
  writes = 0;

  increment(name: string): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }

  read(): Readonly<Record<string, number>> {
    const { framesIn, framesOut, bytesIn, bytesOut, writes } = this;
    return { framesIn, framesOut, bytesIn, bytesOut, writes, ...Object.fromEntries(this.#counts) };
  }
}
