/** Counts events by name, from the start of this replica. */
export class Counters {
  readonly counts: Record<string, number> = {};

  increment(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
