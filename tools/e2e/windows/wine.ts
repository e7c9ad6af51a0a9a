/** Runs programs on the Windows build of Node, under Wine. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import pWaitFor from 'p-wait-for';
import { run } from '../../repo/packages/tarballs.ts';
import { cachedFolder } from '../../repo/runtimes/install.ts';

export const nodeVersion = '26.10.0';
const preload = fileURLToPath(new URL('./work-around-wine.cjs', import.meta.url));
/** Only ends a run that hangs. */
const timeout = 300_000;

/** Adds the Windows build of esbuild's program to a project that npm has installed on Linux. */
export function installEsbuild(project: string): void {
  const version = run('node', ['-p', 'require("esbuild").version'], project).trim();
  run('npm', ['install', '--no-audit', '--force', `@esbuild/win32-x64@${version}`], project);
  // Wine 8 lacks the function that gives Go programs their random seeds. Bundling needs none, so
  // call a function that only returns a success.
  const file = join(project, 'node_modules/@esbuild/win32-x64/esbuild.exe');
  const toUtf16 = (text: string): string => Buffer.from(text, 'utf16le').toString('latin1');
  const patched = readFileSync(file, 'latin1')
    .replace(toUtf16('bcryptprimitives.dll'), (old) =>
      toUtf16('kernel32.dll').padEnd(old.length, '\0'),
    )
    .replaceAll('ProcessPrng', (old) => 'GetACP'.padEnd(old.length, '\0'));
  writeFileSync(file, patched, 'latin1');
}

export class WindowsProcess {
  readonly exited: Promise<number | null>;
  readonly kill: () => Promise<unknown>;
  readonly #outputFile: string;
  #hasExited = false;

  /** The output goes to a file, because under Wine, Node cannot write to a pipe of Linux. */
  constructor(args: readonly string[], cwd: string, env: NodeJS.ProcessEnv, outputFile: string) {
    const output = openSync(outputFile, 'a');
    const child = spawn('wine', args, { cwd, env, stdio: ['ignore', output, output], timeout });
    closeSync(output);
    this.#outputFile = outputFile;
    this.exited = once(child, 'exit').then(([code]) => {
      this.#hasExited = true;
      return code as number | null;
    });
    this.kill = () => {
      child.kill('SIGKILL');
      return this.exited;
    };
  }

  /** Both stdout and stderr. */
  get output(): string {
    return readFileSync(this.#outputFile, 'utf8');
  }

  /** Waits until the output matches, and returns the match. Fails if the process exits first. */
  async waitFor(pattern: RegExp): Promise<RegExpExecArray> {
    await pWaitFor(() => this.#hasExited || pattern.test(this.output), { interval: 100 });
    return pattern.exec(this.output) ?? assert.fail(`expected ${pattern}, got:\n${this.output}`);
  }
}

export class Wine {
  readonly #folder: string;
  readonly #env: NodeJS.ProcessEnv;
  readonly #node: string;
  readonly #processes: WindowsProcess[] = [];
  #processCount = 0;

  /** Sets up a Windows 10 in `folder`. */
  constructor(folder: string) {
    this.#folder = folder;
    this.#env = { ...process.env, WINEPREFIX: join(folder, 'wine'), WINEDEBUG: '-all' };
    const installation = cachedFolder(`nodejs-${nodeVersion}-win-64`, (prefix) => {
      const source = ['--platform', 'win-64', '-c', 'conda-forge', `nodejs=${nodeVersion}`];
      run('micromamba', ['create', '-q', '-y', '-p', prefix, ...source], folder);
    });
    this.#node = join(installation, 'node.exe');
    const options = { env: this.#env, stdio: 'ignore', timeout } as const;
    assert.equal(spawnSync('wine', ['winecfg', '-v', 'win10'], options).status, 0);
  }

  start(cwd: string, ...args: string[]): WindowsProcess {
    const outputFile = join(this.#folder, `output-${(this.#processCount += 1)}`);
    const flags = ['--disable-warning=ExperimentalWarning', '--require', `Z:${preload}`];
    const command = [this.#node, ...flags, ...args];
    const started = new WindowsProcess(command, cwd, this.#env, outputFile);
    this.#processes.push(started);
    return started;
  }

  /** Runs a program that must succeed, and returns its output. */
  async run(cwd: string, ...args: string[]): Promise<string> {
    const started = this.start(cwd, ...args);
    assert.equal(await started.exited, 0, started.output);
    return started.output;
  }

  async killAll(): Promise<void> {
    await Promise.all(this.#processes.splice(0).map(({ kill }) => kill()));
  }

  close(): void {
    for (const option of ['--kill', '--wait'])
      spawnSync('wineserver', [option], { env: this.#env });
  }
}
