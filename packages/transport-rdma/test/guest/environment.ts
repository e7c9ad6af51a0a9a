/** Checks the device with standard tools. If they fail, the other results are meaningless. */
import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Device } from './device.ts';

const messages = 20;
/** Only detects a hang. */
const timeout = 300_000;
const run = promisify(execFile);

export async function testEnvironment({ host, name }: Device): Promise<string> {
  const rpingArgs = ['-a', host, '-C', `${messages}`, '-v'];
  await runServerAndClient('rping', ['-s', ...rpingArgs], ['-c', ...rpingArgs]);
  const pingpongArgs = ['-d', name, '-g', '1', '-n', `${messages}`, '-s', '4096'];
  await runServerAndClient('ibv_rc_pingpong', pingpongArgs, [...pingpongArgs, host]);
  return `rping and ibv_rc_pingpong exchanged ${messages} messages each`;
}

async function runServerAndClient(
  program: string,
  serverArguments: readonly string[],
  clientArguments: readonly string[],
): Promise<void> {
  const server = run(program, serverArguments, { timeout });
  await Promise.all([server, runClient(program, clientArguments)]);
}

/** The servers do not signal when they are listening, so the client retries until it succeeds. */
async function runClient(program: string, clientArguments: readonly string[]): Promise<void> {
  const deadlineMs = performance.now() + timeout;
  for (;;) {
    try {
      await run(program, clientArguments, { timeout });
      return;
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
      await delay(100);
    }
  }
}
