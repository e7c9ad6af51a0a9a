/** Measures hashicorp/raft, with all three nodes in the process that generates the load. */
import { Cluster, dataRootFor, measure, parseOptions, runLoad } from '../common/harness.mjs';

const options = parseOptions({ store: 'disk', payload: 64, inflight: 1_000, append: 1_024 });
const cluster = new Cluster('hashiraft', dataRootFor(options.store));
try {
  await measure('hashicorp/raft', options, ({ inflight, payload }) => {
    const load = {
      store: 'bolt',
      transport: 'tcp',
      dir: cluster.directory,
      value: payload,
      workers: inflight,
      maxappend: options.append,
      warm: '2s',
      dur: '5s',
    };
    const args = Object.entries(load).flatMap(([name, value]) => [`-${name}`, `${value}`]);
    return runLoad('/tmp/peers/bin/hashiraftload', args);
  });
} finally {
  await cluster.stop();
}
