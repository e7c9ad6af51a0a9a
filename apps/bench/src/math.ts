/** Arithmetic helpers for summarizing measurements. */

export const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

export const mean = (values: readonly number[]): number => sum(values) / values.length;

/** Returns the upper median if the number of values is even, and NaN if there are none. */
export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;

export const roundTo = (value: number, decimals: number): number => Number(value.toFixed(decimals));
