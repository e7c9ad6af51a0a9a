// `rsl-bench bars`: runs the standard workloads one after another and checks each against its
// targets. All of them together take about ten minutes.
import type { Verdict } from '../../verdict.ts';
import { chosen, measuredWith, smallRun } from '../shared/run-workload.ts';
import { judged, rows } from './targets.ts';

export async function run(
  { small }: { readonly small?: boolean },
  names: string[],
): Promise<Verdict> {
  const found = chosen(rows, names).map(([name, row]) => {
    const summary = measuredWith(small ? `${row.options} ${smallRun}` : row.options);
    const { commandsPerSecond, errors, machine, p50Us, p99Us, yardstickRatio } = summary;
    const figures = { commandsPerSecond, p50Us, p99Us, yardstickRatio, errors };
    return { name, ...figures, bars: judged(row, summary), machine };
  });
  const bars = found.flatMap(({ bars: its, name }) => its.map((bar) => ({ name, ...bar })));
  console.table(bars);
  console.log(JSON.stringify(found));
  return {
    isRight: found.every(({ errors }) => errors === 0),
    isFast: bars.every(({ isMet }) => isMet),
  };
}
