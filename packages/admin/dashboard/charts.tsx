/** The charts of the last five minutes. Each legend gives the newest values as text. */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import type { Percentiles, Sample } from './data.ts';
import { Card } from './elements.tsx';
import { formatCompact, formatDuration, formatTime } from './format.ts';
import {
  findLeaderChanges,
  leaderMeasurements,
  markGaps,
  slowestFsyncMs,
  throughput,
} from './samples.ts';
import type { Theme } from './theme.ts';

interface Series {
  readonly label: string;
  readonly read: (sample: Sample) => number | undefined;
}

interface ChartDefinition {
  readonly title: string;
  readonly note: string;
  readonly format: (value: number | undefined) => string;
  readonly series: readonly Series[];
}

const percentiles: readonly (keyof Percentiles)[] = ['p50', 'p90', 'p99'];
const spanMsMin = 60_000;
/** Readable in both themes. */
const markerColor = '#737f95';

const definitions: readonly ChartDefinition[] = [
  {
    title: 'Throughput',
    note: 'commands per second',
    format: formatCompact,
    series: [{ label: 'Executed', read: throughput }],
  },
  {
    title: 'Latency',
    note: 'proposed to decided',
    format: formatDuration,
    series: percentiles.map((label) => ({
      label,
      read: (sample) => leaderMeasurements(sample)?.decideMs?.[label],
    })),
  },
  {
    title: 'Fsync time',
    note: 'slowest member',
    format: formatDuration,
    series: percentiles.map((label) => ({
      label,
      read: (sample) => slowestFsyncMs(sample, label),
    })),
  },
  {
    title: 'Batch size',
    note: 'commands per slot',
    format: formatCompact,
    series: [{ label: 'Mean', read: (sample) => leaderMeasurements(sample)?.batchCommands }],
  },
];

interface Props {
  readonly samples: readonly Sample[];
  readonly theme: Theme;
}

export function Charts({ samples, theme }: Props) {
  const points = markGaps(samples);
  return (
    <div class="charts">
      {definitions.map((chart) => (
        <Chart key={chart.title + theme} chart={chart} samples={points} />
      ))}
    </div>
  );
}

function Chart({ chart, samples }: { chart: ChartDefinition; samples: readonly Sample[] }) {
  const container = useRef<HTMLDivElement>(null);
  const [plot, setPlot] = useState<uPlot>();
  const [isVisible, setVisible] = useState(true);
  const [hoveredMs, setHoveredMs] = useState<number>();
  useEffect(() => {
    const element = container.current as HTMLDivElement;
    const created = new uPlot(createOptions(chart, element, setHoveredMs), undefined, element);
    const observers = [
      new ResizeObserver(() => created.setSize(sizeOf(element))),
      new IntersectionObserver((entries) => setVisible(entries.at(-1)?.isIntersecting ?? true)),
    ];
    for (const observer of observers) observer.observe(element);
    setPlot(created);
    return () => {
      for (const observer of observers) observer.disconnect();
      created.destroy();
    };
  }, []);
  const values = chart.series.map(({ read }) => samples.map((sample) => read(sample) ?? null));
  // A layout effect draws in the same frame as the rest of the page.
  useLayoutEffect(() => {
    if (plot) plot.hooks.draw = [() => drawLeaderChanges(plot, samples)];
    if (isVisible || plot?.data[0]?.length === 0)
      plot?.setData([samples.map(({ atMs }) => atMs), ...values]);
  }, [plot, isVisible, samples.at(-1)?.atMs]);
  const hovered = samples.find(({ atMs }) => atMs === hoveredMs);
  const shown = hovered ?? samples.at(-1);
  const known = values.flat().filter((value) => value !== null);
  return (
    <Card
      title={chart.title}
      class="chart"
      aside={<small>{hovered ? formatTime(hovered.atMs) : chart.note}</small>}
    >
      <div
        ref={container}
        class={known.length === 0 ? 'plot empty' : 'plot'}
        role="img"
        aria-label={describeRange(chart, known)}
      />
      <div class="legend">
        {chart.series.map(({ label, read }, i) => (
          <span key={label}>
            <i class={`series-${i}`} />
            {label} <b>{chart.format(shown && read(shown))}</b>
          </span>
        ))}
      </div>
    </Card>
  );
}

function describeRange({ title, format }: ChartDefinition, values: readonly number[]): string {
  if (values.length === 0) return `${title}: no activity`;
  return `${title} ranges from ${format(Math.min(...values))} to ${format(Math.max(...values))}`;
}

function sizeOf(element: HTMLElement): { width: number; height: number } {
  return { width: element.clientWidth, height: element.clientHeight };
}

function createOptions(
  chart: ChartDefinition,
  element: HTMLElement,
  onHover: (atMs: number | undefined) => void,
): uPlot.Options {
  const style = getComputedStyle(element);
  const color = (name: string): string => style.getPropertyValue(`--${name}`);
  const axis = { stroke: color('muted'), font: `11px ${style.fontFamily}`, ticks: { show: false } };
  return {
    ...sizeOf(element),
    ms: 1,
    padding: [14, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
    hooks: { setCursor: [({ cursor, data }) => onHover(data[0]?.[cursor.idx ?? -1])] },
    scales: {
      x: { range: (_, min, max) => [Math.min(min, max - spanMsMin), max] },
      y: { range: (_, _min, max) => [0, max > 0 ? max * 1.1 : 1] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        space: 58,
        incrs: [10_000, 20_000, 30_000, 60_000, 120_000],
        grid: { show: false },
        values: (_, ticks) => ticks.map(formatTime),
      },
      {
        ...axis,
        size: 56,
        space: 26,
        grid: { stroke: color('line'), width: 1 },
        values: (_, ticks) => ticks.map(chart.format),
      },
    ],
    series: [
      {},
      ...chart.series.map((_, i) => ({
        stroke: color(`series-${i}`),
        width: 1,
        ...(chart.series.length === 1 && { fill: color('area') }),
        points: { show: false, size: 4, fill: color(`series-${i}`), filter: findLonePoints },
      })),
    ],
  };
}

/** A value between two gaps is not part of a line, so it needs a dot. */
function findLonePoints(plot: uPlot, seriesIndex: number): number[] | null {
  const values = plot.data[seriesIndex] as (number | null)[];
  const hasValue = (i: number): boolean => typeof values[i] === 'number';
  const lone = [...values.keys()].filter(
    (i) => hasValue(i) && !hasValue(i - 1) && !hasValue(i + 1),
  );
  return lone.length === 0 ? null : lone;
}

/** A failover is often too short to show in the values, so a dashed line marks it. */
function drawLeaderChanges(plot: uPlot, samples: readonly Sample[]): void {
  const { ctx, bbox } = plot;
  const positions = findLeaderChanges(samples).map(({ atMs }) =>
    Math.round(plot.valToPos(atMs, 'x', true)),
  );
  const newest = positions.at(-1);
  if (newest === undefined) return;
  const pixel = devicePixelRatio;
  ctx.save();
  ctx.strokeStyle = ctx.fillStyle = markerColor;
  ctx.lineWidth = pixel;
  ctx.setLineDash([3 * pixel, 3 * pixel]);
  ctx.stroke(
    new Path2D(positions.map((x) => `M${x + pixel / 2} 0V${bbox.top + bbox.height}`).join('')),
  );
  ctx.textAlign = 'right';
  ctx.textBaseline = 'top';
  ctx.fillText('election', newest - 4 * pixel, 0);
  ctx.restore();
}
