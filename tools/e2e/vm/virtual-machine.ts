/** Runs a Node program in a temporary QEMU virtual machine. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** A generous limit that only serves to detect a hang. Emulation on a busy machine is slow. */
const timeoutSeconds = 3_600;

const here = fileURLToPath(new URL('.', import.meta.url));
const loader = fileURLToPath(new URL('../../repo/build/run-sources.mjs', import.meta.url));

/** The programs that every virtual machine needs, and the Debian packages that provide them. */
export const requiredVmPrograms: Readonly<Record<string, string>> = {
  'qemu-system-x86_64': 'qemu-system-x86',
  busybox: 'busybox-static',
  modprobe: 'kmod',
  cpio: 'cpio',
  python3: 'python3',
  ip: 'iproute2',
  setpriv: 'util-linux',
};

export interface VirtualMachineOptions {
  /** The launcher script in this folder. Defaults to run-in-vm.sh; soft-roce.sh adds RDMA. */
  readonly script?: 'run-in-vm.sh' | 'soft-roce.sh';
  /** A Node program and its arguments. A TypeScript file runs against the production build. */
  readonly guestArgs: readonly string[];
  /** The VM_* variables that configure the machine; see run-in-vm.sh. */
  readonly environment: Readonly<Record<string, string>>;
  /** Called with each line of the guest's stdout, in order. */
  readonly onLine: (line: string) => void;
}

/** A command prefix that makes the command receive SIGTERM when its parent exits for any reason. */
const exitWithParent = ['setpriv', '--pdeathsig', 'TERM'];

/**
 * Node's CommonJS lexer is WebAssembly, which under emulation can fail with "memory access out of
 * bounds", probably when V8 recompiles it on another thread. --liftoff-only disables recompilation.
 */
const loaderArgs = ['--liftoff-only', '--import', loader];

/** A virtual machine that runs one program; it does not outlive this process. */
export class VirtualMachine {
  /** The program's exit code; 124 on timeout, 137 if the machine was killed. */
  readonly exitCode: Promise<number>;
  readonly #folder = mkdtempSync(join(tmpdir(), 'rsl-machine-'));

  constructor({ script = 'run-in-vm.sh', guestArgs, environment, onLine }: VirtualMachineOptions) {
    // Node's stdio pipes are sockets, which QEMU rejects, so route the output through real pipes.
    const pipeArgs = ['-o', 'pipefail', '-c', '"$@" 2> >(cat >&2) | cat', 'bash'];
    const nodeArgs = guestArgs[0]?.endsWith('.ts') === true ? loaderArgs : [];
    const vmCommand = [...exitWithParent, join(here, script), 'node', ...nodeArgs, ...guestArgs];
    const [setpriv = '', ...args] = [...exitWithParent, 'bash', ...pipeArgs, ...vmCommand];
    const child = spawn(setpriv, args, {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: {
        ...process.env,
        VM_TIMEOUT: `${timeoutSeconds}`,
        VM_PIDFILE: join(this.#folder, 'pid'),
        ...environment,
      },
    });
    let partialLine = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      const lines = (partialLine + chunk).split('\n');
      partialLine = lines.pop() ?? '';
      for (const line of lines) onLine(line);
    });
    this.exitCode = new Promise((resolve, reject) => {
      child.on('error', reject);
      child.on('close', (code) => {
        rmSync(this.#folder, { recursive: true });
        resolve(code ?? 125);
      });
    });
  }

  /** Sends SIGKILL to QEMU, which the guest experiences as a power cut. */
  kill(): void {
    process.kill(Number(readFileSync(join(this.#folder, 'pid'), 'utf8')), 'SIGKILL');
  }
}
