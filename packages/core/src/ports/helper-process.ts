/**
 * Runs a short script in a child process, for system calls that can hang and cannot be cancelled.
 * A thread would not do, because Node waits for all of its threads before the process exits.
 */
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { basename } from 'node:path';

/** A service manager signals all processes at once. The helper must outlast its parent. */
const prelude = "for (const name of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(name, () => {});";

/**
 * Starts the CommonJS `script`, which must end once its parent has. The helper does not keep this
 * process alive. Returns undefined if no process can be started, or if the executable is not plain
 * Node, in which case starting it could run the whole application a second time.
 */
export function startHelperProcess(
  title: string,
  script: string,
  stdio: StdioOptions,
): ChildProcess | undefined {
  if (!/^node(js|\d+)?(\.exe)?$/i.test(basename(process.execPath))) return undefined;
  const source = `process.title = ${JSON.stringify(title)}; ${prelude} ${script}`;
  const env = { ...process.env, NODE_OPTIONS: '', UV_THREADPOOL_SIZE: '64' };
  const options = { stdio, env, cwd: '/', detached: true, windowsHide: true };
  try {
    const child = spawn(process.execPath, ['--input-type=commonjs', '-e', source], options);
    child.on('error', () => {}); // A failed start leaves `pid` undefined.
    child.unref();
    return child.pid === undefined ? undefined : child;
  } catch {
    return undefined; // Node's permission model forbids child processes.
  }
}
