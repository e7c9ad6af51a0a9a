/** What the dimensions of `bench scaling` have in common. */
import type { ChartColumn } from '../../report/bar-chart.ts';

export interface Settings {
  readonly small?: boolean;
  /** The sizes of the state, in units of 10^6 bytes of its snapshot. */
  readonly stateMb?: readonly number[];
  /** If set, the state has this many entries of one number each, and `stateMb` does not apply. */
  readonly smallEntries?: number;
  /** The directory for the charts. */
  readonly charts?: string;
}

export interface DimensionResult {
  /** The figures for the JSON output. */
  readonly rows: readonly object[];
  /** Failed commands, wrong states and elections. */
  readonly problems: readonly string[];
  /** False if a speed target was missed. Undefined if the dimension has none. */
  readonly isFast?: boolean;
  readonly columns: readonly ChartColumn[];
  /** Describes the load, for the chart. */
  readonly conditions: string;
}
