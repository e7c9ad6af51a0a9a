/** Collects the damage that an inspection of a log or snapshot directory finds. */

const listedMax = 1_000;

/** Lists the first 1,000 findings and only counts the rest. */
export class DamageList {
  readonly list: { file: string; offset: number; problem: string }[] = [];
  count = 0;

  get isFull(): boolean {
    return this.count >= listedMax;
  }

  add(file: string, offset: number, problem: string): void {
    this.count += 1;
    if (this.list.length < listedMax) this.list.push({ file, offset, problem });
  }

  /** Discards every finding after the first `count`. */
  rollBackTo(count: number): void {
    this.count = count;
    this.list.length = Math.min(this.list.length, count);
  }
}
