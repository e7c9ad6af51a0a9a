/**
 * `npm start`: runs three rsl-server processes on this machine, with their data in ./data, and
 * serves their dashboard. Ctrl-C stops them, and the next start continues with the same data.
 */
import { execFile, spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import pWaitFor from 'p-wait-for';
import { DemoLoad } from './demo-load.mjs';
import { defaultDashboardPort, DemoServer } from './demo-server.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const main = join(root, 'apps/server/dist/production/main.js');
const preload = new URL('./stop-with-parent.mjs', import.meta.url).href;
const usage = `usage: npm start -- [options]
  --data <directory>       where the replicas store their data (default: ./data)
  --client-port <port>     first port for Redis clients (default: 6401)
  --peer-port <port>       first port for replicas and the rsl command (default: 7401)
  --admin-port <port>      first port for metrics and health checks (default: any free ports)
  --dashboard-port <port>  port of the dashboard (default: ${defaultDashboardPort}, if it is free)
  --replicas <n>           number of replicas: 1, 3, 5 or 7 (default: 3)
  -- <option>...           passed to every rsl-server, for example: -- --window 16
Replica 1 uses the given ports, replica 2 the next ones, and so on.`;
const readyTimeoutMs = 300_000;
const stopTimeoutMs = 60_000;
const progressIntervalMs = 3_000;

const settings = parseSettings(process.argv.slice(2));
/** Tells a first start from one in which the replicas have lost their data. */
const createdFile = join(settings.data, 'created');
let isStopping = false;
let isReady = false;
let progress;

console.log(`Starting ${pluralize(settings.replicas, 'replica')}...`);
reportProgress(() => `Waiting for ${describePending()}`);
const replicas = Array.from({ length: settings.replicas }, (_, i) => startReplica(i + 1));
const load = new DemoLoad(replicas.map(({ clientPort }) => clientPort));
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => void stop(0));
await run();

async function run() {
  const timeout = { milliseconds: readyTimeoutMs, fallback: () => undefined };
  const status = await pWaitFor(agreeOnLeader, { interval: 100, timeout });
  if (isStopping) return;
  if (status === undefined) {
    console.log(`Timed out after ${readyTimeoutMs / 1_000} s waiting for ${describePending()}.`);
    return await stop(1);
  }
  // The dashboard forwards to the replica that has been usable for longest, which must be a member.
  for (const replica of replicas) {
    if (!isMember(status, replica.id)) replica.usableSinceMs = performance.now();
  }
  let url;
  try {
    url = await new DemoServer({ replicas, load, restart }).start(settings.dashboardPort);
  } catch (error) {
    const advice = error.syscall === 'listen' ? ' Choose another --dashboard-port.' : '';
    if (!isStopping) console.log(`Cannot serve the dashboard: ${error.message}.${advice}`);
    return await stop(1);
  }
  if (isStopping) return;
  clearInterval(progress);
  isReady = true;
  printSummary(status, url);
}

/** Resolves `pWaitFor` with the status of one member once all members report the same leader. */
async function agreeOnLeader() {
  if (isStopping || !replicas.every((replica) => replica.isReady)) return false;
  const statuses = await Promise.all(replicas.map(({ clientPort }) => fetchStatus(clientPort)));
  if (statuses.includes(undefined)) return false;
  // A replica that was removed in an earlier run never learns who leads.
  const [newest] = statuses.toSorted((a, b) => b.configuration - a.configuration);
  if (newest.configuration === 0) return createGroupOnce(newest.group);
  if (!existsSync(createdFile)) writeFileSync(createdFile, 'The group has been created.\n');
  const voters = newest.members.filter(({ role }) => role === 'voter');
  const absent = voters.filter(({ id }) => id > settings.replicas);
  if (absent.length > 0 && absent.length >= voters.length / 2) {
    console.log(
      `The group in ${settings.displayedData} has no quorum without ${formatReplicas(absent)}. ` +
        'Raise --replicas, or choose another --data directory.',
    );
    await stop(1);
  }
  const members = statuses.filter(({ self }) => isMember(newest, self));
  const leaders = new Set(members.map(({ leader }) => leader));
  return leaders.size === 1 && !leaders.has(undefined) && pWaitFor.resolveWith(members[0]);
}

