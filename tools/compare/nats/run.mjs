/**
 * Measures a NATS JetStream stream with three replicas on three servers. The packaged version
 * cannot sync each write; it syncs its files every two minutes.
 */
import { writeFileSync } from 'node:fs';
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

const options = parseOptions({ store: 'disk', payload: 64, inflight: 1_000 });
const clients = threePortsFrom(24_220);
const peers = threePortsFrom(24_230);
const routes = peers.map((port) => `"nats://127.0.0.1:${port}"`).join(', ');
const cluster = new Cluster('nats', dataRootFor(options.store));
try {
  for (const i of [0, 1, 2]) {
    const file = join(cluster.directory, `n${i}.conf`);
    const lines = [
      `server_name: n${i}`,
      `listen: 127.0.0.1:${clients[i]}`,
      `jetstream { store_dir: "${join(cluster.directory, `d${i}`)}", max_file: 20GB }`,
      `cluster { name: bench, listen: 127.0.0.1:${peers[i]}, routes: [${routes}] }`,
    ];
    writeFileSync(file, `${lines.join('\n')}\n`);
    cluster.start(`n${i}`, 'nats-server', ['-c', file]);
  }
  for (const port of clients) await waitForPort(port);
  await sleep(4_000);
  await measure('NATS JetStream', options, ({ inflight, payload }) => {
    const load = {
      ports: clients.join(','),
      value: payload,
      workers: inflight,
      conns: Math.min(inflight, 2),
      warm: '2s',
      dur: '5s',
      storage: 'file',
    };
    const args = Object.entries(load).flatMap(([name, value]) => [`-${name}`, `${value}`]);
    return runLoad('/tmp/peers/bin/natsload', args);
  });
} finally {
  await cluster.stop();
}
