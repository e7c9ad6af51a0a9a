/** The programs from conda-forge that the deploy suite uses, and ways to run a program. */
import assert from 'node:assert/strict';
import { type ExecFileOptions, execFile } from 'node:child_process';
import { join } from 'node:path';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { installFromCondaForge } from '../../repo/runtimes/install.ts';

const versions = {
  'kubernetes-server': '1.34.3',
  'kubernetes-client': '1.34.3',
  etcd: '3.4.16',
  coredns: '1.8.4',
  'docker-compose': '5.5.1',
};

/** Installs the programs. Returns the folders to put on the PATH. */
export const installPrograms = (): string[] =>
  Object.entries(versions).map(([name, version]) =>
    join(installFromCondaForge(name, version), 'bin'),
  );

export interface Outcome {
  readonly isSuccess: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

type Options = Pick<ExecFileOptions, 'cwd' | 'env' | 'timeout'> & { readonly input?: string };

export function runToEnd(command: readonly string[], options: Options = {}): Promise<Outcome> {
  const [program = '', ...args] = command;
  return new Promise((resolve) => {
    const limited = { timeout: hangTimeoutMs, ...options };
    const child = execFile(program, args, limited, (error, stdout, stderr) =>
      resolve({ isSuccess: error === null, stdout, stderr: error?.message ?? stderr }),
    );
    child.stdin?.end(options.input);
  });
}

/** Returns the standard output. Throws if the command has failed. */
export function outputOf({ isSuccess, stderr, stdout }: Outcome): string {
  assert(isSuccess, stderr + stdout);
  return stdout;
}

export const run = async (command: readonly string[], options?: Options): Promise<string> =>
  outputOf(await runToEnd(command, options));
