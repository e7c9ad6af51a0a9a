/** Derives the memory limit for the stored keys and values from the limits of this process. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';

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

export interface ProcessLimits {
  /** The limit of V8's old generation, which holds all long-lived objects. */
  readonly heapBytes: number;
  /** The memory of the container, or else of the machine. */
  readonly systemBytes: number;
}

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

export function readProcessLimits(): ProcessLimits {
  // V8 reports only the total heap limit, so derive the old generation's part from the flags.
  const heapBytes = oldGenerationBytesOf(getHeapStatistics().heap_size_limit, readNodeFlags());
  // Without a container limit, this is undefined, 0 or huge, depending on the version of Node.
  const containerBytes = process.constrainedMemory() || Infinity;
  return { heapBytes, systemBytes: Math.min(containerBytes, totalmem()) };
}

export function oldGenerationBytesOf(heapLimitBytes: number, flags: string): number {
  const bytesOf = (pattern: RegExp): number =>
    Number([...flags.matchAll(pattern)].at(-1)?.[1] ?? 0) * MiB;
  const oldSpaceBytes = bytesOf(/--max[-_]old[-_]space[-_]size[= ](\d+)/g);
  if (oldSpaceBytes > 0) return Math.min(oldSpaceBytes, heapLimitBytes);
  // The young generation has three semi-spaces. By default it is less than an eighth of the heap.
  const youngBytes = 3 * bytesOf(/--max[-_]semi[-_]space[-_]size[= ](\d+)/g);
  return heapLimitBytes - (youngBytes > 0 ? youngBytes : Math.floor(heapLimitBytes / 8));
}
