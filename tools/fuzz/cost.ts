/** The limit on the cost of decoding before a login, which SECURITY.md states, and its meters. */
import { GCProfiler, getHeapStatistics } from 'node:v8';

export interface Cost {
  /** Bytes allocated on the heap or in buffers, including those that are already garbage. */
  readonly memory: number;
  /** Nanoseconds. */
  readonly time: number;
}

export const resources = ['memory', 'time'] as const;
export type Resource = (typeof resources)[number];

export const limitFor = (inputBytes: number): Cost => ({
  memory: 64 * 1024 + 256 * inputBytes,
  time: 1_000_000 + 1_000 * inputBytes,
});

/**
 * The Node options that the meters need. With a large young generation, few measurements include a
 * garbage collection. Without background threads, memory is freed only during a collection.
 */
export const meterOptions = [
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--single-threaded',
];

/** Starts a measurement, and returns the function that ends it. */
export type Meter = () => () => Cost;

/** Takes about a microsecond. It misses memory if a collection runs, and counts waiting as time. */
export const quickMeter: Meter = () => {
  const startBytes = usedBytes();
  const startMs = performance.now();
  return () => {
    const time = (performance.now() - startMs) * 1e6;
    return { memory: usedBytes() - startBytes, time };
  };
};

/** Also counts the memory that collections free, and leaves out the time of other processes. */
export const exactMeter: Meter = () => {
  const profiler = new GCProfiler();
  profiler.start();
  const startCpu = process.cpuUsage();
  const stop = quickMeter();
  return () => {
    let { memory, time } = stop();
    const { user, system } = process.cpuUsage(startCpu);
    // The CPU time is 0 if the system counts it in ticks, and no tick has passed.
    time = Math.min(time, (user + system) * 1_000 || time);
    for (const { beforeGC, afterGC } of profiler.stop().statistics) {
      const [before, after] = [beforeGC.heapStatistics, afterGC.heapStatistics];
      memory += before.usedHeapSize - after.usedHeapSize;
      memory += before.externalMemory - after.externalMemory;
    }
    return { memory, time };
  };
};

function usedBytes(): number {
  const statistics = getHeapStatistics();
  return statistics.used_heap_size + statistics.external_memory;
}
