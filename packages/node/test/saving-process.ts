/**
 * A node that fills 35% of its heap with small objects, saves them, and fails if it then refuses a
 * command. It takes its options as JSON, and needs `--expose-gc`.
 */
import { processHeap, type Heap } from '@rsl/core';
import { defineMachine, startNode } from '../src/index.ts';

const machine = defineMachine({
  state: () => ({ values: new Map<number, unknown>() }),
  commands: {
    add({ values }, count: number) {
      for (let x = 0; x < count; x += 1) values.set(values.size, { a: { b: { c: { x } } } });
    },
  },
});
const node = await startNode<typeof machine>({ ...JSON.parse(process.argv[2] ?? ''), machine });
await node.createGroup();
const heap = processHeap() as Heap;
const add = (count: number) => node.commands.add(count, { timeoutMs: 60_000 });

function measureLiveShare(): number {
  gc?.();
  return heap.measure().oldBytes / heap.sizeBytes;
}

while (measureLiveShare() < 0.35) await add(5_000);
const shareBefore = measureLiveShare();
await node.snapshots.saveNow();
const growth = measureLiveShare() - shareBefore;
// The replica needs two collections to find that its heap is full.
for (let i = 0; i < 4; i += 1) {
  await add(0);
  await heap.collectGarbage();
}
console.log(JSON.stringify({ growth, saveBytes: heap.saveBytes }));
await node.close();
