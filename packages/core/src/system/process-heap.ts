/** Measures the V8 heap of this thread, and finds out how far it can grow. */
import { totalmem } from 'node:os';
// These are namespace imports, because other runtimes may lack some of the names.
import * as v8 from 'node:v8';
import * as vm from 'node:vm';
import * as threads from 'node:worker_threads';
import type { Heap, HeapUsage } from '../ports/heap.ts';

const MiB = 1024 * 1024;

/** This many bytes outside the heap are not counted: they hold a replica's queues and caches. */
const uncountedExternalBytes = 128 * MiB;

/** The memory that this process may use, in bytes. */
export interface ProcessLimits {
  /** The limit of V8's old generation, which holds all long-lived objects. */
  readonly heapBytes: number;
  /** The memory of the container, or else of the machine. */
  readonly systemBytes: number;
}

/** Returns the memory limits of this process. On a worker thread, the heap is that thread's. */
export function readProcessLimits(): ProcessLimits {
  // Command-line flags come last, because they override NODE_OPTIONS.
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  // `--max-old-space-size` overrides a worker's own limit.
  const workerMiB = threads.resourceLimits.maxOldGenerationSizeMb;
  const workerFlag = workerMiB === undefined ? '' : `--max-old-space-size=${workerMiB} `;
  // Without a container limit, this is undefined, 0 or huge, depending on the version of Node.
  const containerBytes = process.constrainedMemory() || Infinity;
  const systemBytes = Math.min(containerBytes, totalmem());
  const limitBytes = v8.getHeapStatistics().heap_size_limit;
  const heapBytes = oldGenerationBytesOf(limitBytes, workerFlag + flags, systemBytes);
  return { heapBytes, systemBytes };
}

class ProcessHeap implements Heap {
  readonly sizeBytes: number;
  saveBytes = 0;
  clientBytes = 0;
  readonly caches = new Set<{ drop(): void }>();
  readonly #systemBytes: number;
  #collection: Promise<void> | undefined;

  constructor() {
    const { heapBytes, systemBytes } = readProcessLimits();
    this.#systemBytes = systemBytes;
    this.sizeBytes = Math.min(heapBytes, systemBytes);
  }

  measure(): HeapUsage {
    let [oldBytes, youngBytes] = [0, 0];
    for (const space of v8.getHeapSpaceStatistics()) {
      if (space.space_name.startsWith('new_')) youngBytes += space.space_used_size;
      else oldBytes += space.space_used_size;
    }
    // Buffers are outside the heap, so only the system's memory limits them. If a larger share of
    // that memory is in use than of the heap, report the larger share.
    const externalBytes = Math.max(
      0,
      v8.getHeapStatistics().external_memory - uncountedExternalBytes,
    );
    const systemShare = (oldBytes + externalBytes) / this.#systemBytes;
    return { oldBytes: Math.max(oldBytes, Math.floor(systemShare * this.sizeBytes)), youngBytes };
  }

  /** The replicas of a process share one collection. */
  collectGarbage(): Promise<void> {
    const onEnd = (): void => (this.#collection = undefined);
    return (this.#collection ??= collectIncrementally().then(onEnd, onEnd));
  }
}

/**
 * Runs a full collection as a side effect of `measureMemory`. That collection marks the heap in the
 * background, whereas `gc()` would block the event loop for long enough to cause an election.
 */
async function collectIncrementally(): Promise<unknown> {
  // Hide the warning that the function is experimental, on which an operator cannot act.
  const emitWarning = Reflect.get(process, 'emitWarning');
  process.emitWarning = () => {};
  try {
    return vm.measureMemory({ execution: 'eager' });
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** V8 reports only the limit of the whole heap. Derives the old generation's part from `flags`. */
export function oldGenerationBytesOf(
  heapLimitBytes: number,
  flags: string,
  systemBytes: number,
): number {
  const numberOf = (pattern: RegExp): number =>
    Number([...flags.matchAll(pattern)].at(-1)?.[1] ?? 0);
  // A percentage overrides a size, in whichever order the two flags stand.
  const percent = numberOf(/--max[-_]old[-_]space[-_]size[-_]percentage[= ]([\d.]+)/g);
  const oldSpaceBytes =
    percent > 0
      ? Math.floor((systemBytes * percent) / 100 / MiB) * MiB
      : numberOf(/--max[-_]old[-_]space[-_]size[= ](\d+)/g) * MiB;
  if (oldSpaceBytes > 0) return Math.min(oldSpaceBytes, heapLimitBytes);
  // The young generation has three semi-spaces. By default it is less than an eighth of the heap.
  const youngBytes = 3 * MiB * numberOf(/--max[-_]semi[-_]space[-_]size[= ](\d+)/g);
  return heapLimitBytes - (youngBytes > 0 ? youngBytes : Math.floor(heapLimitBytes / 8));
}

let heap: Heap | undefined;

/**
 * Returns the V8 heap of this thread, for the `heap` option of `startReplica`. Its size is the
 * limit of the old generation (`--max-old-space-size`), or the memory of the container if that is
 * less. Returns undefined on Bun and Deno, where the library cannot measure the live objects.
 */
export function processHeap(): Heap | undefined {
  if ('bun' in process.versions || 'deno' in process.versions) return undefined;
  return (heap ??= new ProcessHeap());
}
