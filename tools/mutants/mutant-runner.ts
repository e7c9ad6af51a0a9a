/** Runs mutants one at a time, in a sandbox with a long-lived vitest process. */
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Sandbox } from './sandbox.ts';
import type { Mutant } from './mutant.ts';
import type { TrialResponse, TrialRequest } from './messages.ts';

const vitestProcessFile = fileURLToPath(new URL('vitest-process.ts', import.meta.url));
const loader = new URL('../repo/build/run-sources.mjs', import.meta.url).href;

export class MutantRunner {
  readonly #sandbox: Sandbox;
  readonly #trialTimeoutMs: number;
  #child: ChildProcess | undefined;
  #changedFiles: string[] = [];

  constructor(root: string, timeoutMs: number) {
    this.#sandbox = new Sandbox(root);
    this.#trialTimeoutMs = timeoutMs;
  }

  /** Applies the mutant for the duration of `run`. */
  async withMutant<T>(mutant: Mutant, run: () => Promise<T>): Promise<T> {
    const undo = this.#sandbox.apply(mutant);
    this.#changedFiles.push(mutant.file);
    try {
      return await run();
    } finally {
      undo();
      this.#changedFiles.push(mutant.file);
    }
  }

  /** Runs a test file. Resolves with undefined on timeout. */
  async runTrial(file: string): Promise<TrialResponse | undefined> {
    const child = await this.#ensureStarted();
    const changedFiles = this.#changedFiles.splice(0);
    const pendingResponse = nextMessage<TrialResponse>(child, this.#trialTimeoutMs);
    child.send({ file, changedFiles } satisfies TrialRequest);
    const response = await pendingResponse;
    if (response === undefined) await this.#killProcess();
    return response;
  }

  async close(): Promise<void> {
    await this.#killProcess();
    this.#sandbox.remove();
  }

  async #ensureStarted(): Promise<ChildProcess> {
    if (this.#child !== undefined) return this.#child;
    const execArgv = ['--conditions=@rsl/source', '--import', loader];
    const { folder } = this.#sandbox;
    // A separate process group, so that one signal also kills hung test workers.
    const child = fork(vitestProcessFile, [folder], {
      execArgv,
      cwd: folder,
      env: cleanEnvironment(),
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    const ready = await nextMessage<'ready'>(child, startTimeoutMs);
    if (ready === undefined) throw new Error('vitest did not start');
    this.#child = child;
    return child;
  }

  async #killProcess(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.pid === undefined || child.exitCode !== null) return;
    const exited = new Promise((resolve) => child.once('exit', resolve));
    process.kill(-child.pid, 'SIGKILL');
    await exited;
  }
}

const startTimeoutMs = 60_000;

/** Omits variables that an outer vitest or a build selection may have set. */
const cleanEnvironment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(VITEST|RSL_|NODE_ENV$)/.test(name)),
  );

/** Resolves with the next message, or undefined on timeout. Rejects if the process exits. */
function nextMessage<T>(child: ChildProcess, timeoutMs: number): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const cleanUp = (): void => {
      clearTimeout(timer);
      child.off('message', onMessage).off('exit', onExit);
    };
    const onMessage = (message: T): void => {
      cleanUp();
      resolve(message);
    };
    const onExit = (): void => {
      cleanUp();
      reject(new Error('the vitest process exited unexpectedly'));
    };
    const timer = setTimeout(() => {
      cleanUp();
      resolve(undefined);
    }, timeoutMs);
    child.on('message', onMessage).on('exit', onExit);
  });
}
