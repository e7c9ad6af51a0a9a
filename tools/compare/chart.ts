/** Measures durable writes at several loads, and draws the README's chart from the results. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { drawBarChart } from '../../apps/bench/src/report/bar-chart.ts';

/** The fields of the output of `rsl-bench --json` that the chart shows. */
interface Summary {
  readonly commandsPerSecond: number;
  readonly throughputRange: readonly [number, number];
  readonly p50Us: number;
  readonly p99Us: number;
  readonly workload: { readonly inFlight: number };
  readonly machine: { readonly node: string; readonly processors: string };
}

const path = 'docs/images/performance.svg';

function measure(inFlight: number): Summary {
  const flags = `--in-flight ${inFlight} --warm-up 10 --seconds 3 --runs 5 --json`.split(' ');
  const output = execFileSync(process.execPath, ['apps/bench/dist/production/main.js', ...flags]);
  const lines = output.toString().trim().split('\n');
  console.log(lines.slice(0, -1).join('\n'));
  return JSON.parse(lines.at(-1) ?? '') as Summary;
}

const round = (value: number): string =>
  value.toLocaleString('en', { maximumSignificantDigits: 2 });

function drawChart(summaries: readonly Summary[]): string {
  const textColumn = (heading: string, width: number, textOf: (summary: Summary) => string) => ({
    heading,
    width,
    cells: summaries.map((summary) => ({ text: textOf(summary) })),
  });
  const rates = summaries.map(({ commandsPerSecond: median, throughputRange }) => ({
    text: round(median),
    bar: { median, lowest: throughputRange[0], highest: throughputRange[1] },
  }));
  const { node, processors } = summaries[0]?.machine ?? {};
  return drawBarChart(
    [
      textColumn('In flight', 80, ({ workload }) => workload.inFlight.toLocaleString('en')),
      { heading: 'Durable writes per second', width: 440, cells: rates },
      textColumn('Median latency', 140, ({ p50Us }) => `${round(p50Us / 1000)} ms`),
      textColumn('p99', 60, ({ p99Us }) => `${round(p99Us / 1000)} ms`),
    ],
    `3 replicas, 64-byte commands, median of 5 runs. Node ${node}, ${processors}.`,
  );
}

writeFileSync(path, drawChart([1, 64, 1_024, 8_192].map(measure)));
console.log(`Wrote ${path}.`);
