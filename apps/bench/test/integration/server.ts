/** Starts an `rsl-server` that is the only member of its group. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { findFreePorts } from '../../src/free-ports.ts';
import { nodeArgsFor } from './program.ts';

const program = nodeArgsFor('server');

export class SingleNodeServer {
  readonly #child: ChildProcess;
  readonly #folder: string;
  /** The address in `--members`. */
  readonly address: string;

  static async start(): Promise<SingleNodeServer> {
    const [peer] = await findFreePorts(1);
    const server = new SingleNodeServer(`127.0.0.1:${peer}`);
    for await (const line of createInterface(server.#child.stdout ?? process.stdin)) {
      const { event } = JSON.parse(line) as { event?: string };
      if (event === 'leading') return server;
      if (event !== 'ready') continue;
      execFileSync(process.execPath, [...program, 'create-group', '--address', server.address]);
    }
    throw new Error('rsl-server exited before it became the leader');
  }

  private constructor(peer: string) {
    this.address = peer;
    this.#folder = mkdtempSync(join(tmpdir(), 'rsl-bench-server-'));
    const members = ['--id', '1', '--members', `1=${peer}`];
    const flags = ['--client', '127.0.0.1:0', '--data', this.#folder];
    this.#child = spawn(process.execPath, [...program, 'start', ...members, ...flags], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
