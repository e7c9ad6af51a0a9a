// A command blocks the main thread for longer than the election timeout. The protocol runs on a
// worker thread, so the leader does not change.
import assert from 'node:assert/strict';
import { blocker } from './blocker.mjs';
import { startLocalGroup } from './local-group.mjs';

const slow = { executeMs: 5_000 };
const nodes = await startLocalGroup({ machine: blocker, isolation: 'thread', slow });
const [node] = nodes;

await node.commands.block(0);
const { ballot } = node.status();
await node.commands.block(1_000);
await node.commands.block(0);

assert.deepEqual(node.status().ballot, ballot); // An election would have raised the ballot.
console.log('the leader has not changed');
await Promise.all(nodes.map((member) => member.close()));
