/** Starts a group of three rsl-servers on this machine. In production, each has its own machine. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import getPort from 'get-port';

const host = '127.0.0.1';

export async function startServers(folder: string) {
  const addresses: string[] = [];
  while (addresses.length < 3) addresses.push(`${host}:${await getPort()}`);
  const start = (id: number) => startServer(id, join(folder, `${id}`), addresses);
  const servers = await Promise.all([start(1), start(2), start(3)]);
  await servers[0].command('create-group');
  return servers;
}

async function startServer(id: number, data: string, addresses: string[]) {
  const port = await getPort();
  const members = ['--members', addresses.map((text, i) => `${i + 1}=${text}`).join()];
  const address = ['--address', `${addresses[id - 1]}`];
  const client = ['--client', `${host}:${port}`];
  // `npm start` puts rsl-server on the PATH.
  const args = ['start', '--id', `${id}`, '--data', data, ...client, ...members];
  const child = spawn('rsl-server', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  process.on('exit', () => child.kill('SIGKILL'));
  const exited = once(child, 'exit');
  await new Promise((resolve, reject) => {
    createInterface(child.stdout).on('line', (line) => line.includes('"ready"') && resolve(line));
    exited.then(() => reject(new Error(`server ${id} has exited`)), reject);
  });
  return {
    address: { host, port },
    /** Runs a subcommand of rsl-server against this server. */
    command: (...words: string[]) => promisify(execFile)('rsl-server', [...words, ...address]),
    async kill(): Promise<void> {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
