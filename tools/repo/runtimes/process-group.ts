/** Runs one of the programs as three members, each on any executable, and calls them by message. */
import assert from 'node:assert/strict';
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { hangTimeoutMs } from '../../cluster/deadline.ts';

export const ids = [1, 2, 3];

export class ProcessGroup {
  readonly #program: string;
  readonly #cwd: string;
  readonly #directory: string;
  readonly members: Readonly<Record<number, string>>;
  readonly #processes = new Map<number, ChildProcess>();
  #callCount = 0;

  constructor(program: string, cwd: string, firstPort: number) {
    this.#program = program;
    this.#cwd = cwd;
    this.#directory = mkdtempSync(join(cwd, 'upgrade-'));
    this.members = Object.fromEntries(ids.map((id, i) => [id, `127.0.0.1:${firstPort + i}`]));
  }

  dataDirOf(id: number): string {
    return join(this.#directory, String(id));
  }

  /** Replaces process `id` with one that runs no node yet. */
  async fork(id: number, execPath: string): Promise<void> {
    await this.kill(id);
    const options = { cwd: this.#cwd, execPath, execArgv: [], timeout: hangTimeoutMs };
    this.#processes.set(id, fork(this.#program, options));
  }

  async start(id: number, execPath: string): Promise<void> {
    await this.fork(id, execPath);
    await this.call(id, 'start', { id, members: this.members, dataDir: this.dataDirOf(id) });
  }

  async create(execPathOf: (id: number) => string): Promise<void> {
    await Promise.all(ids.map((id) => this.start(id, execPathOf(id))));
    await this.call(1, 'createGroup');
  }

  call<T>(member: number, name: string, argument?: unknown): Promise<T> {
    const child = this.#processes.get(member) ?? assert.fail(`member ${member} is not running`);
    const id = (this.#callCount += 1);
    return new Promise((resolve, reject) => {
      const onExit = (): void => reject(new Error(`member ${member} exited during ${name}`));
      const onMessage = (reply: { id: number; result: T; error?: string }): void => {
        if (reply.id !== id) return;
        child.off('message', onMessage).off('exit', onExit);
        if (reply.error === undefined) resolve(reply.result);
        else reject(new Error(reply.error));
      };
      child.on('message', onMessage).on('exit', onExit).send({ id, name, argument });
    });
  }

  async kill(id: number): Promise<void> {
    const child = this.#processes.get(id);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  /** Runs `work`, and then kills all processes. */
  async run(work: (group: this) => Promise<void>): Promise<void> {
    try {
      await work(this);
    } finally {
      await Promise.all([...this.#processes.keys()].map((id) => this.kill(id)));
    }
  }
}
