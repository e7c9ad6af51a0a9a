// hashicorp/raft: three nodes inside the process that makes the load.
import { Cluster, measure, options, rootOf, runLoad } from '../common/harness.mjs';

const given = options({ store: 'disk', payload: 64, inflight: 1_000, append: 1_024 });
const cluster = new Cluster('hashiraft', rootOf(given.store));
try {
  await measure('hashicorp/raft', given, ({ inflight, payload }) => {
    const load = {
      store: 'bolt',
      transport: 'tcp',
      dir: cluster.directory,
      value: payload,
      workers: inflight,
      maxappend: given.append,
      warm: '2s',
      dur: '5s',
    };
    const args = Object.entries(load).flatMap(([name, value]) => [`-${name}`, `${value}`]);
    return runLoad('/tmp/peers/bin/hashiraftload', args);
  });
} finally {
  await cluster.stop();
}
