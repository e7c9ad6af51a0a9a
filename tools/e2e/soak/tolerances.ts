/**
 * How far each measurement of the soak test may rise between two quarters of a phase. Each
 * tolerance is the size of something bounded that may be absent in one quarter and present in the
 * other. Caches that only fill need none, because they do so in the first quarter.
 */
import type { Usage } from './measure.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

const machine: Usage = {
  // V8 keeps type feedback and other metadata for each function that has run often enough, which
  // takes many faults for the code that handles them. This is an allowance, not a derived bound.
  heap: 2 * MiB,
  // The caches of values and of executed slots, 256 KiB each, and as much again for the larger
  // buffers that their values are parts of.
  external: MiB,
  // The young generation of the log's writer thread, which V8 may grow to two halves of 16 MiB.
  // The probe can leave out only that of the main thread.
  rss: 32 * MiB,
  // Five activities open short-lived connections, one at a time, and the operator opens another.
  descriptors: 6,
  // Every thread starts with its process.
  threads: 0,
  // The log keeps its spare files, so its size is the most that it has ever needed. One file of
  // 1 MiB is for where the retained slots happen to begin, and one for those that a peer's copy of
  // a snapshot retains, up to `retainSlotsMax`.
  log: 2 * MiB,
  // A third snapshot and a partial copy, of about 5 KiB each, and in each snapshot the sessions of
  // the clients that have vanished within their TTL.
  other: 16 * KiB,
  // Those two log files, and a snapshot.
  files: 3,
};

const server: Usage = {
  ...machine,
  // As above, and a value that has not expired yet, which has up to 896 KiB on a slow machine.
  heap: 3 * MiB,
  // Each configuration refills the cache of values, up to 32 MiB. The floor is a tenth of the way
  // up, so it depends by that much on the time between two replacements.
  external: 4 * MiB,
  // One log file of 64 MiB, which is more than the retained slots take, and the small files.
  log: 65 * MiB,
  // Each of two snapshots may hold such a value, and twice as many removed keys as an earlier one.
  other: 3 * MiB,
};

/** The clients have no data directory. */
export const tolerances = { machine, server, clients: machine };
