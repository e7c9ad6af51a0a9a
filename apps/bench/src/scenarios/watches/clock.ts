/** A monotonic clock in milliseconds that is the same for all processes on this machine. */

/** Add this to a `performance.now()` time to convert it to the shared clock. */
export const clockOffsetMs = Number(process.hrtime.bigint()) / 1e6 - performance.now();

export const nowMs = (): number => performance.now() + clockOffsetMs;
