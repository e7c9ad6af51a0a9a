/** Runs the servers of examples/seat-reservation as processes, on this repository's packages. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { connectAdmin } from '@rsl/node';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { copyExample } from '../../repo/packages/tarballs.ts';

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** A built library starts faster than its sources. */
const { RSL_BUILD = 'source', RSL_PROGRAMS: build = RSL_BUILD } = process.env;
const loader = build === 'source' ? ['--import', pathOf('../../repo/build/run-sources.mjs')] : [];
export const nodeFlags = [`--conditions=${build === 'source' ? '@rsl/source' : build}`, ...loader];

export class SeatServer {
  readonly address: string;
  readonly url: string;
  /** The lines that the server has printed. */
  readonly output: string[] = [];
  /** Set if the process has exited without being asked to. */
  crash: Error | undefined;
  isUp = false;
  readonly #spawn: () => ChildProcess;
  #child: ChildProcess | undefined;
  #exit: Promise<number | null> = Promise.resolve(null);

  constructor(address: string, url: string, spawnServer: () => ChildProcess) {
    this.address = address;
    this.url = url;
    this.#spawn = spawnServer;
  }

  async start(): Promise<void> {
    const child = (this.#child = this.#spawn());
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
}

/** Copies the example to a new folder, and compiles it there. Returns the folder. */
export function compileSeatExample(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-seats-'));
  copyExample('seat-reservation', folder);
  symlinkSync(pathOf('../../../node_modules'), join(folder, 'node_modules'));
  // `npm run check -- examples` checks the types.
  const tsc = [pathOf('../../node_modules/typescript7/bin/tsc'), '--noCheck', '--types', ''];
  execFileSync(process.execPath, tsc, { cwd: folder, stdio: 'inherit' });
  // The workspace root has the simulator, and the documents' package has the other dependencies.
  symlinkSync(pathOf('../../docs/node_modules'), join(folder, 'dist/node_modules'));
  return folder;
}

/** Starts a new group. `onFinished` registers the function that kills it and deletes its files. */
export async function startSeatServers(
  count: number,
  settings: Readonly<Record<string, string>>,
  onFinished: (cleanUp: () => Promise<void>) => void,
): Promise<SeatServer[]> {
  const folder = compileSeatExample();
  const servers: SeatServer[] = [];
  onFinished(async () => {
    await Promise.all(servers.map((server) => server.stop('SIGKILL')));
    rmSync(folder, { recursive: true });
  });

  const members: Record<number, string> = {};
  for (let id = 1; id <= count; id += 1) {
    const [address, port] = [`127.0.0.1:${await freePort()}`, await freePort()];
    members[id] = address;
    const spawnServer = (): ChildProcess =>
      spawn(process.execPath, [...nodeFlags, 'dist/server.js'], {
        cwd: folder,
        env: {
          ...settings,
          NODE_ID: `${id}`,
          MEMBERS: JSON.stringify(members),
          HTTP_PORT: `${port}`,
        },
      });
    servers.push(new SeatServer(address, `http://127.0.0.1:${port}`, spawnServer));
  }
  await Promise.all(servers.map((server) => server.start()));
  const node = await connectAdmin({ address: members[1] ?? '', timeoutMs: hangTimeoutMs });
  await node.call('group.create', {}, { timeoutMs: hangTimeoutMs }).finally(() => node.close());
  return servers;
}
