import type { Explanation } from './explain.ts';

/** For people: the stages, what else was seen, and what they come to. */
export function printExplanation({ cost, gauges, longest, stages }: Explanation): void {
  console.table(stages);
  console.table(gauges);
  if (longest === undefined) console.log('no command was followed all its way: try more --seconds');
  else console.log(`most of a command’s time, ${longest.percent} %: ${longest.name}`);
  if (cost === undefined) return;
  const { chancePercent, pairs, percent } = cost;
  console.log(`looking costs ${percent} ± ${chancePercent} % of the commands (${pairs} pairs)`);
}
