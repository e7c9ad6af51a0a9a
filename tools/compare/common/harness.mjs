// Starts server processes on 127.0.0.1, runs a load generator against them, and prints its figures
// as a line of JSON. A load generator prints {"event":"start"} once it is warm, and at its end
// {"event":"end", "ops_per_s", "p50_us", "p99_us", ...}.
import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import pWaitFor from 'p-wait-for';

export { sleep };

const loadMsMax = 180_000;
const stopMsMax = 4_000;

/** Server processes with a directory of their own, which is gone with them. */
export class Cluster {
  #servers = [];

  constructor(name, root) {
    mkdirSync(root, { recursive: true });
    this.directory = mkdtempSync(join(root, `${name}-`));
  }

  /** What it says goes to `name`.log. */
  start(name, command, args) {
    const log = openSync(join(this.directory, `${name}.log`), 'a');
    const stdio = ['ignore', log, log];
    const server = spawn(command, args, { stdio, cwd: this.directory });
    closeSync(log);
    const ended = new Promise((resolve) => {
      server.once('exit', resolve);
      server.once('error', (error) => {
        console.error(`${name}: ${error.message}`);
        resolve();
      });
    });
    this.#servers.push({ server, ended });
  }

  async stop() {
    const ended = Promise.all(this.#servers.map((each) => each.ended));
    for (const { server } of this.#servers) server.kill('SIGTERM');
    const late = new AbortController();
    const slow = sleep(stopMsMax, undefined, { signal: late.signal }).catch(() => {});
    await Promise.race([ended, slow]);
    late.abort();
    for (const { server } of this.#servers) server.kill('SIGKILL');
    await ended;
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Resolves once a server accepts connections on the port. */
export async function waitPort(port, ms = 20_000) {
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

/** The figures of one run of a load generator. */
export function runLoad(command, args) {
  const stdio = ['ignore', 'pipe', 'inherit'];
  const child = spawn(command, args, { stdio, timeout: loadMsMax, killSignal: 'SIGKILL' });
  let output = '';
  child.stdout.on('data', (part) => (output += part));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      const ends = output.split('\n').filter((line) => line.includes('"end"'));
      if (code === 0 && ends.length > 0) resolve(JSON.parse(ends.at(-1)));
      else reject(new Error(`the load generator ended with code ${code}`));
    });
  });
}

/** The options of a runner, with what they are unless given; numbers stay numbers. */
export function options(defaults) {
  const given = Object.keys(defaults).map((name) => [name, { type: 'string' }]);
  const { values } = parseArgs({ options: Object.fromEntries(given) });
  const read = (name, text) => (typeof defaults[name] === 'number' ? Number(text) : text);
  const said = Object.entries(values).map(([name, text]) => [name, read(name, text)]);
  return { ...defaults, ...Object.fromEntries(said) };
}

/** Synced writes mean something on a disk only. */
export const rootOf = (store) => (store === 'tmpfs' ? '/dev/shm/peers' : '/tmp/peers/data');

export const ports = (first) => [0, 1, 2].map((i) => first + i);

/** Measures once, with many commands in flight or with one, and says what it was. */
export async function measure(peer, { inflight, payload }, run) {
  const { event: _, ...figures } = await run({ inflight, payload });
  console.log(JSON.stringify({ peer, inflight, payload, ...figures }));
}
