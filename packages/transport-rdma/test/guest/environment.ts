import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Device } from './device.ts';

const messages = 20;
/** Only detects a hang. */
const timeout = 300_000;
const run = promisify(execFile);

/** Programs of others talk over the device: if they cannot, no failure of ours means anything. */
export async function testEnvironment({ host, name }: Device): Promise<string> {
  const manager = ['-a', host, '-C', `${messages}`, '-v'];
  await talk('rping', ['-s', ...manager], ['-c', ...manager]);
  const verbs = ['-d', name, '-g', '1', '-n', `${messages}`, '-s', '4096'];
  await talk('ibv_rc_pingpong', verbs, [...verbs, host]);
  return `rping and ibv_rc_pingpong have exchanged ${messages} messages each`;
}

async function talk(
  program: string,
  serverArguments: readonly string[],
  clientArguments: readonly string[],
): Promise<void> {
  const server = run(program, serverArguments, { timeout });
  await Promise.all([server, enter(program, clientArguments)]);
}

/** Nothing says when a server listens, so its client tries until it is let in. */
async function enter(program: string, clientArguments: readonly string[]): Promise<void> {
  const giveUpMs = performance.now() + timeout;
  for (;;) {
    try {
      await run(program, clientArguments, { timeout });
      return;
    } catch (error) {
      if (performance.now() > giveUpMs) throw error;
      await delay(100);
    }
  }
}
