// Runs a Node program in a temporary QEMU virtual machine.
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Only detects a hang. Emulation on a busy machine is slow. */
const timeoutSeconds = 3_600;

const here = fileURLToPath(new URL('.', import.meta.url));
const loader = fileURLToPath(new URL('../../repo/build/run-sources.mjs', import.meta.url));

/** What every virtual machine needs on Debian: programs, and the packages that have them. */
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
  /** What starts it, in this folder; soft-roce.sh gives it an RDMA device. */
  readonly script?: 'run-in-vm.sh' | 'soft-roce.sh';
  /** A program for Node, TypeScript against the production build, and its arguments. */
  readonly guestArgs: readonly string[];
  /** The machine itself: see run-in-vm.sh. */
  readonly environment: Readonly<Record<string, string>>;
  /** Each line that the guest says on stdout, in order. */
  readonly onLine: (line: string) => void;
}

/** Runs a command that is asked to end when the one who started it ends, however that was. */
const endingWithUs = ['setpriv', '--pdeathsig', 'TERM'];

/**
 * Node's CommonJS lexer is WebAssembly. Under emulation, WebAssembly sometimes failed with "memory
 * access out of bounds", likely when V8 replaced its code from another thread. So compile once.
 */
const withLoader = ['--liftoff-only', '--import', loader];

/** A virtual machine that runs one program; it does not outlive this process. */
export class VirtualMachine {
  /** The program's exit code; 124 if it took too long, 137 if the machine was killed. */
  readonly exitCode: Promise<number>;
  readonly #folder = mkdtempSync(join(tmpdir(), 'rsl-machine-'));

  constructor({ script = 'run-in-vm.sh', guestArgs, environment, onLine }: VirtualMachineOptions) {
    // The emulator writes to pipes of the shell; it refuses the sockets that Node makes of pipes.
    const throughPipes = ['-o', 'pipefail', '-c', '"$@" 2> >(cat >&2) | cat', 'bash'];
    const compiling = guestArgs[0]?.endsWith('.ts') === true ? withLoader : [];
    const machine = [...endingWithUs, join(here, script), 'node', ...compiling, ...guestArgs];
    const [setpriv = '', ...rest] = [...endingWithUs, 'bash', ...throughPipes, ...machine];
    const child = spawn(setpriv, rest, {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: {
        ...process.env,
        VM_TIMEOUT: `${timeoutSeconds}`,
        VM_PIDFILE: join(this.#folder, 'pid'),
        ...environment,
      },
    });
    let held = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      const lines = (held + chunk).split('\n');
      held = lines.pop() ?? '';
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

  /** `kill -9`: to the guest it is a power cut. */
  kill(): void {
    process.kill(Number(readFileSync(join(this.#folder, 'pid'), 'utf8')), 'SIGKILL');
  }
}
