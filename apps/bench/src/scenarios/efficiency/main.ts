/** `bench efficiency`: prints the median and range of each measurement, next to its target. */
import { median } from '../../math.ts';
import { describeMachine } from '../../summary.ts';
import type { Verdict } from '../../verdict.ts';
import { type Figure, measurements, type Settings } from './measurements.ts';

export async function run(settings: Settings, names: string[]): Promise<Verdict> {
  const figures: Figure[] = [];
  let isCorrect = true;
  for (const [name, measure] of Object.entries(measurements)) {
    if (names.length > 0 && !names.includes(name)) continue;
    console.log(`Measuring ${name}...`);
    try {
      figures.push(...(await measure(settings)));
    } catch (error) {
      // Continue, so that one missing tool does not prevent the other measurements.
      console.error(`${name} failed: ${(error as Error).message}`);
      isCorrect = false;
    }
  }
  const rows = figures.map(summarize);
  console.table(Object.fromEntries(rows.map(({ name, ...columns }) => [name, columns])));
  console.log(JSON.stringify({ rows, machine: describeMachine() }));
  return { isCorrect, isFast: rows.every(({ isMet }) => isMet !== false) };
}

const round = (value: number): number => Number(value.toPrecision(3));

function summarize({ name, samples, min = -Infinity, max = Infinity }: Figure) {
  // A sample with a reference measurement is reported as a ratio to that reference.
  const values = samples.map(([value, reference = 1]) => value / reference);
  const references = samples.flatMap(([, reference]) => reference ?? []);
  const medianValue = median(values);
  const target = max < Infinity ? `≤ ${max}` : `≥ ${min}`;
  return {
    name,
    median: round(medianValue),
    lowest: round(Math.min(...values)),
    highest: round(Math.max(...values)),
    ...((min > -Infinity || max < Infinity) && {
      target,
      isMet: medianValue >= min && medianValue <= max,
    }),
    ...(references.length > 0 && {
      measured: round(median(samples.map(([value]) => value))),
      reference: round(median(references)),
    }),
  };
}
