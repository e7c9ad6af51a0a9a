/** Defines the subcommands that use the group's machine: `call`, `query` and `watch`. */
import { inspect } from 'node:util';
import { InvalidOptionError } from '@rsl/core';
import { connect, type RslClient } from '@rsl/node';
import { fromTaggedJson, toTaggedJson } from '@rsl/node/internal';
import type { HostPort } from '@rsl/transport-tcp';
import type { Command } from 'commander';
import { toPrintable } from '../common/format.ts';
import { timeoutOption } from '../common/option-parsers.ts';
import { printJson, printLine } from '../common/output.ts';
import {
  connectOptionsOf,
  type RemoteFlags,
  remoteCommand,
  type TimedFlags,
} from '../common/remote.ts';
import { toFlagError } from '../common/tls-files.ts';

type CallFlags = TimedFlags & { readonly local?: boolean };
type Call = { readonly name: string; readonly args?: unknown };
type Use = (client: RslClient['client'], call: Call, flags: CallFlags) => Promise<void>;

export function addCallCommands(root: Command): void {
  const add = (name: string, description: string, use: Use): Command =>
    remoteCommand(root, name)
      .description(description)
      .argument('<name>', `name of the ${name === 'call' ? 'command' : 'query'}`)
      .argument('[json]', `its argument, such as '{"item":"apple"}' or '"apple"'`)
      .addOption(timeoutOption(10))
      .action(async (callName: string, json: string | undefined, flags: CallFlags) => {
        const call = { name: callName, args: json === undefined ? undefined : parseValue(json) };
        const client = connectClient(flags);
        try {
          await use(client.client, call, flags);
        } finally {
          await client.close();
        }
      });
  add('call', 'Executes a command once, and prints its result.', async (client, call, flags) =>
    printValue(await client.propose(call, { timeoutMs: 1_000 * flags.timeout }), flags),
  );
  add('query', 'Runs a query, and prints its result.', async (client, call, flags) => {
    const consistency = flags.local ? 'local' : 'linearizable';
    printValue(await client.query(call, { consistency, timeoutMs: 1_000 * flags.timeout }), flags);
  }).option('--local', 'read the state of one node, which may be outdated, without a majority');
  add('watch', 'Prints the result of a query, and each change.', async (client, call, flags) => {
    // Stop when the reader of stdout closes the pipe, as `| head` does.
    process.stdout.once('error', () => void client.close());
    for await (const result of client.watch(call, { timeoutMs: 1_000 * flags.timeout }))
      printValue(result, flags);
  });
}

function connectClient(flags: CallFlags): RslClient {
  const targets = flags.address.map((address) => connectOptionsOf(address, flags));
  const { address: _, ...options } = connectOptionsOf(flags.address[0] as HostPort, flags);
  const addresses = targets.map(({ address }) => address);
  try {
    // The operator's machine may be unable to reach the leader's own address.
    return connect({ ...options, addresses, connectTo: 'any' });
  } catch (error) {
    throw toFlagError(error);
  }
}

function parseValue(text: string): unknown {
  let json: unknown;
  try {
    json = JSON.parse(text, refuseRounding);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const advice = `a string needs double quotes that the shell keeps, as in '"apple"'`;
    throw new InvalidOptionError('argument', `is not JSON; ${advice}`);
  }
  return fromTaggedJson(json);
}

/** `JSON.parse` silently rounds an integer beyond 2^53, such as the ID of a row. */
function refuseRounding(_: string, value: unknown): unknown {
  if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
  const advice = 'write it as {"$bigint":"…"} or {"$number":"…"}';
  throw new InvalidOptionError('argument', `a number near ${value} may be rounded; ${advice}`);
}

export function printValue(value: unknown, { json }: RemoteFlags): void {
  if (json) return printJson(toTaggedJson(value));
  const text = inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });
  printLine(text.split('\n').map(toPrintable).join('\n'));
}
