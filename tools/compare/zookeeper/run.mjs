// Apache ZooKeeper, three servers on this machine; what is written goes to the one that leads.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import {
  Cluster,
  measure,
  options,
  ports,
  rootOf,
  runLoad,
  sleep,
  waitPort,
} from '../common/harness.mjs';

const given = options({ store: 'disk', payload: 64, inflight: 1_000, sessions: 4 });
const libraries = '/usr/share/java';
const needed = `
  commons-cli metrics-core slf4j-api slf4j-nop snappy-java zookeeper zookeeper-jute
  netty-all netty-buffer netty-codec netty-common netty-handler netty-resolver netty-tcnative
  netty-transport
`.split(/\s+/);
const jars = readdirSync(libraries).filter((file) => needed.includes(file.replace(/\.jar$/, '')));
const classes = jars.map((file) => join(libraries, file)).join(':');
const clients = ports(24_300);
const cluster = new Cluster('zookeeper', rootOf(given.store));

/** What it answers to the word `srvr`. */
const roleAt = (port) =>
  new Promise((resolve) => {
    let said = '';
    const socket = connect(port, '127.0.0.1', () => socket.write('srvr'));
    socket.on('data', (part) => (said += part));
    socket.on('error', () => resolve(undefined));
    socket.on('close', () => resolve(/Mode: (\w+)/.exec(said)?.[1]));
  });

async function leader() {
  for (let tries = 0; tries < 60; tries += 1) {
    for (const port of clients) if ((await roleAt(port)) === 'leader') return port;
    await sleep(500);
  }
  throw new Error('nobody leads');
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
  cluster.start(`n${i}`, 'java', ['-Xmx1g', '-XX:+UseG1GC', '-cp', classes, main, file]);
}

/** With one in flight it may answer nothing for a whole run: that gives no figure, good or bad. */
async function answered(run, triesLeft = 4) {
  try {
    return await run();
  } catch (error) {
    if (triesLeft === 0) throw error;
    console.error(`ZooKeeper: ${error.message}; once more`);
    return answered(run, triesLeft - 1);
  }
}

try {
  for (const i of [0, 1, 2]) start(i);
  for (const port of clients) await waitPort(port);
  const port = await leader();
  const load = ({ inflight, payload }) => {
    const sessions = Math.min(inflight, given.sessions);
    const args = [sessions, inflight, payload, 2_000, 0, 4_000, 5_000].map(String);
    const path = `/tmp/peers/bin/zk:${classes}`;
    const line = ['-Xmx512m', '-cp', path, 'ZkLoad', `127.0.0.1:${port}`, ...args];
    return answered(() => runLoad('java', line));
  };
  // Thrown away: the servers are compiled meanwhile.
  await load(given);
  await measure('ZooKeeper', given, load);
} finally {
  await cluster.stop();
}
