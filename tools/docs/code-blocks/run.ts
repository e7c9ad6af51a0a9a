/** Runs the programs of one page in order, against the production build. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../repo/conventions/all-files.ts';
import { type Block, isProgram, locate, messageOf } from './blocks.ts';

/** Only detects a hang. */
const timeoutMs = 180_000;
const tsx = ['node', '--import', 'tsx'];

class Program {
  readonly child: ChildProcess;
  readonly closed: Promise<unknown>;
  stdout = '';
  #stderr = '';

  constructor(cwd: string, [program = '', ...args]: readonly string[], channel: 'ipc' | 'ignore') {
    this.child = spawn(program, args, {
      cwd,
      stdio: ['ignore', 'pipe', 'pipe', channel],
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
    });
    this.child.stdout?.setEncoding('utf8').on('data', (text) => (this.stdout += text));
    this.child.stderr?.setEncoding('utf8').on('data', (text) => (this.#stderr += text));
    this.closed = once(this.child, 'close');
  }

  describeExit(): string {
    const { exitCode, killed, signalCode } = this.child;
    const end = killed ? `ran for ${timeoutMs} ms` : `exited with ${exitCode ?? signalCode}`;
    return `${end}\n${this.stdout}${this.#stderr.slice(-3_000)}`;
  }
}

/** Stops at the first problem, because a program may depend on the ones before it. */
export async function runPage(folder: string, blocks: readonly Block[]): Promise<string[]> {
  const servers: Program[] = [];
  let stdout: string | undefined;
  try {
    for (const block of blocks) {
      try {
        if (block.run?.[0] === 'server') await startServers(folder, block, servers);
        else if (isProgram(block)) stdout = await runProgram(folder, block);
        else if (block.isOutput && block.code !== stdout) {
          throw new Error(`the preceding program printed something else:\n${stdout ?? ''}`);
        }
        const dead = servers.find(({ child }) => (child.exitCode ?? child.signalCode) !== null);
        if (dead !== undefined) throw new Error(`a server ${dead.describeExit()}`);
      } catch (error) {
        return [`${locate(block)}: ${messageOf(error)}`];
      }
    }
    return [];
  } finally {
    for (const { child } of servers) child.kill('SIGKILL');
    await Promise.all(servers.map(({ closed }) => closed));
  }
}

/** A server has started once its top-level code has finished. */
async function startServers(folder: string, block: Block, servers: Program[]): Promise<void> {
  const command = [...tsx, join(import.meta.dirname, 'serve.mjs'), join(folder, block.file)];
  const [, ...args] = block.run ?? [];
  const commands =
    args.length === 0 ? [command] : args.map((arg) => [...command, ...arg.split('+')]);
  const added = commands.map((words) => new Program(folder, words, 'ipc'));
  servers.push(...added);
  const started = Promise.all(added.map(({ child }) => once(child, 'message')));
  await Promise.race([started, ...added.map(({ closed }) => closed)]);
}

async function runProgram(folder: string, block: Block): Promise<string> {
  const program = new Program(folder, prepareCommand(folder, block), 'ignore');
  await program.closed;
  if (program.child.exitCode !== 0) throw new Error(`the program ${program.describeExit()}`);
  return program.stdout;
}

function prepareCommand(folder: string, { code, file, language }: Block): string[] {
  if (language === 'sh') {
    // `rsl-server` has every subcommand of `rsl`.
    const script = code.replace(/(npx rsl|(npx )?(@rsl\/|rsl-)server)(?= )/g, () => 'node "$0"');
    return ['bash', '-ec', script, join(root, 'apps/server/dist/production/main.js')];
  }
  if (!code.includes("from 'vitest'")) return language === 'js' ? ['node', file] : [...tsx, file];
  const test = `{ include: ['${file}'], server: { deps: { external: [/dist.production/] } } }`;
  const config = `process.env.NODE_ENV = 'production'; export default { test: ${test} };`;
  writeFileSync(join(folder, 'vitest.config.mjs'), config);
  return ['node', join(root, 'node_modules/vitest/vitest.mjs'), 'run'];
}
