/** Arithmetic helpers for summarizing measurements. */

export const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

export const mean = (values: readonly number[]): number => sum(values) / values.length;

/** Returns the upper median if the number of values is even, and NaN if there are none. */
export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;

export const roundTo = (value: number, decimals: number): number => Number(value.toFixed(decimals));

/** The median of several measurements, and their range. */
export interface Spread {
  readonly median: number;
  readonly lowest: number;
  readonly highest: number;
}

export const spreadOf = (values: readonly number[]): Spread => ({
  median: median(values),
  lowest: Math.min(...values),
  highest: Math.max(...values),
});

/** For each field of `T`, its spread over several runs. */
export type Spreads<T> = { readonly [K in keyof T]: Spread };

/** All `runs` must have the same fields, and each field must be a number. */
export function spreadsOf<T extends object>(runs: readonly T[]): Spreads<T> {
  const names = Object.keys(runs[0] ?? {}) as (keyof T)[];
  const entries = names.map((name) => [name, spreadOf(runs.map((run) => run[name] as number))]);
  return Object.fromEntries(entries) as Spreads<T>;
}

export const randomBelow = (limit: number): number => Math.floor(Math.random() * limit);
