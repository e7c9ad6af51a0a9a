/** Measures Canonical's C raft on libuv: three processes, with the load generated in the leader. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, dataRootFor, measure, parseOptions, runLoad, sleep } from '../common/harness.mjs';

const options = parseOptions({ store: 'disk', payload: 64, inflight: 1_000, batch: 256 });
const program = '/tmp/peers/bin/craftnode';
const cluster = new Cluster('craft', dataRootFor(options.store));
try {
  await measure('C raft', options, async ({ inflight, payload }) => {
    const argsOf = (id) => {
      const directory = join(cluster.directory, `d${id}`);
      mkdirSync(directory);
      const load = [payload, inflight, options.batch, 0, 2_000, 5_000];
      return [id, directory, 24_100, ...load].map(String);
    };
    for (const id of [2, 3]) cluster.start(`n${id}`, program, argsOf(id));
    await sleep(200);
    return runLoad(program, argsOf(1));
  });
} finally {
  await cluster.stop();
}
