/** Starts member.ts as a child process, and sends it one request at a time. */
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { MemberOptions, Requests } from './member.ts';

const launcher = fileURLToPath(new URL('../combinations/launch.mjs', import.meta.url));

export class MemberProcess {
  readonly #child: ChildProcess;
  readonly #exited: Promise<Error>;
  /** Resolves once the member has started. */
  readonly started: Promise<unknown>;

  constructor(options: MemberOptions) {
    this.#child = fork(launcher, ['../swap/member.ts', JSON.stringify(options)], {
      // Under emulation, the loader needs --liftoff-only; see virtual-machine.ts.
      execArgv: ['--liftoff-only'],
      serialization: 'advanced',
    });
    this.#exited = new Promise((resolve) => {
      this.#child.once('exit', (code, signal) => {
        resolve(new Error(`member ${options.id} exited with ${code ?? signal}`));
      });
    });
    this.started = this.#nextReply();
  }

  call<Name extends keyof Requests>(name: Name, ...argument: Parameters<Requests[Name]>) {
    this.#child.send([name, ...argument]);
    return this.#nextReply() as ReturnType<Requests[Name]>;
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exited;
  }

  #nextReply(): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#child.once('message', ({ result }: { result: unknown }) => resolve(result));
      void this.#exited.then(reject);
    });
  }
}
