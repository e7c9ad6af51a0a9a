/** Renders the `--html` report: a self-contained page that loads no other resources. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { spreadOf } from '../math.ts';
import { formatNumber } from '../print.ts';
import type { Breakdown } from '../stages/breakdown.ts';
import type { CurvePoint, WorkloadSummary } from '../summary.ts';
import { drawBarChart } from './bar-chart.ts';
import { drawCharts, type ReportData } from './charts.ts';

export function renderReport(summary: WorkloadSummary, curve: readonly CurvePoint[]): string {
  const { commandsPerSecond, machine, p50Us, p99Us, runs, workload, baselineRatio } = summary;
  const { inFlight, payloadBytes, perSecond, replicas, server, store } = workload;
  const load = perSecond === undefined ? `${inFlight} in flight` : `${perSecond} per second`;
  const group = server === undefined ? `${replicas} replicas, ${store}` : `group ${server.name}`;
  const title = `${group}, ${payloadBytes} bytes, ${load}`;
  const comparison = baselineRatio === undefined ? '' : `; ${baselineRatio}× baseline throughput`;
  const data: ReportData = {
    title,
    curve: [...curve, { inFlight, commandsPerSecond, p50Us, p99Us }],
    percentiles: summary.percentiles,
    timeline: runs.map(({ completedPer100Ms }) => completedPer100Ms),
  };
  const rate = commandsPerSecond.toLocaleString('en');
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>rsl-bench: ${title}</title>
<style>
${readUplotFile('uPlot.min.css')}
body { font: 16px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 60rem; padding: 0 1rem }
h1 { font-size: 1.5rem } h2 { font-size: 1.1rem; margin-top: 2rem } strong { font-size: 1.3rem }
svg { max-width: 100% }
</style>
<h1>${title}</h1>
<p><strong>${rate} commands/s</strong>, p50 ${p50Us} µs, p99 ${p99Us} µs${comparison}.</p>
<p>Node ${machine.node}, ${machine.processors}</p>
<h2>Latency by stage</h2><div id="stages">${drawStages(summary.breakdown)}</div>
<h2>Latency against throughput</h2><div id="curve"></div>
<h2>Latency by percentile</h2><div id="percentiles"></div>
<h2>Throughput over time</h2><div id="timeline"></div>
<script>${readUplotFile('uPlot.iife.min.js')}</script>
<script>${nameHelper}
(${drawCharts.toString()})(${toScriptJson(data)}, uPlot);</script>
</html>
`;
}

function drawStages({ completeCount, latencyMeanUs, stages, sumUs }: Breakdown): string {
  const longestUs = Math.max(...stages.map(({ meanUs }) => meanUs));
  const rows = stages.map(({ meanUs, name, p50Us, p99Us }) => ({
    label: name,
    isHighlighted: meanUs === longestUs,
    cells: [meanUs, p50Us, p99Us].map((us) => ({ text: formatNumber(us), bar: spreadOf([us]) })),
  }));
  const table = {
    title: `${completeCount} sampled calls`,
    headings: ['mean (µs)', 'p50 (µs)', 'p99 (µs)'],
    rows,
  };
  const note = `The means add up to ${sumUs} µs. The mean of all calls is ${latencyMeanUs} µs.`;
  return drawBarChart([table], [note], /* labelWidth */ 180);
}

/** The page must define `__name`, because the compiler may insert calls to it into `drawCharts`. */
const nameHelper = 'const __name = (fn) => fn;';

/** Escapes `<`, so that no string in the data can close the script element. */
const toScriptJson = (data: unknown): string => JSON.stringify(data).replaceAll('<', '\\u003c');

const readUplotFile = (file: string): string =>
  readFileSync(fileURLToPath(import.meta.resolve(`uplot/dist/${file}`)), 'utf8');
