import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const here = fileURLToPath(new URL('.', import.meta.url));
const loader = fileURLToPath(new URL('../../repo/build/run-sources.mjs', import.meta.url));

/** What every virtual machine needs on Debian: programs, and the packages that have them. */
export const machinePrograms: Readonly<Record<string, string>> = {
  'qemu-system-x86_64': 'qemu-system-x86',
  busybox: 'busybox-static',
  modprobe: 'kmod',
  cpio: 'cpio',
  python3: 'python3',
  ip: 'iproute2',
  setpriv: 'util-linux',
};

/** Why this machine can run no virtual one, with what to install; undefined if it can. */
export function whyNoMachine(programs: Readonly<Record<string, string>>): string | undefined {
  const missing = Object.entries(programs).filter(([program]) => !isThere(program));
  if (missing.length === 0) return undefined;
  const what = missing.map(([program, name]) => `${program} (apt-get install ${name})`).join(', ');
  return `no virtual machine without ${what}`;
}

function isThere(program: string): boolean {
  const env = { ...process.env, PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  try {
    execFileSync('sh', ['-c', `command -v ${program}`], { stdio: 'ignore', env });
    return true;
  } catch {
    return false;
  }
}

export interface MachineOptions {
  /** What starts it, in this folder; soft-roce.sh gives it an RDMA device. */
  readonly script?: 'run-in-vm.sh' | 'soft-roce.sh';
  /** A program for Node, TypeScript against the production build, and its arguments. */
  readonly guest: readonly string[];
  /** The machine itself: see run-in-vm.sh. */
  readonly environment: Readonly<Record<string, string>>;
  /** Each line that the guest says on stdout, in order. */
  readonly onLine: (line: string) => void;
}

/** Runs a command that is asked to end when the one who started it ends, however that was. */
const endingWithUs = ['setpriv', '--pdeathsig', 'TERM'];

/**
 * The loader's lexer is WebAssembly. Under emulation it now and then ended with "memory access out
 * of bounds", likely when V8 swapped its code from another thread: so that is compiled only once.
 */
const withLoader = ['--liftoff-only', '--import', loader];

/** A virtual machine that runs one program; it does not outlive this process. */
export class Machine {
  /** The program's exit code; 124 if it took too long, 137 if the machine was killed. */
  readonly ended: Promise<number>;
  readonly #folder = mkdtempSync(join(tmpdir(), 'rsl-machine-'));

  constructor({ script = 'run-in-vm.sh', guest, environment, onLine }: MachineOptions) {
    // The emulator writes to pipes of the shell; it refuses the sockets that Node makes of pipes.
    const throughPipes = ['-o', 'pipefail', '-c', '"$@" 2> >(cat >&2) | cat', 'bash'];
    const compiling = guest[0]?.endsWith('.ts') === true ? withLoader : [];
    const machine = [...endingWithUs, join(here, script), 'node', ...compiling, ...guest];
    const [setpriv = '', ...rest] = [...endingWithUs, 'bash', ...throughPipes, ...machine];
    const child = spawn(setpriv, rest, {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, VM_PIDFILE: join(this.#folder, 'pid'), ...environment },
    });
    let held = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
      const lines = (held + chunk).split('\n');
      held = lines.pop() ?? '';
      for (const line of lines) onLine(line);
    });
    this.ended = new Promise((resolve, reject) => {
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
