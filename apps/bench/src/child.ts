/** Starts child processes of this program and calls their functions over the IPC channel. */
import { type ChildProcess, fork } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { type BirpcReturn, createBirpc } from 'birpc';
import { type Probe, probeFunctions } from './processes/probe.ts';

/** The hidden subcommand that starts a child: `rsl-bench child <role> [setup]`. */
export const childCommand = 'child';

/** The entry point of this program, with the symbolic link in node_modules/.bin resolved. */
export const programPath = (): string => realpathSync(process.argv[1] ?? '');

/**
 * Without this flag, allocating buffers while the heap is almost empty makes V8 run a full GC
 * several times per second. See "Memory" in docs/guide/operations.md.
 */
export const largeOldSpaceFlag = '--initial-old-space-size=512';

export interface ChildOptions {
  /** Passed to the child as JSON on its command line. */
  readonly setup?: object;
  /** Node flags to add to those of this process. Defaults to `largeOldSpaceFlag`. */
  readonly nodeFlags?: readonly string[];
  /** The path of the script to run. Defaults to this program. */
  readonly program?: string;
  /** A program and its arguments, such as `nsenter`, that replaces itself with the child. */
  readonly launcher?: readonly string[];
}

/** A child process that serves the functions `F` over RPC. See child-roles.ts for the roles. */
export class ChildRpc<F extends object> {
  /** The child's functions. Calls have no timeout, and reject if the child exits or has exited. */
  readonly rpc: BirpcReturn<F, object>;
  /** The functions that every child has. */
  readonly probe: Probe;
  wasKilled = false;
  readonly #process: ChildProcess;
  readonly #exited: Promise<void>;
  #exitError: Error | undefined;

  constructor(role: string, options: ChildOptions = {}) {
    const { nodeFlags = [largeOldSpaceFlag], program = programPath(), setup = {} } = options;
    const [execPath, ...launcherArgs] = [...(options.launcher ?? []), process.execPath];
    const child = fork(program, [childCommand, role, JSON.stringify(setup)], {
      execPath,
      execArgv: [...launcherArgs, ...process.execArgv, ...nodeFlags],
      serialization: 'advanced',
    });
    this.#process = child;
    this.rpc = createBirpc<F, object>(
      {},
      {
        post: (message: object) => {
          if (this.#exitError !== undefined) throw this.#exitError;
          // Ignore send errors: the child has exited, so the exit handler rejects the call.
          child.send(message, () => {});
        },
        on: (receive) => void child.on('message', receive),
        deserialize: (reply: Reply<WireError>) => ({
          ...reply,
          e: reply.e && toError(reply.e, role),
        }),
        // Disable birpc's one-minute timeout. Filling or saving a large state can take longer.
        timeout: -1,
      },
    );
    this.probe = this.rpc as unknown as Probe;
    this.#exited = new Promise((resolve) => {
      const fail = (outcome: string): void => {
        const error = new Error(`the ${role} process (pid ${child.pid}) ${outcome}`);
        this.#exitError = error;
        void this.rpc.$rejectPendingCalls(({ reject }) => reject(error));
        resolve();
      };
      child.on('error', ({ message }) => fail(`failed: ${message}`));
      child.on('exit', (code, signal) => fail(`exited with ${signal ?? `code ${code}`}`));
    });
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  /** Sends SIGKILL and waits for the exit. A benchmark has no state that needs a clean shutdown. */
  async kill(): Promise<void> {
    this.wasKilled = true;
    this.#process.kill('SIGKILL');
    await this.#exited;
  }
}

/** Serves `functions` to the parent process. This process exits when the parent exits. */
export function serveRpc(functions: object): void {
  createBirpc<object, object>(Object.assign(functions, probeFunctions), {
    post: (message: object) => void process.send?.(message),
    on: (receive) => void process.on('message', receive),
    serialize: (reply: Reply<unknown>) => ({ ...reply, e: reply.e && serializeError(reply.e) }),
    bind: 'functions',
  });
  process.on('disconnect', () => process.exit(0));
  // The parent may have exited while this process was loading.
  if (!process.connected) process.exit(0);
}

/** birpc puts the error of a failed call in the field `e` of its reply. */
interface Reply<E> {
  readonly e?: E;
}

/** Structured cloning drops an error's `code`, so errors are sent in this form. */
interface WireError {
  readonly text: string;
  readonly code?: string;
}

function serializeError(error: unknown): WireError {
  if (!(error instanceof Error)) return { text: String(error) };
  const { code } = error as { code?: unknown };
  if (typeof code !== 'string' || !code.startsWith('RSL_')) return { text: `${error.stack}` };
  return { text: error.message, code };
}

function toError({ code, text }: WireError, role: string): Error {
  if (code === undefined) return new Error(`${role}: ${text}`);
  return Object.assign(new Error(text), { code });
}
