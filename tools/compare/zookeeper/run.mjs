/** Measures writes to the leader of three Apache ZooKeeper servers on this machine. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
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

const options = parseOptions({ store: 'disk', payload: 64, inflight: 1_000, sessions: 4 });
const libraries = '/usr/share/java';
const requiredJars = `
  commons-cli metrics-core slf4j-api slf4j-nop snappy-java zookeeper zookeeper-jute
  netty-all netty-buffer netty-codec netty-common netty-handler netty-resolver netty-tcnative
  netty-transport
`.split(/\s+/);
const jars = readdirSync(libraries).filter((file) =>
  requiredJars.includes(file.replace(/\.jar$/, '')),
);
const classPath = jars.map((file) => join(libraries, file)).join(':');
const clients = threePortsFrom(24_300);
const cluster = new Cluster('zookeeper', dataRootFor(options.store));

/** Returns the server's mode, as reported by the `srvr` command. */
const fetchMode = (port) =>
  new Promise((resolve) => {
    let reply = '';
    const socket = connect(port, '127.0.0.1', () => socket.write('srvr'));
    socket.on('data', (chunk) => (reply += chunk));
    socket.on('error', () => resolve(undefined));
    socket.on('close', () => resolve(/Mode: (\w+)/.exec(reply)?.[1]));
  });

async function waitForLeaderPort() {
  for (let tries = 0; tries < 60; tries += 1) {
    for (const port of clients) if ((await fetchMode(port)) === 'leader') return port;
    await sleep(500);
  }
  throw new Error('no ZooKeeper server became the leader within 30 s');
}

function start(i) {
  const directory = join(cluster.directory, `d${i}`);
  const file = join(cluster.directory, `n${i}.cfg`);
  mkdirSync(directory);
  writeFileSync(join(directory, 'myid'), `${i + 1}`);
  const settings = {
    tickTime: 2_000,
    initLimit: 10,
    syncLimit: 5,
    dataDir: directory,
    clientPort: clients[i],
    clientPortAddress: '127.0.0.1',
    'admin.enableServer': false,
    '4lw.commands.whitelist': 'srvr',
    maxClientCnxns: 0,
    globalOutstandingLimit: 20_000,
    forceSync: 'yes',
    'server.1': '127.0.0.1:24310:24320',
    'server.2': '127.0.0.1:24311:24321',
    'server.3': '127.0.0.1:24312:24322',
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
  writeFileSync(file, lines.join(''));
  const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
  cluster.start(`n${i}`, 'java', ['-Xmx1g', '-XX:+UseG1GC', '-cp', classPath, main, file]);
}

/** With one request in flight, ZooKeeper sometimes completes none in a run, giving no result. */
async function withRetries(run, retriesLeft = 4) {
  try {
    return await run();
  } catch (error) {
    if (retriesLeft === 0) throw error;
    console.error(`ZooKeeper: ${error.message}; retrying`);
    return withRetries(run, retriesLeft - 1);
  }
}

try {
  for (const i of [0, 1, 2]) start(i);
  for (const port of clients) await waitForPort(port);
  const port = await waitForLeaderPort();
  const load = ({ inflight, payload }) => {
    const sessions = Math.min(inflight, options.sessions);
    const args = [sessions, inflight, payload, 2_000, 0, 4_000, 5_000].map(String);
    const path = `/tmp/peers/bin/zk:${classPath}`;
    const javaArgs = ['-Xmx512m', '-cp', path, 'ZkLoad', `127.0.0.1:${port}`, ...args];
    return withRetries(() => runLoad('java', javaArgs));
  };
  // Discard the first run, which warms up the servers' JIT compiler.
  await load(options);
  await measure('ZooKeeper', options, load);
} finally {
  await cluster.stop();
}
