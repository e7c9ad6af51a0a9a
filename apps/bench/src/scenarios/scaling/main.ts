/** `bench scaling`: measures how an application's costs grow in each of four dimensions. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { drawBarChart } from '../../report/bar-chart.ts';
import { describeMachine } from '../../summary.ts';
import type { Verdict } from '../../verdict.ts';
import type { DimensionResult, Settings } from './dimension.ts';
import { compareConnections, compareLogs, compareReplicas } from './loads.ts';
import { compareStates } from './state.ts';

const dimensions: Record<string, (settings: Settings) => Promise<DimensionResult>> = {
  state: compareStates,
  replicas: compareReplicas,
  connections: compareConnections,
  log: compareLogs,
};

export async function run(settings: Settings, names: string[]): Promise<Verdict> {
  const machine = describeMachine();
  const results: Record<string, readonly object[]> = {};
  const problems: string[] = [];
  let isFast = true;
  for (const [name, measure] of Object.entries(dimensions)) {
    if (names.length > 0 && !names.includes(name)) continue;
    console.log(`Measuring ${name}...`);
    const result = await measure(settings);
    results[name] = result.rows;
    problems.push(...result.problems);
    if (result.isFast === false) isFast = false;
    if (settings.charts === undefined) continue;
    const conditions = `${result.conditions} Node ${machine.node}, ${machine.processors}.`;
    mkdirSync(settings.charts, { recursive: true });
    const path = join(settings.charts, `scaling-${name}.svg`);
    writeFileSync(path, drawBarChart(result.columns, conditions));
  }
  for (const problem of problems) console.error(`error: ${problem}`);
  const verdict = { isCorrect: problems.length === 0, isFast };
  console.log(JSON.stringify({ ...results, problems, ...verdict, machine }));
  return verdict;
}
