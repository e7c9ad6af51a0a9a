/** `rsl-bench targets`: runs the standard workloads and checks each against its targets. */
import type { Verdict } from '../../verdict.ts';
import { runBenchProcess, selectByName, smallRunFlags } from '../shared/run-workload.ts';
import { checkTargets, standardWorkloads } from './targets.ts';

export async function run(flags: { readonly small?: boolean }, names: string[]): Promise<Verdict> {
  const results = selectByName(standardWorkloads, names).map(([name, spec]) => {
    const summary = runBenchProcess(
      flags.small ? `${spec.options} ${smallRunFlags}` : spec.options,
    );
    const { commandsPerSecond, errors, machine, p50Us, p99Us, baselineRatio } = summary;
    const stats = { commandsPerSecond, p50Us, p99Us, baselineRatio, errors };
    return { name, ...stats, targets: checkTargets(spec, summary), machine };
  });
  const rows = results.flatMap(({ name, targets }) =>
    targets.map((target) => ({ name, ...target })),
  );
  console.table(rows);
  console.log(JSON.stringify(results));
  return {
    isCorrect: results.every(({ errors }) => errors === 0),
    isFast: rows.every(({ isMet }) => isMet),
  };
}
