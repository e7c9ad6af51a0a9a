/** A group of processes whose heaps fill up. full-heap.long.test.ts has more loads. */
import { test } from 'vitest';
import { runFullHeapScenario } from '../full-heap-scenario.ts';

test('nodes with 128 MiB refuse large commands in time, and recover', () =>
  runFullHeapScenario({ load: 'large', writer: 'node', heapMiB: 128 }));
