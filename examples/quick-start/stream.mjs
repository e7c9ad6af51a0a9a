// Follows the stream of executed commands to maintain a list of deliveries outside the group.
import assert from 'node:assert/strict';
import { startLocalGroup } from './local-group.mjs';
import { stock } from './stock.mjs';

const [first, second, third] = await startLocalGroup({ machine: stock });

// Store the slot together with the data, as one database row would, so that the view can resume.
const view = { deliveries: [], slot: 0 };
async function followUntil(node, lastItem) {
  for await (const { slot, commands } of node.executed({ from: view.slot + 1 })) {
    for (const { name, args, error } of commands)
      if (name === 'add' && error === undefined) view.deliveries.push(args.item);
    view.slot = slot;
    if (view.deliveries.includes(lastItem)) return;
  }
}

await Promise.all([followUntil(second, 'apple'), first.commands.add({ item: 'apple', count: 1 })]);

// Every node yields the same stream, so the view can resume on any of them.
await first.commands.add({ item: 'pear', count: 1 });
await followUntil(third, 'pear');

assert.deepEqual(view.deliveries, ['apple', 'pear']);
console.log('deliveries:', view.deliveries.join(', '));
await Promise.all([first.close(), second.close(), third.close()]);
