/** Derives the memory limit for the stored keys and values from the limits of this process. */
import type { ProcessLimits } from '@rsl/core';

const MiB = 1024 * 1024;

/** Code, connections and sessions get an eighth of the heap plus this many bytes. */
const reservedHeapBytes = 16 * MiB;
/** The maximum memory reserved outside the heap for client, session, peer and log buffers. */
const bufferBytesMax = 1024 * MiB;
/**
 * The heap capacity divided by this number is a safe memory limit. At worst, the heap holds three
 * copies of the data: the live copy, one being saved to a snapshot, and one being loaded or checked
 * for divergence. Each copy may grow to 9/8 of the limit (see `hardLimitBytesOf`), and 3 × 9/8
 * rounds up to 4.
 */
const capacityToLimitRatio = 4;

export const maxMemoryBytesMin = MiB;

export interface MemoryPlan {
  /** The total heap space available for keys, including any copies made for snapshots. */
  readonly capacityBytes: number;
  /** The highest limit that leaves room for every snapshot operation. */
  readonly safeBytesMax: number;
  /** The limit that this member reports to its group. */
  readonly bytesMax: number;
}

/**
 * Computes the memory limits. `requestedBytes` is the value of `--max-memory`. It is capped at half
 * of the capacity, to leave room for saving a snapshot.
 */
export function planMemory(limits: ProcessLimits, requestedBytes?: number): MemoryPlan {
  const { heapBytes, systemBytes } = limits;
  const usableBytes = Math.min(heapBytes, systemBytes - Math.min(bufferBytesMax, systemBytes / 2));
  const capacityBytes = Math.max(
    capacityToLimitRatio * maxMemoryBytesMin,
    Math.floor((usableBytes * 7) / 8) - reservedHeapBytes,
  );
  const safeBytesMax = Math.floor(capacityBytes / capacityToLimitRatio);
  const bytesMax = Math.min(requestedBytes ?? safeBytesMax, Math.floor(capacityBytes / 2));
  return { capacityBytes, safeBytesMax, bytesMax };
}

/** Returns the heap size needed to safely hold `bytesMax` bytes of keys. */
export const heapBytesNeededFor = (bytesMax: number): number =>
  Math.ceil(((capacityToLimitRatio * bytesMax + reservedHeapBytes) * 8) / 7);

/** Returns Node's flags. Command-line flags come last, because they override NODE_OPTIONS. */
export const readNodeFlags = (): string =>
  [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
