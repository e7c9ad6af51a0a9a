/** Runs the commands and servers of the rehearsal of publishing. */
import { exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import pWaitFor from 'p-wait-for';

/** Only ends a rehearsal that hangs. */
const timeout = 300_000;
const running = new Set<Server>();

// Each server has its own process group, which a terminal's Ctrl-C does not reach.
process.on('exit', () => void killServers());
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));

/** Runs a shell command and returns its stdout. */
export async function sh(command: string, cwd: string): Promise<string> {
  return (await promisify(exec)(command, { cwd, timeout })).stdout;
}

/** A shell command that must keep running until it is killed. */
export class Server {
  /** Both stdout and stderr. */
  output = '';
  onOutput: ((text: string) => void) | undefined;
  readonly #pid: number | undefined;
  readonly #closed: Promise<unknown>;

  constructor(command: string, cwd: string) {
    const child = spawn(command, { cwd, shell: true, detached: true });
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (bytes) => {
        this.output += bytes;
        this.onOutput?.(String(bytes));
      });
    this.#pid = child.pid;
    running.add(this);
    this.#closed = once(child, 'close').then(() => {
      if (running.delete(this)) throw new Error(`"${command}" exited:\n${this.output}`);
    });
  }

  async kill(): Promise<void> {
    if (running.delete(this) && this.#pid !== undefined) process.kill(-this.#pid, 'SIGKILL');
    await this.#closed;
  }
}

export async function killServers(servers: Iterable<Server> = running): Promise<void> {
  await Promise.all([...servers].map((server) => server.kill()));
}

export const waitFor = (condition: () => boolean | Promise<boolean>): Promise<void> =>
  pWaitFor(condition, { timeout, interval: 100 });
