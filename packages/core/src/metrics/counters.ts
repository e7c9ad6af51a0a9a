/** Counts events by name since the replica started. */
export class Counters {
  readonly counts: Record<string, number> = {};

  increment(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
