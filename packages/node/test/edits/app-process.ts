/** Runs the edited application in a process of its own, on the production build. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { withInternalOptions } from '@rsl/core/internal';
import { onTestFinished } from 'vitest';
import { connect, silentLogger } from '../../src/index.ts';
import { type Files, log, type TestApp } from '../test-app.ts';
import type { PayingClient } from './edits.ts';

/** Prints the process ID once the node has started. Member 1 creates the group. */
const main = `
import { startNode } from '@rsl/node';
import { machine } from './machine.js';
const node = await startNode({ machine, ...JSON.parse(process.argv[2]) });
console.log(process.pid);
if (node.status().self === 1 && node.status().configuration === 0) await node.createGroup();`;

export const filesOf = (sources: Files, extension: 'js' | 'ts'): Files =>
  Object.fromEntries(Object.entries(sources).map(([name, text]) => [`${name}.${extension}`, text]));

export const withMain = (sources: Files): Files => ({ ...sources, main });

export function spawnApp(app: TestApp, args: readonly string[], options: object) {
  const child = spawn(process.execPath, [...args, JSON.stringify({ ...options, log })], {
    cwd: app.folder,
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  let stderr = '';
  child.stderr.on('data', (bytes) => (stderr += String(bytes)));
  const closed = once(child, 'close');
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  async function stop(signal: NodeJS.Signals): Promise<void> {
    const hadExited = child.exitCode !== null;
    child.kill(signal);
    await closed;
    if (hadExited) throw new Error(`the process has exited by itself: ${stderr}`);
  }
  onTestFinished(() => stop('SIGTERM'));
  /** Resolves with the ID of the next process that has started a node. */
  async function started(): Promise<number> {
    for (let line = await lines.next(); line.done !== true; line = await lines.next())
      if (/^\d+$/.test(line.value)) return Number(line.value);
    throw new Error(`the process has exited: ${stderr}`);
  }
  return { started, stop };
}

/** A client of a single address stays with that node, instead of moving to the leader. */
export function connectTo(...addresses: string[]): PayingClient {
  const quickRetries = withInternalOptions({ timings: { retryMsMax: 100 } });
  const place = addresses.length === 1 ? 'any' : 'leader';
  const client = connect({ addresses, connectTo: place, ...quickRetries, logger: silentLogger });
  onTestFinished(() => client.close());
  return client as unknown as PayingClient;
}
