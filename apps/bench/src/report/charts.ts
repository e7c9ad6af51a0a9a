/// <reference lib="dom" />
import type uPlot from 'uplot';

/** What the page has figures of. `Us` is microseconds. */
export interface ReportData {
  readonly title: string;
  /** One point for each number of commands in flight. */
  readonly curve: readonly {
    readonly inFlight: number;
    readonly commandsPerSecond: number;
    readonly p50Us: number;
    readonly p99Us: number;
  }[];
  /** What so many percent of all commands took at most. */
  readonly percentiles: readonly {
    readonly percent: number;
    readonly us: number;
    readonly baselineUs?: number;
  }[];
  /** Of each run, commands that were answered in each tenth of a second. */
  readonly timeline: readonly (readonly number[])[];
}

/**
 * Runs in the page, not here: it is written there as it stands, and may use nothing from outside.
 */
export function drawCharts(data: ReportData, Plot: typeof uPlot): void {
  const colours = ['#2563eb', '#dc2626', '#16a34a', '#9333ea', '#ea580c', '#0891b2'];
  const chart = (
    id: string,
    labels: readonly [x: string, y: string, ...series: string[]],
    columns: readonly (readonly number[])[],
    scales: uPlot.Scales,
    x: Partial<uPlot.Axis> = {},
  ): void => {
    const [xLabel, yLabel, ...names] = labels;
    const series = names.map((label, i) => {
      const stroke = colours[i % colours.length] ?? '';
      return { label, stroke, width: 2, points: { show: (columns[0]?.length ?? 0) < 30 } };
    });
    const place = document.getElementById(id);
    if (place === null) return;
    const options = {
      width: place.clientWidth || 900,
      height: 320,
      scales: { x: { time: false }, ...scales },
      axes: [
        { label: xLabel, ...x },
        { label: yLabel, size: 80 },
      ],
      series: [{ label: xLabel }, ...series],
    };
    new Plot(options as uPlot.Options, columns as unknown as uPlot.AlignedData, place);
  };

  const points = data.curve.toSorted((a, b) => a.commandsPerSecond - b.commandsPerSecond);
  const of = (name: 'commandsPerSecond' | 'p50Us' | 'p99Us'): number[] =>
    points.map((point) => point[name]);
  const rates = [of('commandsPerSecond'), of('p50Us'), of('p99Us')];
  chart('curve', ['commands a second', 'µs', 'p50', 'p99'], rates, { y: { distr: 3 } });

  // Each nine is as wide as the one before.
  const nines = (percent: number): number => -Math.log10(1 - percent / 100);
  const percents = data.percentiles.map(({ percent }) => percent);
  const ticks = percents.map(nines);
  const yardstick = data.percentiles.flatMap(({ baselineUs }) => baselineUs ?? []);
  const isCompared = yardstick.length > 0;
  chart(
    'percentiles',
    ['percent of all commands', 'µs', 'this group', ...(isCompared ? ['the bare pipeline'] : [])],
    [ticks, data.percentiles.map(({ us }) => us), ...(isCompared ? [yardstick] : [])],
    { y: { distr: 3 } },
    { splits: () => ticks, values: () => percents.map(String) },
  );

  const tenths = Math.max(0, ...data.timeline.map((run) => run.length));
  chart(
    'timeline',
    ['seconds', 'commands a second', ...data.timeline.map((_, i) => `run ${i + 1}`)],
    [
      Array.from({ length: tenths }, (_, i) => i / 10),
      ...data.timeline.map((run) => Array.from({ length: tenths }, (_, i) => 10 * (run[i] ?? 0))),
    ],
    { y: { range: (_: unknown, _min: number, most: number) => [0, most] } } as uPlot.Scales,
  );
}
