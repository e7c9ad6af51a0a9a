/** Runs a member with the default options in a process of its own. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished } from 'vitest';

/** The application's `server.js`, which runs the export `machine` of `machine.js`. */
export const serverSource = `
  import { startNode } from '@rsl/node';
  import { machine } from './machine.js';
  process.on('disconnect', () => process.exit(1));
  const node = await startNode({ machine, ...JSON.parse(process.argv[2]) });
  process.on('SIGTERM', () => node.close().then(() => process.exit()));
  process.on('message', async ([path, ...args]) => {
    const [method, part] = path.split('.').reverse();
    const result = (part ? node[part] : node)[method](...args);
    process.send(await result.then((value) => ({ value }), (e) => ({ error: e.message })));
  });
  process.send({});`;

export class Server {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown[]>;
  stderr = '';
  stdout = '';

  constructor(cwd: string, options: object) {
    this.#child = fork('server.js', [JSON.stringify(options)], {
      cwd,
      silent: true,
      serialization: 'advanced',
    });
    this.#child.stderr?.on('data', (bytes) => (this.stderr += String(bytes)));
    this.#child.stdout?.on('data', (bytes) => (this.stdout += String(bytes)));
    this.#closed = once(this.#child, 'close');
    onTestFinished(() => this.kill());
  }

  async nextReply(): Promise<unknown> {
    const exited = this.#closed.then(() => expect.fail(`the server has exited: ${this.stderr}`));
    const [{ error, value }] = await Promise.race([once(this.#child, 'message'), exited]);
    if (error !== undefined) throw new Error(error);
    return value;
  }

  /** `method` is a path in the node, such as `commands.buy`. */
  call(method: string, ...args: unknown[]): Promise<unknown> {
    this.#child.send([method, ...args]);
    return this.nextReply();
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGTERM');
    const [code] = await this.#closed;
    expect(code, this.stderr).toBe(0);
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }
}
