/** The closed-loop load that runs during the faults, and the check that its writes survive. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectAndSend } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitUntil } from '../../cluster/deadline.ts';
import type { ServerProcess } from '../../cluster/servers.ts';

type Command = () => Promise<unknown>;

const retryDelayMs = 5;
const keysPerRequest = 1_000;

/** Repeats commands, each in its own loops, and records their outcomes. */
export class Load {
  acknowledged = 0;
  readonly errors: string[] = [];
  /** The latency of the slowest acknowledged command. The caller may reset it. */
  longestMs = 0;
  /** Called for every acknowledgement, with the time at which the command was sent. */
  onAcknowledged: (sentAtMs: number) => void = () => {};
  #isRunning = true;
  readonly #loops: readonly Promise<void>[];

  constructor(commands: readonly Command[], { loopsEach = 1, pauseMs = 0 } = {}) {
    this.#loops = commands.flatMap((command) =>
      Array.from({ length: loopsEach }, () => this.#repeat(command, pauseMs)),
    );
  }

  /** Waits until `count` more commands are acknowledged, unless a command has failed. */
  waitForCommands(count: number): Promise<void> {
    const total = this.acknowledged + count;
    const isDone = (): boolean => this.acknowledged >= total || this.errors.length > 0;
    return waitUntil(`${count} commands`, isDone);
  }

  /** Resolves once every command has an outcome. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    await Promise.all(this.#loops);
  }

  async #repeat(command: Command, pauseMs: number): Promise<void> {
    while (this.#isRunning) {
      const sentAtMs = performance.now();
      try {
        await command();
        this.acknowledged += 1;
        this.longestMs = Math.max(this.longestMs, Math.round(performance.now() - sentAtMs));
        this.onAcknowledged(sentAtMs);
      } catch (error) {
        this.errors.push(String(error));
        await sleep(retryDelayMs);
      }
      if (pauseMs > 0) await sleep(pauseMs);
    }
  }
}

/** Returns a command that `set`s a new key to its own name, and adds the key to `acknowledged`. */
export function writeNewKeys(
  prefix: string,
  acknowledged: string[],
  set: (key: string) => Promise<unknown>,
): Command {
  let count = 0;
  return async () => {
    const key = `${prefix}:${count++}`;
    await set(key);
    acknowledged.push(key);
  };
}

/** Reads the keys through each server, and counts those that do not hold their own name. */
export async function countMissingKeys(
  servers: readonly ServerProcess[],
  keys: readonly string[],
): Promise<number> {
  let missing = 0;
  for (const { endpoint } of servers) {
    for (let offset = 0; offset < keys.length; offset += keysPerRequest) {
      const batch = keys.slice(offset, offset + keysPerRequest);
      const values = await connectAndSend(endpoint, ['MGET', ...batch], hangTimeoutMs);
      if (!Array.isArray(values))
        throw new Error(`unexpected MGET reply: ${JSON.stringify(values)}`);
      missing += batch.filter((key, i) => values[i] !== key).length;
    }
  }
  return missing;
}
