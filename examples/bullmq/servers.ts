/** Starts a group of three rsl-servers on this machine. In production, each has its own machine. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import getPort from 'get-port';

const host = '127.0.0.1';

export async function startServers(folder: string) {
  const members = [];
  for (const id of [1, 2, 3]) members.push(`${id}=${host}:${await getPort()}`);
  const common = ['--members', members.join(',')];
  const start = (id: number) => startServer(id, join(folder, `${id}`), common);
  const servers = await Promise.all([start(1), start(2), start(3)]);
  await servers[0].command('init', ...common);
  return servers;
}

async function startServer(id: number, data: string, common: string[]) {
  const port = await getPort();
  const client = ['--client', `${host}:${port}`];
  // `npm start` puts rsl-server on the PATH.
  const args = ['start', '--id', `${id}`, '--data', data, ...client, ...common];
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
    command: (...words: string[]) => promisify(execFile)('rsl-server', [...words, ...client]),
    async kill(): Promise<void> {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
