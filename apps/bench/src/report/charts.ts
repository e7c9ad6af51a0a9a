/** Draws the charts of the HTML report. This code runs in the browser. */
/// <reference lib="dom" />
import type uPlot from 'uplot';

export interface ReportData {
  readonly title: string;
  /** Latency against throughput, with one point for each measured `--in-flight` value. */
  readonly curve: readonly {
    readonly inFlight: number;
    readonly commandsPerSecond: number;
    readonly p50Us: number;
    readonly p99Us: number;
  }[];
  readonly percentiles: readonly {
    readonly percent: number;
    readonly us: number;
    /** The same percentile for the baseline, which does the same I/O without consensus. */
    readonly baselineUs?: number;
  }[];
  /** For each run, the number of commands completed in each 100 ms interval. */
  readonly timeline: readonly (readonly number[])[];
}

/**
 * Draws all charts. This function's source is embedded in the page, so the function cannot use
 * imports or other declarations of this module.
 */
export function drawCharts(data: ReportData, Plot: typeof uPlot): void {
  const colors = ['#2563eb', '#dc2626', '#16a34a', '#9333ea', '#ea580c', '#0891b2'];
  const logScale = 3; // uPlot's code for a logarithmic scale.
  const drawChart = (
    id: string,
    [xLabel, yLabel, ...seriesNames]: readonly [x: string, y: string, ...series: string[]],
    columns: readonly (readonly number[])[],
    scales: uPlot.Scales,
    xAxisOptions: Partial<uPlot.Axis> = {},
  ): void => {
    const hasFewPoints = (columns[0]?.length ?? 0) < 30;
    const series = seriesNames.map((label, i) => {
      const stroke = colors[i % colors.length] ?? '';
      return { label, stroke, width: 2, points: { show: hasFewPoints } };
    });
    const container = document.getElementById(id);
    if (container === null) return;
    const options = {
      width: container.clientWidth || 900,
      height: 320,
      scales: { x: { time: false }, ...scales },
      axes: [
        { label: xLabel, ...xAxisOptions },
        { label: yLabel, size: 80 },
      ],
      series: [{ label: xLabel }, ...series],
    };
    new Plot(options as uPlot.Options, columns as unknown as uPlot.AlignedData, container);
  };

  const points = data.curve.toSorted((a, b) => a.commandsPerSecond - b.commandsPerSecond);
  const column = (name: 'commandsPerSecond' | 'p50Us' | 'p99Us'): number[] =>
    points.map((point) => point[name]);
  const curveColumns = [column('commandsPerSecond'), column('p50Us'), column('p99Us')];
  drawChart('curve', ['commands/s', 'µs', 'p50', 'p99'], curveColumns, { y: { distr: logScale } });

  const percents = data.percentiles.map(({ percent }) => percent);
  // Maps the percentiles 90, 99, 99.9 and so on to 1, 2, 3, so that they are evenly spaced.
  const ticks = percents.map((percent) => -Math.log10(1 - percent / 100));
  const baseline = data.percentiles.flatMap(({ baselineUs }) => baselineUs ?? []);
  const hasBaseline = baseline.length > 0;
  drawChart(
    'percentiles',
    ['percentile', 'µs', 'this group', ...(hasBaseline ? ['baseline'] : [])],
    [ticks, data.percentiles.map(({ us }) => us), ...(hasBaseline ? [baseline] : [])],
    { y: { distr: logScale } },
    { splits: () => ticks, values: () => percents.map(String) },
  );

  const samplesPerSecond = 10;
  const length = Math.max(0, ...data.timeline.map((run) => run.length));
  const intervals = Array.from({ length }, (_, i) => i);
  const rates = data.timeline.map((run) => intervals.map((i) => (run[i] ?? 0) * samplesPerSecond));
  drawChart(
    'timeline',
    ['seconds', 'commands/s', ...data.timeline.map((_, i) => `run ${i + 1}`)],
    [intervals.map((i) => i / samplesPerSecond), ...rates],
    { y: { range: (_: unknown, _min: number, max: number) => [0, max] } } as uPlot.Scales,
  );
}
