/** Measures puts to the leader of three etcd members on this machine. */
import { join } from 'node:path';
import {
  Cluster,
  dataRootFor,
  measure,
  parseOptions,
  runLoad,
  sleep,
  threePortsFrom,
  waitForPort,
} from '../common/harness.mjs';

const options = parseOptions({ store: 'disk', payload: 64, inflight: 1_000, connections: 100 });
const clients = threePortsFrom(23_790).map((port) => `http://127.0.0.1:${port}`);
const peers = threePortsFrom(23_800).map((port) => `http://127.0.0.1:${port}`);
const cluster = new Cluster('etcd', dataRootFor(options.store));
try {
  for (const i of [0, 1, 2]) {
    const settings = {
      name: `n${i}`,
      'data-dir': join(cluster.directory, `d${i}`),
      'listen-client-urls': clients[i],
      'advertise-client-urls': clients[i],
      'listen-peer-urls': peers[i],
      'initial-advertise-peer-urls': peers[i],
      'initial-cluster': peers.map((url, n) => `n${n}=${url}`).join(','),
      'initial-cluster-state': 'new',
      'quota-backend-bytes': 8 * 2 ** 30,
      'auto-compaction-mode': 'revision',
      'auto-compaction-retention': 100_000,
      'snapshot-count': 100_000,
      'log-level': 'warn',
    };
    const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, `${value}`]);
    cluster.start(`n${i}`, 'etcd', args);
  }
  for (const port of threePortsFrom(23_790)) await waitForPort(port);
  await sleep(2_000);
  await measure('etcd', options, ({ inflight, payload }) => {
    const connections = Math.min(inflight, options.connections);
    const load = { value: payload, workers: inflight, conns: connections, warm: '2s', dur: '5s' };
    const args = Object.entries(load).flatMap(([name, value]) => [`-${name}`, `${value}`]);
    return runLoad('/tmp/peers/bin/etcdload', [
      '-endpoints',
      clients.join(','),
      '-leader',
      ...args,
    ]);
  });
} finally {
  await cluster.stop();
}
