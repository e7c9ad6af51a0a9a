/**
 * Starts server processes on 127.0.0.1, runs a load generator against them, and prints its results
 * as a JSON line. A load generator prints {"event":"start"} after its warm-up, and
 * {"event":"end", "ops_per_s", "p50_us", "p99_us", ...} when it finishes.
 */
import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';

export { sleep };

const loadTimeoutMs = 180_000;
const stopTimeoutMs = 4_000;

/** Server processes and their temporary directory, which `stop` deletes. */
export class Cluster {
  #servers = [];

  constructor(name, root) {
    mkdirSync(root, { recursive: true });
    this.directory = mkdtempSync(join(root, `${name}-`));
  }

  /** The server's output goes to `name`.log. */
  start(name, command, args) {
    const log = openSync(join(this.directory, `${name}.log`), 'a');
    const stdio = ['ignore', log, log];
    const server = spawn(command, args, { stdio, cwd: this.directory });
    closeSync(log);
    const exited = new Promise((resolve) => {
      server.once('exit', resolve);
      server.once('error', (error) => {
        console.error(`${name}: ${error.message}`);
        resolve();
      });
    });
    this.#servers.push({ server, exited });
  }

  async stop() {
    const allExited = Promise.all(this.#servers.map(({ exited }) => exited));
    for (const { server } of this.#servers) server.kill('SIGTERM');
    const cancel = new AbortController();
    const timeout = sleep(stopTimeoutMs, undefined, { signal: cancel.signal }).catch(() => {});
    await Promise.race([allExited, timeout]);
    cancel.abort();
    for (const { server } of this.#servers) server.kill('SIGKILL');
    await allExited;
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Resolves once a server accepts connections on the port. */
export async function waitForPort(port, ms = 20_000) {
  const isOpen = () =>
    new Promise((resolve) => {
      const socket = connect(port, '127.0.0.1', () => resolve(true));
      socket.once('error', () => resolve(false));
      socket.once('connect', () => socket.destroy());
    });
  await pWaitFor(isOpen, { interval: 100, timeout: ms }).catch((cause) => {
    throw new Error(`no server listened on port ${port} within ${ms} ms`, { cause });
  });
}

/** Runs a load generator and returns its "end" event. */
export function runLoad(command, args) {
  const stdio = ['ignore', 'pipe', 'inherit'];
  const child = spawn(command, args, { stdio, timeout: loadTimeoutMs, killSignal: 'SIGKILL' });
  let output = '';
  child.stdout.on('data', (chunk) => (output += chunk));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      const endEvents = output.split('\n').filter((line) => line.includes('"end"'));
      if (code === 0 && endEvents.length > 0) resolve(JSON.parse(endEvents.at(-1)));
      else reject(new Error(`the load generator exited with code ${code} and no usable result`));
    });
  });
}

/** Parses the command line. An option whose default is a number is converted to a number. */
export function parseOptions(defaults) {
  const specs = Object.keys(defaults).map((name) => [name, { type: 'string' }]);
  const { values } = parseArgs({ options: Object.fromEntries(specs) });
  const convert = (name, text) => (typeof defaults[name] === 'number' ? Number(text) : text);
  const parsed = Object.entries(values).map(([name, text]) => [name, convert(name, text)]);
  return { ...defaults, ...Object.fromEntries(parsed) };
}

/** Use "disk" to include the cost of fsync, which does nothing on tmpfs. */
export const dataRootFor = (store) => (store === 'tmpfs' ? '/dev/shm/peers' : '/tmp/peers/data');

export const threePortsFrom = (first) => [0, 1, 2].map((i) => first + i);

/** Runs one measurement and prints its parameters and results as a JSON line. */
export async function measure(peer, { inflight, payload }, run) {
  const { event: _, ...results } = await run({ inflight, payload });
  console.log(JSON.stringify({ peer, inflight, payload, ...results }));
}
