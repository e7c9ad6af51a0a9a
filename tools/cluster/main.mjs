/**
 * `npm start`: runs three rsl-server processes on this machine, with their data in ./data.
 * Ctrl-C stops them, and the next start continues with the same data.
 */
import { spawn } from 'node:child_process';
import { connect } from 'node:net';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';

const root = fileURLToPath(new URL('../..', import.meta.url));
const main = join(root, 'apps/server/dist/production/main.js');
const usage = `usage: npm start -- [options]
  --data <directory>     where the replicas store their data (default: ./data)
  --client-port <port>   first port for Redis clients (default: 6401)
  --peer-port <port>     first port for traffic between replicas (default: 7401)
  --session-port <port>  first port for clients with sessions (default: 7501)
  --replicas <n>         number of replicas: 1, 3, 5 or 7 (default: 3)
  -- <option>...         passed to every rsl-server, for example: -- --window 16
Replica 1 uses the given ports, replica 2 the next ones, and so on.`;
const readyTimeoutMs = 300_000;
const stopTimeoutMs = 60_000;
const progressIntervalMs = 3_000;

const settings = parseSettings(process.argv.slice(2));
let isStopping = false;
let isReady = false;
let progress;

console.log(`Starting ${pluralize(settings.replicas, 'replica')}...`);
reportProgress(() => `Waiting for ${describePending()}`);
const replicas = Array.from({ length: settings.replicas }, (_, i) => startReplica(i + 1));
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => void stop(0));
await run();

async function run() {
  const timeout = { milliseconds: readyTimeoutMs, fallback: () => undefined };
  const statuses = await pWaitFor(agreeOnLeader, { interval: 100, timeout });
  if (isStopping) return;
  if (statuses === undefined) {
    console.log(`Timed out after ${readyTimeoutMs / 1_000} s waiting for ${describePending()}.`);
    return await stop(1);
  }
  clearInterval(progress);
  isReady = true;
  printSummary(statuses);
}

/** Resolves `pWaitFor` with the status of every replica once they all report the same leader. */
async function agreeOnLeader() {
  if (isStopping || !replicas.every((replica) => replica.isReady)) return false;
  const statuses = await Promise.all(replicas.map(({ clientPort }) => fetchStatus(clientPort)));
  const leaders = new Set(statuses.map((status) => status?.leader));
  return leaders.size === 1 && !leaders.has(undefined) && pWaitFor.resolveWith(statuses);
}

function describePending() {
  const starting = replicas.filter((replica) => !replica.isReady);
  return starting.length > 0
    ? `${formatReplicas(starting)} to start`
    : 'the replicas to elect a leader';
}

/** Prints the result of `describe` every few seconds, and cancels any previous report. */
function reportProgress(describe) {
  clearInterval(progress);
  const startedMs = performance.now();
  progress = setInterval(() => {
    console.log(`${describe()}... (${Math.round((performance.now() - startedMs) / 1_000)} s)`);
  }, progressIntervalMs);
}

function printSummary(statuses) {
  const { leader } = statuses[0];
  const keys = statuses[0].server.keys;
  console.log(
    `The cluster is ready${keys > 0 ? `, with ${pluralize(keys, 'key')} from the last run` : ''}.`,
  );
  for (const { id, clientPort, peerPort, sessionPort } of replicas) {
    const role = id === leader ? 'leader  ' : 'follower';
    console.log(
      `  replica ${id}  ${role}  clients 127.0.0.1:${clientPort}  sessions :${sessionPort}` +
        `  peers :${peerPort}  data ${join(settings.displayedData, String(id))}`,
    );
  }
  const [first, last] = [replicas[0], replicas.at(-1)];
  console.log('You can send any command to any replica. Try:');
  console.log(`  redis-cli -p ${first.clientPort} set greeting hello`);
  console.log(`  redis-cli -p ${last.clientPort} get greeting`);
  console.log(`  redis-cli -p ${last.clientPort} info rsl`);
  console.log(`  redis-benchmark -p ${first.clientPort} -t set,get,incr,lpush -n 100000 -P 16 -q`);
  if (replicas.length > 1) {
    console.log(
      `  kill -9 ${replicas[leader - 1]?.child.pid ?? ''}    # kill the leader; another takes over`,
    );
  }
  console.log('Ctrl-C stops the cluster and keeps its data.');
}

