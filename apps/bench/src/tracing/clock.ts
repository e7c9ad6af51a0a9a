/** One clock for all processes of this machine, in milliseconds. */

/** How far it is ahead of `performance.now()`. */
export const clockOffsetMs = Number(process.hrtime.bigint()) / 1e6 - performance.now();

export const nowMs = (): number => performance.now() + clockOffsetMs;

export type Interval = readonly [fromMs: number, toMs: number];
