/** Writes small applications to a temporary folder, and runs their machines. */
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Logger } from '@rsl/core';
import { type Machine, startNode } from '@rsl/node';
import { onTestFinished } from 'vitest';
import type { LocalNodeOptions } from '../src/api.ts';

type Calls = Record<'run' | 'read', (argument?: unknown) => Promise<unknown>>;
export type AppMachine = Machine<unknown, Calls, Calls>;
export type Files = Readonly<Record<string, string>>;

/** Returns a module whose command `run` stores and returns the value of an expression. */
export const machineSource = (expression: string, head = '', fields = ''): string => `${head}
import { defineMachine } from '@rsl/node';
export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({ values: [] }),
  commands: {
    run(state, argument, context) {
      const value = ${expression};
      state.values.push(value);
      return value;
    },
  },
  queries: { read: (state, clock) => (clock ? Date.now() + Math.random() : state.values) },
  ${fields}
});
`;

/** Small segments, because a new log writes a whole segment before it is ready. */
export const log = { segmentBytes: 256 * 1024 };

export class TestApp {
  readonly folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rsl-app-')));
  readonly dataDir = join(this.folder, 'data');
  /** The warnings and errors of all nodes. */
  readonly warnings: string[] = [];
  readonly logger: Logger;
  readonly #nodes: { close(): Promise<void> }[] = [];
  #deploys = 0;

  constructor() {
    const warn = (_: object, message: string): void => void this.warnings.push(message);
    this.logger = { debug() {}, info() {}, warn, error: warn };
    this.write({
      'package.json': '{ "type": "module", "sideEffects": false }',
      // Vitest would replace an `import()` in this file with its own loader.
      'import.cjs': 'module.exports = (url) => import(url);',
    });
    this.link('node_modules/@rsl/node', join(import.meta.dirname, '..'));
    onTestFinished(async () => {
      await Promise.all(this.#nodes.map((node) => node.close()));
      fs.rmSync(this.folder, { recursive: true, force: true });
    });
  }

  write(files: Files, folder = this.folder): void {
    for (const [name, text] of Object.entries(files)) {
      fs.mkdirSync(dirname(join(folder, name)), { recursive: true });
      fs.writeFileSync(join(folder, name), text);
    }
  }

  link(path: string, target: string): void {
    fs.mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    fs.symlinkSync(target, join(this.folder, path), 'junction');
  }

  /** Writes a release to a new folder, because Node imports each file only once. */
  async deploy(source: string, files: Files = {}): Promise<{ machine: AppMachine; file: string }> {
    const folder = join(this.folder, `deploy${(this.#deploys += 1)}`);
    this.write({ ...files, 'index.js': source }, folder);
    const file = join(folder, 'index.js');
    const load = createRequire(file)('../import.cjs') as (url: string) => Promise<never>;
    const { machine } = await load(pathToFileURL(file).href);
    return { machine, file };
  }

  async startMachine(machine: AppMachine, options: Partial<LocalNodeOptions<AppMachine>> = {}) {
    const { dataDir, logger } = this;
    const node = await startNode({ machine, dataDir, log, logger, ...options });
    this.#nodes.push(node);
    return node;
  }

  async start(source: string, files: Files = {}) {
    return this.startMachine((await this.deploy(source, files)).machine);
  }

  /** Starts a node, calls `run` once, and stops the node. */
  async runOnce(source: string, files: Files = {}) {
    const node = await this.start(source, files);
    const value = await node.commands.run();
    const result = { value, values: await node.queries.read(), id: node.status().release?.own };
    await node.close();
    return result;
  }

  /** Runs Node without the loader and the conditions of the tests, so on the production build. */
  exec(...args: string[]) {
    const env = { ...process.env, NODE_OPTIONS: '' };
    return promisify(execFile)(process.execPath, args, { cwd: this.folder, env });
  }

  listCopies(): string[] {
    return fs.readdirSync(join(this.dataDir, 'releases'));
  }
}
