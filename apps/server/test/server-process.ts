/** Runs `rsl-server` as a child process, and collects its output and log lines. */
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { type AdminConnection, connectAdmin } from '@rsl/node';

/** Selects between the sources and a built bundle, which starts faster. */
const { RSL_BUILD = 'source', RSL_PROGRAMS: build = RSL_BUILD } = process.env;
const program =
  build === 'source'
    ? [...process.execArgv, pathOf('../src/main.ts')]
    : [`--conditions=${build}`, pathOf(`../dist/${build}/main.js`)];

function pathOf(file: string): string {
  return fileURLToPath(new URL(file, import.meta.url));
}

export function spawnServer(
  args: readonly string[],
  stdio: StdioOptions,
  wrapper: readonly string[] = [],
): ChildProcess {
  const [file = '', ...rest] = [...wrapper, process.execPath, ...program, ...args];
  return spawn(file, rest, { stdio });
}

type LogLine = Readonly<Record<string, unknown>>;

export class ServerProcess {
  readonly lines: LogLine[] = [];
  readonly exitCode: Promise<number | null>;
  output = '';
  readonly #child: ChildProcess;
  #stderr = '';
  #onLine: () => void = () => undefined;

  /** An array among `args` is a command that runs the server, such as `prlimit`. */
  constructor(...args: readonly (string | readonly string[])[]) {
    const wrapper = args.filter((arg) => typeof arg !== 'string').flat();
    const words = args.filter((arg) => typeof arg === 'string');
    this.#child = spawnServer(words, ['ignore', 'pipe', 'pipe'], wrapper);
    this.#child.stderr?.on('data', (bytes) => {
      this.#stderr += String(bytes);
    });
    if (this.#child.stdout !== null) {
      createInterface(this.#child.stdout).on('line', (line) => {
        this.output += `${line}\n`;
        if (line.startsWith('{"')) this.lines.push(JSON.parse(line));
        this.#onLine();
      });
    }
    this.exitCode = once(this.#child, 'close').then(([code]) => {
      this.#onLine();
      return code as number | null;
    });
  }

  /** Waits for the process to exit, and returns its stderr. */
  async waitForStderr(): Promise<string> {
    await this.exitCode;
    return this.#stderr;
  }

  /** Returns the first log line with this `event`. Throws if the process exits without one. */
  async waitForEvent(name: string): Promise<LogLine> {
    while (true) {
      const line = this.lines.find(({ event }) => event === name);
      if (line !== undefined) return line;
      if (this.#child.exitCode !== null) {
        throw new Error(`the server exited without logging ${name}: ${this.#stderr}`);
      }
      await new Promise<void>((resolve) => {
        this.#onLine = resolve;
      });
    }
  }

  async clientPort(): Promise<number> {
    const { clients } = await this.waitForEvent('ready');
    return Number(String(clients).split(':').at(-1));
  }

  /** The address for the subcommands. */
  async address(): Promise<string> {
    return String((await this.waitForEvent('ready'))['address']);
  }

  readonly call: AdminConnection['call'] = async (name, args) => {
    const group = String((await this.waitForEvent('ready'))['group']);
    const node = await connectAdmin({ address: await this.address(), group });
    return node.call(name, args, { timeoutMs: 60_000 }).finally(() => node.close()) as never;
  };

  /** Creates the group of this server's `--members`, as `rsl-server create-group` does. */
  async createGroup(): Promise<this> {
    await this.call('group.create');
    return this;
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }
}
