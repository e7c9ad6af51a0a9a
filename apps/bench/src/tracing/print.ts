import type { LatencyBreakdown } from './explain.ts';

/** For people: the stages, what else was seen, and what they come to. */
export function printBreakdown({ overhead, gauges, longestStage, stages }: LatencyBreakdown): void {
  console.table(stages);
  console.table(gauges);
  if (longestStage === undefined)
    console.log('no command was followed all its way: try more --seconds');
  else console.log(`most of a command’s time, ${longestStage.percent} %: ${longestStage.name}`);
  if (overhead === undefined) return;
  const { marginPercent, pairs, percent } = overhead;
  console.log(`looking costs ${percent} ± ${marginPercent} % of the commands (${pairs} pairs)`);
}
