/** Derives how much memory the keys may take from the limits of this process. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';

const MiB = 1024 * 1024;

/** For code, connections and the session table, in addition to an eighth of the heap. */
const reservedHeapBytes = 16 * MiB;
/** Buffers for clients, sessions, peers and the log lie outside the heap. */
const bufferBytesMax = 1024 * MiB;
/**
 * The heap must hold three versions of the keys at worst: the current one, the one that a save is
 * reading, and one that is being loaded or compared. Each may exceed the limit by an eighth.
 */
const capacityPerLimit = 4;

export const maxMemoryBytesMin = MiB;

export interface ProcessLimits {
  /** The limit of V8's old generation, which holds all long-lived objects. */
  readonly heapBytes: number;
  /** The memory of the container, or else of the machine. */
  readonly systemBytes: number;
}

export interface MemoryPlan {
  /** The most that the keys can take even once. */
  readonly capacityBytes: number;
  /** The highest limit that leaves room for every snapshot operation. */
  readonly safeBytesMax: number;
  /** The limit that this member reports to its group. */
  readonly bytesMax: number;
}

/** `requestedBytes` is `--max-memory`. It is lowered if it leaves no room for a single save. */
export function planMemory(limits: ProcessLimits, requestedBytes?: number): MemoryPlan {
  const { heapBytes, systemBytes } = limits;
  const usableBytes = Math.min(heapBytes, systemBytes - Math.min(bufferBytesMax, systemBytes / 2));
  const capacityBytes = Math.max(
    capacityPerLimit * maxMemoryBytesMin,
    Math.floor((usableBytes * 7) / 8) - reservedHeapBytes,
  );
  const safeBytesMax = Math.floor(capacityBytes / capacityPerLimit);
  const bytesMax = Math.min(requestedBytes ?? safeBytesMax, Math.floor(capacityBytes / 2));
  return { capacityBytes, safeBytesMax, bytesMax };
}

/** Returns the heap limit with which `bytesMax` is a safe limit. */
export const heapBytesFor = (bytesMax: number): number =>
  Math.ceil(((capacityPerLimit * bytesMax + reservedHeapBytes) * 8) / 7);

/** The command line comes last, because it overrides NODE_OPTIONS. */
export const readNodeFlags = (): string =>
  [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');

export function readProcessLimits(): ProcessLimits {
  // V8 reports only the sum of both generations.
  const heapBytes = oldGenerationBytesOf(getHeapStatistics().heap_size_limit, readNodeFlags());
  // Without a container limit, this is undefined, 0 or huge, depending on the version of Node.
  const containerBytes = process.constrainedMemory() || Infinity;
  return { heapBytes, systemBytes: Math.min(containerBytes, totalmem()) };
}

export function oldGenerationBytesOf(heapLimitBytes: number, flags: string): number {
  const bytesOf = (pattern: RegExp): number =>
    Number([...flags.matchAll(pattern)].at(-1)?.[1] ?? 0) * MiB;
  const oldBytes = bytesOf(/--max[-_]old[-_]space[-_]size[= ](\d+)/g);
  if (oldBytes > 0) return Math.min(oldBytes, heapLimitBytes);
  // The young generation has three semi-spaces. By default it is less than an eighth of the heap.
  const youngBytes = 3 * bytesOf(/--max[-_]semi[-_]space[-_]size[= ](\d+)/g);
  return heapLimitBytes - (youngBytes > 0 ? youngBytes : Math.floor(heapLimitBytes / 8));
}
