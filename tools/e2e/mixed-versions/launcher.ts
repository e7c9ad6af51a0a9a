/** Runs programs with the packages of a given revision, and checks which modules they loaded. */
import assert from 'node:assert/strict';
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Revision } from './revision.ts';

const hooks = new URL('module-hooks.mjs', import.meta.url).href;
const typeStripper = new URL('../../repo/build/run-sources.mjs', import.meta.url).href;

export interface Child {
  readonly process: ChildProcess;
  /** Resolves with the output. Rejects unless the exit code is 0. */
  readonly exit: Promise<string>;
}

export class Launcher {
  readonly directory: string;
  readonly #launches: { readonly revision: Revision; readonly modulesFile: string }[] = [];

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Returns the environment variables for one process, which must then be started. */
  environmentFor(revision: Revision, program: string): Record<string, string> {
    const modulesFile = join(this.directory, `modules-${this.#launches.length}.txt`);
    this.#launches.push({ revision, modulesFile });
    const preloads = program.endsWith('.ts') ? [typeStripper, hooks] : [hooks];
    const NODE_OPTIONS = preloads.map((url) => `--import=${url}`).join(' ');
    return { NODE_OPTIONS, MIXED_ROOT: revision.root, MIXED_MODULES_FILE: modulesFile };
  }

  /** Starts a program, which is killed when this process exits. */
  start(revision: Revision, program: string, args: readonly string[]): Child {
    const env = { ...process.env, ...this.environmentFor(revision, program) };
    const child = fork(program, args, { env, execArgv: [], silent: true });
    const kill = (): void => void child.kill('SIGKILL');
    process.on('exit', kill);
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (bytes) => (output += String(bytes)));
    const exit = once(child, 'close').then(([code, signal]) => {
      process.off('exit', kill);
      if (code === 0) return output;
      const command = [program, ...args].join(' ');
      throw new Error(`"${command}" (${revision.name}) ended with ${signal ?? code}:\n${output}`);
    });
    return { process: child, exit };
  }

  /** Throws unless each process loaded only its revision's packages. Returns their number. */
  checkModules(): number {
    for (const { modulesFile, revision } of this.#launches) {
      const urls = readFileSync(modulesFile, 'utf8').split('\n');
      const root = `${pathToFileURL(revision.root).href}/`;
      const hasCore = urls.some((url) => url.startsWith(`${root}packages/core/dist/production/`));
      assert(hasCore, `${modulesFile} lacks the @rsl/core of ${root}`);
      const isPackage = (url: string): boolean =>
        /\/(packages|apps)\/[^/]+\/(dist|src)\//.test(url);
      const foreign = urls.find((url) => isPackage(url) && !url.startsWith(root));
      assert(foreign === undefined, `A process of ${root} loaded ${foreign}`);
    }
    return this.#launches.length;
  }
}
