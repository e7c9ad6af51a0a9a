/** Checks the priority queue against a sorted list. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PriorityQueue } from './priority-queue.ts';

interface Element {
  readonly id: number;
  priority: number;
  heapIndex: number;
}

const compare = (a: Element, b: Element): number => a.priority - b.priority || a.id - b.id;

test('yields its elements in order after any additions, removals and changes', async () => {
  const action = fc.constantFrom('add', 'add', 'add', 'remove', 'take', 'reorder', 'replace');
  const steps = fc.array(fc.tuple(action, fc.nat(), fc.nat(9)), { maxLength: 200, size: 'max' });
  await fc.assert(
    fc.property(steps, (actions) => {
      const queue = new PriorityQueue<Element>((a, b) => compare(a, b) < 0);
      const list: Element[] = [];
      for (const [id, [name, choice, priority]] of actions.entries()) {
        const index = choice % list.length;
        const element = list[index];
        if (name === 'take') expect(queue.take()).toBe(list.shift());
        else if (name === 'add' || element === undefined) {
          const added = { id, priority, heapIndex: -1 };
          list.push(added);
          queue.add(added);
        } else if (name === 'remove') {
          list.splice(index, 1);
          queue.remove(element);
          expect(element.heapIndex).toBe(-1);
        } else if (name === 'reorder') {
          element.priority = priority;
          queue.reorder(element);
        } else {
          list[index] = { ...element, heapIndex: -1 };
          queue.replace(element, list[index]);
        }
        expect(queue.first).toBe(list.sort(compare)[0]);
      }
      expect(Array.from({ length: queue.size }, () => queue.take())).toEqual(list);
    }),
    { numRuns: 50 },
  );
});
