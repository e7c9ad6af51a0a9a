/** Judges the samples of a soak test, and formats the results. */
import { faults, type Role } from './group.ts';
import { keptRising, measureGrowth, valuesMin } from './growth.ts';
import type { Usage } from './measure.ts';
import { tolerances } from './tolerances.ts';

/**
 * Some state lasts only as long as a leader or a configuration does, so faults would hide its
 * growth. A calm phase without faults therefore follows.
 */
export type Phase = 'faults' | 'calm';
export type Subject = 'clients' | `${'machine' | 'server'} ${Role}`;

export interface Sample {
  readonly seconds: number;
  readonly phase: Phase;
  /** Has only what can be compared with the other samples of the phase. */
  readonly usage: Partial<Record<Subject, Partial<Usage>>>;
  /** How often each activity has happened so far. */
  readonly counts: Readonly<Record<string, number>>;
}

const metrics = Object.keys(tolerances.machine) as (keyof Usage)[];

export const format = (metric: keyof Usage, value: number): string =>
  ['descriptors', 'threads', 'files'].includes(metric) ? `${value}` : (value / 2 ** 20).toFixed(2);

/** Returns a table of each measurement's early and late floor, and describes those that grow. */
export function judgeGrowth(samples: readonly Sample[]): { table: string; problems: string[] } {
  const rows = [['MiB or count', ...metrics]];
  const problems: string[] = [];
  for (const phase of ['faults', 'calm'] as const) {
    const usages = samples.filter((sample) => sample.phase === phase).map(({ usage }) => usage);
    if (usages.length < valuesMin) {
      problems.push(`The ${phase} phase has only ${usages.length} samples.`);
      continue;
    }
    for (const subject of Object.keys(usages[0] ?? {}).sort() as Subject[]) {
      const cells = metrics.map((metric) => {
        const values = usages.flatMap((usage) => usage[subject]?.[metric] ?? []);
        if (values.length === 0) return '';
        const tolerance = tolerances[subject.split(' ')[0] as keyof typeof tolerances][metric];
        const { early, isGrowing, late } = measureGrowth(values, tolerance);
        const change = (edge: 'floor' | 'peak'): string =>
          `${format(metric, early[edge])}→${format(metric, late[edge])}`;
        const band = `floor ${change('floor')}, peak ${change('peak')}`;
        if (isGrowing) problems.push(`${subject}: ${metric} grew in the ${phase} phase: ${band}.`);
        return `${change('floor')}${isGrowing ? '!' : ''}`;
      });
      rows.push([`${phase}: ${subject}`, ...cells]);
    }
  }
  if (rows.length === 1) return { table: '', problems };
  const widthOf = (i: number): number => Math.max(...rows.map((row) => row[i]?.length ?? 0));
  const lines = rows.map((row) => row.map((cell, i) => cell.padEnd(widthOf(i))).join('  '));
  return { table: lines.map((line) => line.trimEnd()).join('\n'), problems };
}

/** Describes the activities that never happened. */
export const findMissingActivities = (samples: readonly Sample[]): string[] =>
  Object.entries(samples.at(-1)?.counts ?? {})
    .filter(([, total]) => total === 0)
    .map(([activity]) => `${activity} never happened.`);

/** Describes the activities that paused for too long: most of them, for a quarter of a phase. */
export function findStalledActivities(samples: readonly Sample[]): string[] {
  const problems: string[] = [];
  for (const [activity, total] of Object.entries(samples.at(-1)?.counts ?? {})) {
    const isFault = faults.some((fault) => activity.endsWith(fault));
    const parts = isFault ? 2 : 4;
    for (const phase of isFault ? ['faults'] : ['faults', 'calm']) {
      const counts = samples.filter((s) => s.phase === phase).map((s) => s.counts[activity] ?? 0);
      if (!keptRising(counts, parts)) problems.push(`${activity} stalled in the ${phase} phase.`);
    }
    if (activity.endsWith('samples led by the survivor') && total < samples.length / 2)
      problems.push(`${activity}: only ${total} of ${samples.length}.`);
  }
  return problems;
}
