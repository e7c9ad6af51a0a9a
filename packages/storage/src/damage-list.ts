/** Collects the problems found while inspecting a log or snapshot directory. */

const listedProblemsMax = 1_000;

/** Lists the first 1,000 problems and only counts the rest. */
export class DamageList {
  readonly list: { file: string; offset: number; problem: string }[] = [];
  count = 0;

  get isFull(): boolean {
    return this.count >= listedProblemsMax;
  }

  add(file: string, offset: number, problem: string): void {
    this.count += 1;
    if (this.list.length < listedProblemsMax) this.list.push({ file, offset, problem });
  }

  /** Retains only the first `count` problems. */
  rollBackTo(count: number): void {
    this.count = count;
    this.list.length = Math.min(this.list.length, count);
  }
}
