/** Helpers for the other `@rsl` packages. Applications must not import them. */
export { withOwnCodeAsFallback } from './copies/own-code-as-fallback.ts';
export { loadStoredMachine, withReadOnlyCopies } from './copies/release-copies.ts';
export { NodeWatchdog, WatchedThread } from './watchdog/slot-watchdog.ts';
export { cells as watchedCells, markRun } from './watchdog/watched-work.ts';
