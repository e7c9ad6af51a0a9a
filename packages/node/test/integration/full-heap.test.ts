/** A group of processes whose smallest heap fills up. full-heap.long.test.ts has more loads. */
import { test } from 'vitest';
import { runFullHeapScenario } from '../full-heap-scenario.ts';

test('a node with a small heap survives large commands that are sent to another node', () =>
  runFullHeapScenario({ load: 'large', writer: 'node', heapMiB: 1_024 }));
