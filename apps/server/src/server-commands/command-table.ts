/** The table of every command that a client may send. */
import { equalsIgnoreCase } from '../args.ts';
import { stateCommands } from '../state-commands/state-commands.ts';
import { aclCommand, loginCommands } from './authentication.ts';
import { clientCommand } from './client.ts';
import type { RedisCommand } from './command-types.ts';
import { configCommand } from './config.ts';
import { connectionCommands, slotCommand } from './connection-commands.ts';
import { discoveryCommands } from './discovery.ts';
import { infoCommands } from './info.ts';
import { commandCommand } from './introspection.ts';
import { snapshotCommands } from './snapshots.ts';
import { subscriptionCommands } from './subscriptions.ts';
import { transactionCommands } from './transactions.ts';

const bucketCount = 256;

/** Looks up a command by the bytes of its name, ignoring case, without allocating a string. */
class CommandTable {
  readonly all: readonly RedisCommand[];
  readonly #buckets: { readonly upperCaseName: string; readonly command: RedisCommand }[][] = [];

  constructor(commands: readonly RedisCommand[]) {
    this.all = commands;
    for (let i = 0; i < bucketCount; i++) this.#buckets.push([]);
    for (const command of commands) {
      const upperCaseName = command.name.toUpperCase();
      const bytes = Buffer.from(upperCaseName);
      this.#buckets[bucketOf(bytes, 0, bytes.length)]?.push({ upperCaseName, command });
    }
  }

  find(bytes: Uint8Array, start: number, end: number): RedisCommand | undefined {
    const bucket = this.#buckets[bucketOf(bytes, start, end)] ?? [];
    for (const { upperCaseName, command } of bucket) {
      if (equalsIgnoreCase(bytes, start, end, upperCaseName)) return command;
    }
    return undefined;
  }
}

/** Hashes a name case-insensitively, by masking out the bit that marks lower case in ASCII. */
function bucketOf(bytes: Uint8Array, start: number, end: number): number {
  const hashedEnd = Math.min(end, start + 32);
  let hash = end - start;
  for (let i = start; i < hashedEnd; i++) hash = (hash * 31 + ((bytes[i] as number) & 0xdf)) | 0;
  return hash & (bucketCount - 1);
}

export const allCommands = new CommandTable([
  ...stateCommands,
  ...transactionCommands,
  ...subscriptionCommands,
  ...connectionCommands,
  ...loginCommands,
  aclCommand,
  slotCommand,
  ...infoCommands,
  ...discoveryCommands,
  ...snapshotCommands,
  clientCommand,
  commandCommand,
  configCommand,
]);
