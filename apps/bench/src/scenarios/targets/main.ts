// `rsl-bench targets`: runs the standard workloads one after another and checks each against its
// targets. All of them together take about ten minutes.
import type { Verdict } from '../../verdict.ts';
import { selectByName, runBenchProcess, smallRunFlags } from '../shared/run-workload.ts';
import { checkTargets, standardWorkloads } from './targets.ts';

export async function run(
  { small }: { readonly small?: boolean },
  names: string[],
): Promise<Verdict> {
  const found = selectByName(standardWorkloads, names).map(([name, row]) => {
    const summary = runBenchProcess(small ? `${row.options} ${smallRunFlags}` : row.options);
    const { commandsPerSecond, errors, machine, p50Us, p99Us, baselineRatio } = summary;
    const figures = { commandsPerSecond, p50Us, p99Us, baselineRatio, errors };
    return { name, ...figures, targets: checkTargets(row, summary), machine };
  });
  const bars = found.flatMap(({ targets: its, name }) => its.map((bar) => ({ name, ...bar })));
  console.table(bars);
  console.log(JSON.stringify(found));
  return {
    isCorrect: found.every(({ errors }) => errors === 0),
    isFast: bars.every(({ isMet }) => isMet),
  };
}
