// `npm start`: runs three rsl-server processes on this machine, with their data in ./data.
// Ctrl-C stops them, and the next start continues with the same data.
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
const readyWithinMs = 300_000;
const stopWithinMs = 60_000;
const progressIntervalMs = 3_000;

const settings = settingsFrom(process.argv.slice(2));
let isStopping = false;
let isReady = false;
let progress;

say(`Starting ${count(settings.replicas, 'replica')}...`);
reportProgress(() => `Waiting for ${awaited()}`);
const replicas = Array.from({ length: settings.replicas }, (_, i) => startReplica(i + 1));
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => void stop(0));
await run();

async function run() {
  const timeout = { milliseconds: readyWithinMs, fallback: () => undefined };
  const statuses = await pWaitFor(agreeOnLeader, { interval: 100, timeout });
  if (isStopping) return;
  if (statuses === undefined) {
    say(`Timed out after ${readyWithinMs / 1_000} s waiting for ${awaited()}.`);
    return await stop(1);
  }
  clearInterval(progress);
  isReady = true;
  welcome(statuses);
}

/** Resolves `pWaitFor` with the status of every replica once they all name the same leader. */
async function agreeOnLeader() {
  if (isStopping || !replicas.every((each) => each.isReady)) return false;
  const statuses = await Promise.all(replicas.map(({ clientPort }) => statusOf(clientPort)));
  const leaders = new Set(statuses.map((status) => status?.leader));
  return leaders.size === 1 && !leaders.has(undefined) && pWaitFor.resolveWith(statuses);
}

function awaited() {
  const starting = replicas.filter((each) => !each.isReady);
  return starting.length > 0 ? `${named(starting)} to start` : 'the replicas to elect a leader';
}

/** Prints what `describe` returns every few seconds, in place of the previous report. */
function reportProgress(describe) {
  clearInterval(progress);
  const startedMs = performance.now();
  progress = setInterval(() => {
    say(`${describe()}... (${Math.round((performance.now() - startedMs) / 1_000)} s)`);
  }, progressIntervalMs);
}

