/** Prints the checks of one run with their figures, so that one failure does not hide the rest. */
import type { Summary } from './source.ts';

const round = (_: string, value: unknown): unknown =>
  typeof value === 'number' ? Number(value.toFixed(2)) : value;

export class Report {
  failures = 0;

  check(claim: string, isTrue: boolean, figures: unknown): void {
    console.log(`  ${isTrue ? 'ok  ' : 'FAIL'} ${claim} ${JSON.stringify(figures, round) ?? ''}`);
    if (!isTrue) this.failures += 1;
  }

  checkNoErrors(claim: string, summary: Summary): void {
    this.check(claim, summary.results > 0 && Object.keys(summary.errors).length === 0, summary);
  }
}