/** Runs `rsl-server create-group`, unless the data directory has had a group. Returns false. */
async function createGroupOnce(group) {
  const args = [
    main,
    'create-group',
    '--group',
    group,
    '--address',
    `127.0.0.1:${replicas[0].peerPort}`,
  ];
  const failure = existsSync(createdFile)
    ? `The replicas have lost their data. To start again, delete ${settings.displayedData}.`
    : await promisify(execFile)(process.execPath, args).then(
        () => undefined,
        (error) => `Cannot create the group: ${error.stderr.trim()}`,
      );
  if (failure === undefined || isStopping) return false;
  console.log(failure);
  await stop(1);
}

function isMember(status, id) {
  return status.members.some((member) => member.id === id);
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

function printSummary(status, url) {
  const { keys, leader } = status;
  console.log(
    `The cluster is ready${keys > 0 ? `, with ${pluralize(keys, 'key')} from the last run` : ''}.`,
  );
  for (const { id, clientPort, peerPort, adminUrl } of replicas) {
    const memberRole = id === leader ? 'leader  ' : 'follower';
    const role = isMember(status, id) ? memberRole : 'excluded';
    console.log(
      `  replica ${id}  ${role}  clients 127.0.0.1:${clientPort}` +
        `  peers :${peerPort}  admin :${adminUrl.port}` +
        `  data ${join(settings.displayedData, String(id))}`,
    );
  }
  for (const { id } of replicas.filter((replica) => !isMember(status, replica.id))) {
    console.log(
      `Replica ${id} is not a member of the group in ${settings.displayedData}. ` +
        `Add it in the dashboard, with the address ${formatAddress(id)}.`,
    );
  }
  const members = replicas.filter(({ id }) => isMember(status, id));
  const [first, last] = [members[0], members.at(-1)];
  console.log('You can send any command to any replica. Try:');
  console.log(`  redis-cli -p ${first.clientPort} set greeting hello`);
  console.log(`  redis-cli -p ${last.clientPort} get greeting`);
  console.log(`  redis-cli -p ${last.clientPort} info rsl`);
  console.log(`  redis-benchmark -p ${first.clientPort} -t set,get,incr,lpush -n 100000 -P 16 -q`);
  console.log(`\nDashboard: ${url}`);
  console.log('Open it to start a load, kill the leader, and watch the failover.\n');
  console.log('Ctrl-C stops the cluster and keeps its data.');
}

/** Resolves once the replica is ready. Rejects if it exits first. */
async function restart(id) {
  if (isStopping) throw new Error('The cluster is stopping.');
  console.log(`Restarting replica ${id}...`);
  const replica = startReplica(id);
  replicas[id - 1] = replica;
  await pWaitFor(() => replica.isReady || replica.hasExited, { timeout: readyTimeoutMs });
  if (replica.hasExited) throw new Error(describeFailure(replica, await replica.exited));
}

function startReplica(id) {
  const clientPort = settings.clientPort + id - 1;
  const peerPort = settings.peerPort + id - 1;
  const data = join(settings.data, String(id));
  const args = ['start', '--id', String(id), '--members', formatMembers(), '--data', data];
  args.push('--client', `127.0.0.1:${clientPort}`);
  const adminPort = settings.adminPort === undefined ? 0 : settings.adminPort + id - 1;
  args.push('--admin', `127.0.0.1:${adminPort}`);
  // `onLogLine` depends on these settings.
  args.push(...settings.serverArgs, '--log-level', 'info', '--log-format', 'json');
  // `detached` creates a separate process group, so Ctrl-C reaches the server only through `stop`.
  const options = { detached: true, windowsHide: true };
  const child = spawn(process.execPath, ['--import', preload, main, ...args], options);
  const ports = { clientPort, peerPort };
  const replica = { id, ...ports, data, child, isReady: false, hasExited: false, lastError: '' };
  createInterface(child.stdout).on('line', (line) => onLogLine(replica, line));
  createInterface(child.stderr).on('line', (line) => {
    // Node prints a stack trace and its version after an uncaught error.
    if (replica.lastError === '' || /^rsl-server:|^[\w ]*error\b/i.test(line))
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
  if (event.event === 'ready') {
    replica.isReady = true;
    replica.adminUrl = new URL(event.admin);
    replica.usableSinceMs = performance.now();
  }
  if (event.level >= 50) replica.lastError = event.msg;
  const isNotable = event.event === 'leading' || event.level >= 40;
  if (isReady && !isStopping && isNotable) console.log(`Replica ${replica.id}: ${event.msg}`);
}

function onExit(replica, code) {
  replica.isReady = false;
  replica.hasExited = true;
  if (isStopping) return;
  console.log(describeFailure(replica, code));
  if (!isReady) {
    void stop(1);
    return;
  }
  console.log('You can restart it from the dashboard.');
}

async function stop(exitCode) {
  if (isStopping) return;
  isStopping = true;
  load.stop();
  const running = () => replicas.filter(({ hasExited }) => !hasExited);
  const stopping = running();
  console.log('Stopping the cluster...');
  reportProgress(() => `Waiting for ${formatReplicas(running())} to stop`);
  // The preloaded module stops a replica when its stdin closes.
  for (const { child } of replicas) child.stdin.destroy();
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

function describeFailure({ id, lastError }, code) {
  return `Replica ${id} ${describeExit(code)}${lastError === '' ? '.' : `: ${lastError}`}`;
}

function describeExit(codeOrSignal) {
  const verb = typeof codeOrSignal === 'number' ? 'exited with code' : 'was killed by';
  return `${verb} ${codeOrSignal}`;
}

function formatMembers() {
  const ids = Array.from({ length: settings.replicas }, (_, i) => i + 1);
  return ids.map((id) => `${id}=${formatAddress(id)}`).join(',');
}

function formatAddress(id) {
  return `127.0.0.1:${settings.peerPort + id - 1}`;
}

function formatReplicas(subset) {
  return `${subset.length === 1 ? 'replica' : 'replicas'} ${subset.map(({ id }) => id).join(', ')}`;
}

function pluralize(number, noun) {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}

/** Returns what INFO says about a replica, or undefined if the replica does not reply. */
function fetchStatus(port) {
  return new Promise((settle) => {
    let reply = '';
    const socket = connect({ port, host: '127.0.0.1', timeout: 30_000 });
    const end = () => {
      socket.destroy();
      if (/^-(NOAUTH|ERR TLS)/.test(reply) && !isStopping) {
        console.log('The demo has no credentials. To use TLS or users, run rsl-server directly.');
        void stop(1);
      }
      settle(parseInfo(reply));
    };
    socket.on('connect', () => socket.end('INFO rsl keyspace\r\n'));
    socket.on('data', (bytes) => {
      reply += bytes;
    });
    socket.on('end', end);
    socket.on('error', end);
    socket.on('timeout', end);
  });
}

function parseInfo(reply) {
  // The keyspace is the last section, so a reply without it is incomplete.
  if (!reply.includes('# Keyspace')) return undefined;
  const field = (name) => new RegExp(`^rsl_${name}:(.*)`, 'm').exec(reply)[1];
  const members = [...reply.matchAll(/^rsl_member_(\d+):.*?,role=([\w-]+)/gm)];
  return {
    group: field('group'),
    self: Number(field('id')),
    leader: Number(field('leader')) || undefined,
    configuration: Number(field('configuration')),
    members: members.map(([, id, role]) => ({ id: Number(id), role })),
    keys: Number(/^db0:keys=(\d+)/m.exec(reply)?.[1] ?? 0),
  };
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
    const ports = {
      'client-port': text,
      'peer-port': text,
      'admin-port': text,
      'dashboard-port': text,
    };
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
    displayedData: String(values.data ?? 'data'),
    clientPort: parsePort('--client-port', values['client-port'] ?? '6401', replicas),
    peerPort: parsePort('--peer-port', values['peer-port'] ?? '7401', replicas),
    adminPort: parsePort('--admin-port', values['admin-port'], replicas),
    dashboardPort: parsePort('--dashboard-port', values['dashboard-port'], 1),
    replicas,
    serverArgs,
  };
}

function parsePort(option, text, count) {
  if (text === undefined) return undefined;
  const port = Number(text);
  const last = 65_536 - count;
  if (Number.isInteger(port) && port >= 1 && port <= last) return port;
  return exitWithUsage(`${option} must be a port from 1 to ${last}, but is "${text}".`);
}

function exitWithUsage(reason) {
  console.error(`${reason}\n${usage}`);
  process.exit(2);
}
