/**
 * Runs a short script in a child process, for system calls that can hang and cannot be cancelled.
 * A thread would not do, because Node waits for all of its threads before the process exits.
 */
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { basename } from 'node:path';

/**
 * Makes the helper ignore termination signals. A service manager signals all processes at once, but
 * the parent still uses the helper while shutting down.
 */
const prelude = "for (const name of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(name, () => {});";

/**
 * True if this process runs the standard Node executable. The file name is not enough: Bun,
 * Electron and single executable applications can also be named `node`.
 */
const isPlainNode = (): boolean =>
  /^node(js|-?\d+)?(\.exe)?$/i.test(basename(process.execPath)) &&
  !['bun', 'deno', 'electron'].some((name) => name in process.versions) &&
  !process.getBuiltinModule('node:sea').isSea();

/**
 * Runs the CommonJS `script` in a child process, which does not keep this process alive. The script
 * must exit when its parent exits. Returns undefined if no process can be started. Also returns
 * undefined if the executable is not plain Node, because starting it could run the whole
 * application a second time.
 */
export function startHelperProcess(
  title: string,
  script: string,
  stdio: StdioOptions,
): ChildProcess | undefined {
  const source = `process.title = ${JSON.stringify(title)}; ${prelude} ${script}`;
  const env = { ...process.env, NODE_OPTIONS: '', UV_THREADPOOL_SIZE: '64' };
  const options = { stdio, env, cwd: '/', detached: true, windowsHide: true };
  try {
    if (!isPlainNode()) return undefined;
    const child = spawn(process.execPath, ['--input-type=commonjs', '-e', source], options);
    child.on('error', () => {}); // A failed start leaves `pid` undefined.
    child.unref();
    return child.pid === undefined ? undefined : child;
  } catch {
    return undefined; // Node's permission model forbids child processes.
  }
}
