import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePorts } from '../../src/free-ports.ts';
import { nodeArgsFor } from './program.ts';

const program = nodeArgsFor('server');

/** An `rsl-server` that is a group by itself. */
export class SingleNodeServer {
  readonly #child: ChildProcess;
  readonly #folder: string;
  /** Where clients with sessions are taken in. */
  readonly address: string;

  static async start(): Promise<SingleNodeServer> {
    const [peers, clients] = await freePorts(2);
    const server = new SingleNodeServer(`127.0.0.1:${peers}`, `127.0.0.1:${clients}`);
    for await (const line of createInterface(server.#child.stdout ?? process.stdin)) {
      if (line.includes('"event":"leading"')) return server;
    }
    throw new Error('it ended before it led its group');
  }

  private constructor(peers: string, clients: string) {
    this.address = clients;
    this.#folder = mkdtempSync(join(tmpdir(), 'rsl-bench-server-'));
    const members = ['--id', '1', '--members', `1=${peers}/${clients}`, '--bootstrap'];
    const places = ['--session-listen', clients, '--client', '127.0.0.1:0', '--data', this.#folder];
    this.#child = spawn(process.execPath, [...program, 'start', ...members, ...places], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
