/** Runs the servers of examples/seat-reservation as processes, on this repository's packages. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { freePort } from '../../../apps/server/test/free-port.ts';

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** A built library starts faster than its sources. */
const { RSL_BUILD = 'source', RSL_PROGRAMS: build = RSL_BUILD } = process.env;
const loader = build === 'source' ? ['--import', pathOf('../../repo/build/run-sources.mjs')] : [];
const nodeFlags = [`--conditions=${build === 'source' ? '@rsl/source' : build}`, ...loader];

export class SeatServer {
  readonly address: string;
  readonly url: string;
  /** The lines that the server has printed. */
  readonly output: string[] = [];
  /** Set if the process has exited without being asked to. */
  crash: Error | undefined;
  isUp = false;
  readonly #spawn: (args: readonly string[]) => ChildProcess;
  #child: ChildProcess | undefined;
  #exit: Promise<number | null> = Promise.resolve(null);

  constructor(
    address: string,
    url: string,
    spawnServer: (args: readonly string[]) => ChildProcess,
  ) {
    this.address = address;
    this.url = url;
    this.#spawn = spawnServer;
  }

  async start(...args: string[]): Promise<void> {
    const child = (this.#child = this.#spawn(args));
    let stderr = '';
    child.stderr?.on('data', (bytes) => (stderr += String(bytes)));
    this.#exit = once(child, 'close').then(([code]) => {
      if (!child.killed) this.crash = new Error(`a server exited with code ${code}: ${stderr}`);
      return code as number | null;
    });
    const lines = createInterface(child.stdout as NodeJS.ReadableStream);
    lines.on('line', (line) => this.output.push(line));
    await Promise.race([once(lines, 'line'), this.#exit]);
    if (this.crash !== undefined) throw this.crash;
    this.isUp = true;
  }

  /** Resolves with the exit code. */
  stop(signal: NodeJS.Signals): Promise<number | null> {
    this.isUp = false;
    this.#child?.kill(signal);
    return this.#exit;
  }

  async post(path: string, args: unknown): Promise<{ status: number; body: unknown }> {
    const body = typeof args === 'string' ? args : JSON.stringify(args);
    const response = await fetch(`${this.url}/${path}`, { method: 'POST', body });
    return { status: response.status, body: await response.json() };
  }
}

/** Starts a new group. `onFinished` registers the function that kills it and deletes its files. */
export async function startSeatServers(
  count: number,
  settings: Readonly<Record<string, string>>,
  onFinished: (cleanUp: () => Promise<void>) => void,
): Promise<SeatServer[]> {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-seats-'));
  const servers: SeatServer[] = [];
  onFinished(async () => {
    await Promise.all(servers.map((server) => server.stop('SIGKILL')));
    rmSync(folder, { recursive: true });
  });
  for (const file of ['index.html', 'package.json', 'server.ts', 'theater.ts', 'tsconfig.json'])
    cpSync(pathOf(`../../../examples/seat-reservation/${file}`), join(folder, file));
  symlinkSync(pathOf('../../node_modules'), join(folder, 'node_modules'));
  // `npm run check -- examples` checks the types.
  const tsc = [pathOf('../../node_modules/typescript7/bin/tsc'), '--noCheck', '--types', ''];
  execFileSync(process.execPath, tsc, { cwd: folder, stdio: 'inherit' });

  const members: Record<number, string> = {};
  for (let id = 1; id <= count; id += 1) {
    const [address, port] = [`127.0.0.1:${await freePort()}`, await freePort()];
    members[id] = address;
    const spawnServer = (args: readonly string[]): ChildProcess =>
      spawn(process.execPath, [...nodeFlags, 'dist/server.js', `${id}`, ...args], {
        cwd: folder,
        env: { ...settings, MEMBERS: JSON.stringify(members), PORT: `${port}` },
      });
    servers.push(new SeatServer(address, `http://127.0.0.1:${port}`, spawnServer));
  }
  await Promise.all(
    servers.map((server, i) => (i === 0 ? server.start('create-group') : server.start())),
  );
  return servers;
}
