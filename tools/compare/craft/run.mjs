// The canonical C raft on libuv: three processes, of which the leader makes the load itself.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, measure, options, rootOf, runLoad, sleep } from '../common/harness.mjs';

const given = options({ store: 'disk', payload: 64, inflight: 1_000, batch: 256 });
const program = '/tmp/peers/bin/craftnode';
const cluster = new Cluster('craft', rootOf(given.store));
try {
  await measure('C raft', given, async ({ inflight, payload }) => {
    const argsOf = (id) => {
      const directory = join(cluster.directory, `d${id}`);
      mkdirSync(directory);
      const load = [payload, inflight, given.batch, 0, 2_000, 5_000];
      return [id, directory, 24_100, ...load].map(String);
    };
    for (const id of [2, 3]) cluster.start(`n${id}`, program, argsOf(id));
    await sleep(200);
    return runLoad(program, argsOf(1));
  });
} finally {
  await cluster.stop();
}
