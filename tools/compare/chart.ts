/** Measures durable writes at several loads, and draws the README's chart from the results. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';

/** The fields of the output of `rsl-bench --json` that the chart shows. */
interface Summary {
  readonly commandsPerSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly workload: { readonly inFlight: number };
  readonly machine: { readonly node: string; readonly processors: string };
}

const path = 'docs/images/performance.svg';
const layout = { width: 760, top: 50, rowHeight: 34, barLeft: 100, barWidthMax: 380 };

function measure(inFlight: number): Summary {
  const flags = `--in-flight ${inFlight} --warm-up 10 --seconds 3 --runs 5 --json`.split(' ');
  const output = execFileSync(process.execPath, ['apps/bench/dist/production/main.js', ...flags]);
  const lines = output.toString().trim().split('\n');
  console.log(lines.slice(0, -1).join('\n'));
  return JSON.parse(lines.at(-1) ?? '') as Summary;
}

const round = (value: number): string =>
  value.toLocaleString('en', { maximumSignificantDigits: 2 });

/** Draws a line of text. The `rate` column starts at `rateX`, and the others are right-aligned. */
function drawColumns(y: number, rateX: number, [load, rate, median, p99]: string[]): string {
  return `<text x="84" y="${y}" text-anchor="end">${load}</text>
<text x="${rateX}" y="${y}">${rate}</text>
<text x="665" y="${y}" text-anchor="end">${median}</text>
<text x="740" y="${y}" text-anchor="end">${p99}</text>`;
}

function drawChart(summaries: readonly Summary[]): string {
  const { barLeft, barWidthMax, rowHeight, top, width } = layout;
  const rateMax = Math.max(...summaries.map((summary) => summary.commandsPerSecond));
  const rows = summaries.map(({ commandsPerSecond, p50Us, p99Us, workload }, i) => {
    const y = top + i * rowHeight;
    const barWidth = Math.ceil((barWidthMax * commandsPerSecond) / rateMax);
    const latencies = [p50Us, p99Us].map((us) => `${round(us / 1000)} ms`);
    const cells = [workload.inFlight.toLocaleString('en'), round(commandsPerSecond), ...latencies];
    return `<rect x="${barLeft}" y="${y}" width="${barWidth}" height="24" fill="#2563eb"/>
${drawColumns(y + 17, barLeft + barWidth + 8, cells)}`;
  });
  const height = top + rows.length * rowHeight + 36;
  const headings = ['In flight', 'Durable writes per second', 'Median latency', 'p99'];
  const { node, processors } = summaries[0]?.machine ?? {};
  const conditions = `3 replicas, 64-byte commands, median of 5 runs. Node ${node}, ${processors}.`;
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" viewBox="0 0 ${width} ${height}"
font-family="system-ui, sans-serif" font-size="14" fill="#1f2937">
<rect width="${width}" height="${height}" rx="8" fill="#f6f8fa"/>
<g font-weight="600">${drawColumns(32, barLeft, headings)}</g>
${rows.join('\n')}
<text x="20" y="${height - 16}" font-size="12">${conditions}</text>
</svg>
`;
}

writeFileSync(path, drawChart([1, 64, 1_024, 8_192].map(measure)));
console.log(`Wrote ${path}.`);