function welcome(statuses) {
  const { leader } = statuses[0];
  const keys = statuses[0].server.keys;
  say(`The cluster is ready${keys > 0 ? `, with ${count(keys, 'key')} from the last run` : ''}.`);
  for (const { id, clientPort, peerPort, sessionPort } of replicas) {
    const role = id === leader ? 'leader  ' : 'follower';
    say(
      `  replica ${id}  ${role}  clients 127.0.0.1:${clientPort}  sessions :${sessionPort}` +
        `  peers :${peerPort}  data ${join(settings.shown, String(id))}`,
    );
  }
  const [first, last] = [replicas[0], replicas.at(-1)];
  say('You can send any command to any replica. Try:');
  say(`  redis-cli -p ${first.clientPort} set greeting hello`);
  say(`  redis-cli -p ${last.clientPort} get greeting`);
  say(`  redis-cli -p ${last.clientPort} info rsl`);
  say(`  redis-benchmark -p ${first.clientPort} -t set,get,incr,lpush -n 100000 -P 16 -q`);
  if (replicas.length > 1) {
    say(
      `  kill -9 ${replicas[leader - 1]?.child.pid ?? ''}    # kill the leader; another takes over`,
    );
  }
  say('Ctrl-C stops the cluster and keeps its data.');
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
  // In a process group of its own, so that Ctrl-C reaches it once, from here.
  // See docs/guide/operations.md, Memory.
  const node = ['--initial-old-space-size=512', main];
  const child = spawn(process.execPath, [...node, ...args, ...settings.rest], {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  const ports = { clientPort, peerPort, sessionPort };
  const replica = { id, ...ports, data, child, isReady: false, hasExited: false, lastError: '' };
  createInterface(child.stdout).on('line', (line) => hear(replica, line));
  createInterface(child.stderr).on('line', (line) => {
    replica.lastError = line;
  });
  replica.exited = new Promise((resume) => {
    child.on('error', (error) => {
      replica.lastError = error.message;
      resume(127);
    });
    child.on('close', (code, signal) => resume(code ?? signal));
  });
  void replica.exited.then((code) => ended(replica, code));
  return replica;
}

/** Handles a log line. Warnings during startup are expected, because the peers are not up yet. */
function hear(replica, line) {
  const event = parsed(line);
  if (event.event === 'ready') replica.isReady = true;
  if (event.level >= 50) replica.lastError = event.msg;
  const isNews = event.event === 'leading' || event.level >= 40;
  if (isReady && !isStopping && isNews) say(`Replica ${replica.id}: ${event.msg}`);
}

function ended(replica, code) {
  replica.isReady = false;
  replica.hasExited = true;
  if (isStopping) return;
  const why = replica.lastError === '' ? '.' : `: ${replica.lastError}`;
  say(`Replica ${replica.id} ${howItEnded(code)}${why}`);
  if (!isReady) return void stop(1);
  const rest = replicas.filter((each) => each.isReady).length;
  if (rest === 0) return void stop(1);
  const majority = Math.floor(replicas.length / 2) + 1;
  say(
    rest >= majority
      ? `The other ${rest} replicas keep serving. Restart the cluster to bring it back.`
      : `The cluster needs ${majority} replicas to serve and has ${rest}. Restart it to continue.`,
  );
}

async function stop(exitCode) {
  if (isStopping) return;
  isStopping = true;
  const running = () => replicas.filter(({ hasExited }) => !hasExited);
  const stopping = running();
  say('Stopping the cluster...');
  reportProgress(() => `Waiting for ${named(running())} to stop`);
  for (const { child } of replicas) child.kill('SIGTERM');
  const cut = setTimeout(() => {
    say(`Killing ${named(running())}: still running after ${stopWithinMs / 1_000} s.`);
    for (const { child } of replicas) child.kill('SIGKILL');
  }, stopWithinMs);
  for (const { id, exited } of stopping) {
    const code = await exited;
    if (code !== 0) say(`Replica ${id} ${howItEnded(code)}.`);
  }
  clearTimeout(cut);
  say(`The cluster has stopped. Its data is in ${settings.data}.`);
  process.exit(exitCode);
}

function howItEnded(codeOrSignal) {
  const verb = typeof codeOrSignal === 'number' ? 'exited with code' : 'was killed by';
  return `${verb} ${codeOrSignal}`;
}

function named(some) {
  return `${some.length === 1 ? 'replica' : 'replicas'} ${some.map(({ id }) => id).join(', ')}`;
}

function count(number, noun) {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}

/** Returns the reply to RSL.STATUS, or undefined if the replica does not answer. */
function statusOf(port) {
  return new Promise((resume) => {
    let answer = '';
    const socket = connect({ port, host: '127.0.0.1', timeout: 30_000 });
    const end = () => {
      socket.destroy();
      const status = parsed(answer.slice(answer.indexOf('\n') + 1));
      resume(status.server === undefined ? undefined : status);
    };
    socket.on('connect', () => socket.end('RSL.STATUS\r\n'));
    socket.on('data', (bytes) => {
      answer += bytes;
    });
    socket.on('end', end);
    socket.on('error', end);
    socket.on('timeout', end);
  });
}

function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}

function settingsFrom(args) {
  const at = args.indexOf('--');
  const [own, rest] = at < 0 ? [args, []] : [args.slice(0, at), args.slice(at + 1)];
  const text = { type: 'string' };
  let values;
  try {
    const ports = { 'client-port': text, 'peer-port': text, 'session-port': text };
    const options = { data: text, ...ports, replicas: text, help: { type: 'boolean' } };
    ({ values } = parseArgs({ args: own, options }));
  } catch (error) {
    refuse(error.message);
  }
  if (values.help) {
    console.log(usage);
    process.exit(0);
  }
  const replicas = Number(values.replicas ?? 3);
  if (![1, 3, 5, 7].includes(replicas))
    refuse(`--replicas must be 1, 3, 5 or 7, but is "${String(values.replicas)}".`);
  return {
    data: resolve(values.data ?? 'data'),
    shown: values.data ?? 'data',
    clientPort: portOf('--client-port', values['client-port'] ?? '6401', replicas),
    peerPort: portOf('--peer-port', values['peer-port'] ?? '7401', replicas),
    sessionPort: portOf('--session-port', values['session-port'] ?? '7501', replicas),
    replicas,
    rest,
  };
}

function portOf(option, text, replicas) {
  const port = Number(text);
  const last = 65_536 - replicas;
  if (Number.isInteger(port) && port >= 1 && port <= last) return port;
  return refuse(`${option} must be a port from 1 to ${last}, but is "${text}".`);
}

function refuse(why) {
  console.error(`${why}\n${usage}`);
  process.exit(2);
}

function say(text) {
  console.log(text);
}
