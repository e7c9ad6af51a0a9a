// An external system uses fencing tokens to reject writes from a former leader.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { startLocalGroup } from './local-group.mjs';
import { stock } from './stock.mjs';

const externalSystem = {
  highestToken: '',
  write(fencingToken, text) {
    if (fencingToken < this.highestToken) throw new Error('stale fencing token');
    this.highestToken = fencingToken;
    console.log(text);
  },
};

// `recovered` is emitted on a leader once it has executed all commands of earlier leaders.
const leaderAmong = (nodes) =>
  Promise.any(nodes.map(async (node) => ({ node, ...(await once(node, 'recovered'))[0] })));

const nodes = await startLocalGroup({ machine: stock });
const first = await leaderAmong(nodes);
externalSystem.write(first.fencingToken, 'the first leader writes');

await first.node.close();
assert.ok(first.signal.aborted);
const second = await leaderAmong(nodes.filter((node) => node !== first.node));
externalSystem.write(second.fencingToken, 'the second leader writes');

assert.throws(() => externalSystem.write(first.fencingToken, 'a late write'), /stale/);
await Promise.all(nodes.map((node) => node.close()));
