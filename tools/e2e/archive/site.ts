/** The processes and files of the suite, all of which `close` removes. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const cli = dirname(createRequire(import.meta.url).resolve('rsl/package.json'));
export const rsl = [process.execPath, join(cli, 'dist/production/main.js')];

export class Site {
  readonly directory = mkdtempSync(join(tmpdir(), 'rsl-archive-'));
  readonly #processes = new Map<string, ChildProcess>();

  path(name: string): string {
    return join(this.directory, name);
  }

  /** Appends the output of the process to `outputOf(name)`. */
  start(name: string, [program = '', ...args]: readonly string[]): void {
    const output = openSync(this.path(`${name}.log`), 'a');
    this.#processes.set(name, spawn(program, args, { stdio: ['ignore', output, output] }));
  }

  signal(name: string, signal: NodeJS.Signals): void {
    this.#processes.get(name)?.kill(signal);
  }

  async kill(name: string): Promise<void> {
    const child = this.#processes.get(name);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  }

  outputOf(name: string): string {
    return readFileSync(this.path(`${name}.log`), 'utf8');
  }

  get output(): string {
    return [...this.#processes.keys()].map((name) => `${name}:\n${this.outputOf(name)}`).join('\n');
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.keys()].map((name) => this.kill(name)));
    rmSync(this.directory, { recursive: true, force: true });
  }
}
