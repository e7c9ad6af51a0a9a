/** Measures the CPU time of a whole process of Node, such as the command `rsl`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { programPath } from '../child.ts';
import { rslCommandPath } from '../rsl-command.ts';
import type { Section } from './section.ts';
import type { Meter, Sample } from './timing.ts';

/** Runs in the measured process, and writes its CPU time to file descriptor 3. */
const probe = `
if (require('node:worker_threads').isMainThread) {
  process.on('exit', () => {
    const { system, user } = process.cpuUsage();
    require('node:fs').writeSync(3, String(system + user));
  });
  if (process.channel) process.on('disconnect', () => process.exit(1)).channel.unref();
}`;

/** Turns what a process has printed into the result of its sample. */
type Observe = (stdout: string) => unknown;

export interface RunningProgram {
  readonly child: ChildProcess;
  /** The result is what the process has printed. Rejects unless the exit code is 0. */
  readonly exited: Promise<Sample>;
}

/** A process that does not end by itself needs `isService`, so that it ends with this one. */
export function startProgram(
  section: Section,
  args: readonly string[],
  { isService = false } = {},
): RunningProgram {
  const probeFile = `${section.newPath()}.cjs`;
  writeFileSync(probeFile, probe);
  const child = spawn(process.execPath, ['--require', probeFile, ...args], {
    cwd: dirname(programPath()), // A script can then import the dependencies of this package.
    stdio: ['ignore', 'pipe', 'pipe', 'pipe', isService ? 'ipc' : 'ignore'],
  });
  const outputs = Promise.all([1, 2, 3].map((fd) => text(child.stdio[fd] as Readable)));
  const exited = Promise.all([outputs, once(child, 'exit')]).then(([output, [code]]) => {
    const [stdout, stderr, usedUs] = output;
    if (code !== 0) throw new Error(`the process has exited with code ${code}: ${stderr}`);
    return { cost: Number(usedUs), result: stdout };
  });
  return { child, exited };
}

const program =
  (section: Section, args: readonly string[], observe: Observe): Meter =>
  async () => {
    const { cost, result } = await startProgram(section, args).exited;
    return { cost, result: await observe(result as string) };
  };

export const rsl = (section: Section, args: readonly string[], observe: Observe): Meter =>
  program(section, [rslCommandPath(), ...args], observe);

/** Runs CommonJS code, which has Node's modules as variables. The result is its trimmed output. */
export const script = (section: Section, code: string): Meter =>
  program(section, ['--eval', code], (stdout) => stdout.trim());

/** Like `script`, for the code of an ES module. */
export const moduleScript = (section: Section, code: string): Meter =>
  program(section, ['--input-type=module', '--eval', code], (stdout) => stdout.trim());

/** Returns a string as a literal for the code of a script. */
export const quote = (value: string): string => JSON.stringify(value);