function startReplica(id) {
  const clientPort = settings.clientPort + id - 1;
  const peerPort = settings.peerPort + id - 1;
  const sessionPort = settings.sessionPort + id - 1;
  const data = join(settings.data, String(id));
  const members = Array.from({ length: settings.replicas }, (_, i) => {
    const host = '127.0.0.1';
    return `${i + 1}=${host}:${settings.peerPort + i}/${host}:${settings.sessionPort + i}`;
  }).join(',');
  const args = ['start', '--id', String(id), '--members', members, '--data', data];
  args.push('--client', `127.0.0.1:${clientPort}`, ...(id === 1 ? ['--bootstrap'] : []));
  args.push('--session-listen', `127.0.0.1:${sessionPort}`);
  // See "Memory" in docs/guide/operations.md.
  const node = ['--initial-old-space-size=512', main];
  // `detached` creates a separate process group, so Ctrl-C reaches the server only through `stop`.
  const child = spawn(process.execPath, [...node, ...args, ...settings.serverArgs], {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  const ports = { clientPort, peerPort, sessionPort };
  const replica = { id, ...ports, data, child, isReady: false, hasExited: false, lastError: '' };
  createInterface(child.stdout).on('line', (line) => onLogLine(replica, line));
  createInterface(child.stderr).on('line', (line) => {
    replica.lastError = line;
  });
  replica.exited = new Promise((settle) => {
    child.on('error', (error) => {
      replica.lastError = error.message;
      settle(127);
    });
    child.on('close', (code, signal) => settle(code ?? signal));
  });
  void replica.exited.then((code) => onExit(replica, code));
  return replica;
}

/** Handles a log line. Warnings during startup are expected, because the peers are not up yet. */
function onLogLine(replica, line) {
  const event = parseJson(line);
  if (event.event === 'ready') replica.isReady = true;
  if (event.level >= 50) replica.lastError = event.msg;
  const isNotable = event.event === 'leading' || event.level >= 40;
  if (isReady && !isStopping && isNotable) console.log(`Replica ${replica.id}: ${event.msg}`);
}

function onExit(replica, code) {
  replica.isReady = false;
  replica.hasExited = true;
  if (isStopping) return;
  const reason = replica.lastError === '' ? '.' : `: ${replica.lastError}`;
  console.log(`Replica ${replica.id} ${describeExit(code)}${reason}`);
  if (!isReady) return void stop(1);
  const remaining = replicas.filter((other) => other.isReady).length;
  if (remaining === 0) return void stop(1);
  const majority = Math.floor(replicas.length / 2) + 1;
  console.log(
    remaining >= majority
      ? `The other ${remaining} replicas keep serving. Restart the cluster to bring it back.`
      : `The cluster needs ${majority} replicas to serve and has ${remaining}. ` +
          'Restart it to continue.',
  );
}

async function stop(exitCode) {
  if (isStopping) return;
  isStopping = true;
  const running = () => replicas.filter(({ hasExited }) => !hasExited);
  const stopping = running();
  console.log('Stopping the cluster...');
  reportProgress(() => `Waiting for ${formatReplicas(running())} to stop`);
  for (const { child } of replicas) child.kill('SIGTERM');
  const killTimer = setTimeout(() => {
    console.log(
      `Killing ${formatReplicas(running())}: still running after ${stopTimeoutMs / 1_000} s.`,
    );
    for (const { child } of replicas) child.kill('SIGKILL');
  }, stopTimeoutMs);
  for (const { id, exited } of stopping) {
    const code = await exited;
    if (code !== 0) console.log(`Replica ${id} ${describeExit(code)}.`);
  }
  clearTimeout(killTimer);
  console.log(`The cluster has stopped. Its data is in ${settings.data}.`);
  process.exit(exitCode);
}

function describeExit(codeOrSignal) {
  const verb = typeof codeOrSignal === 'number' ? 'exited with code' : 'was killed by';
  return `${verb} ${codeOrSignal}`;
}

function formatReplicas(subset) {
  return `${subset.length === 1 ? 'replica' : 'replicas'} ${subset.map(({ id }) => id).join(', ')}`;
}

function pluralize(number, noun) {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}

/** Returns the reply to RSL.STATUS, or undefined if the replica does not reply. */
function fetchStatus(port) {
  return new Promise((settle) => {
    let reply = '';
    const socket = connect({ port, host: '127.0.0.1', timeout: 30_000 });
    const end = () => {
      socket.destroy();
      const status = parseJson(reply.slice(reply.indexOf('\n') + 1));
      settle(status.server === undefined ? undefined : status);
    };
    socket.on('connect', () => socket.end('RSL.STATUS\r\n'));
    socket.on('data', (bytes) => {
      reply += bytes;
    });
    socket.on('end', end);
    socket.on('error', end);
    socket.on('timeout', end);
  });
}

function parseJson(text) {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}

function parseSettings(args) {
  const separator = args.indexOf('--');
  const [ownArgs, serverArgs] =
    separator < 0 ? [args, []] : [args.slice(0, separator), args.slice(separator + 1)];
  const text = { type: 'string' };
  let values;
  try {
    const ports = { 'client-port': text, 'peer-port': text, 'session-port': text };
    const options = { data: text, ...ports, replicas: text, help: { type: 'boolean' } };
    ({ values } = parseArgs({ args: ownArgs, options }));
  } catch (error) {
    exitWithUsage(error.message);
  }
  if (values.help) {
    console.log(usage);
    process.exit(0);
  }
  const replicas = Number(values.replicas ?? 3);
  if (![1, 3, 5, 7].includes(replicas)) {
    exitWithUsage(`--replicas must be 1, 3, 5 or 7, but is "${String(values.replicas)}".`);
  }
  return {
    data: resolve(values.data ?? 'data'),
    displayedData: values.data ?? 'data',
    clientPort: parsePort('--client-port', values['client-port'] ?? '6401', replicas),
    peerPort: parsePort('--peer-port', values['peer-port'] ?? '7401', replicas),
    sessionPort: parsePort('--session-port', values['session-port'] ?? '7501', replicas),
    replicas,
    serverArgs,
  };
}

function parsePort(option, text, replicas) {
  const port = Number(text);
  const last = 65_536 - replicas;
  if (Number.isInteger(port) && port >= 1 && port <= last) return port;
  return exitWithUsage(`${option} must be a port from 1 to ${last}, but is "${text}".`);
}

function exitWithUsage(reason) {
  console.error(`${reason}\n${usage}`);
  process.exit(2);
}
