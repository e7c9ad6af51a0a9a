/** Groups of processes whose heaps fill up under different loads. */
import { test } from 'vitest';
import { runFullHeapScenario, type Scenario } from '../full-heap-scenario.ts';

test.each<Scenario>([
  { load: 'large', writer: 'node', heapMiB: 128 },
  { load: 'small', writer: 'node', heapMiB: 128 },
  { load: 'small', writer: 'client', heapMiB: 1_024 },
  { load: 'large', writer: 'node', heapMiB: 1_024 },
  { load: 'expanding', writer: 'client', heapMiB: 128 },
  { load: 'large', writer: 'client', heapMiB: 128, isolation: 'thread' },
])(
  'no node dies of $load commands from a $writer, with heaps of $heapMiB and 128 MiB',
  (scenario) => runFullHeapScenario(scenario),
);
