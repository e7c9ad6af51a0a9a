/** Defines `rsl set-aside` and `rsl effects`, which manage failed timers and side effects. */
import { InvalidOptionError } from '@rsl/core';
import type { OperationArgs } from '@rsl/node/internal';
import { type Command, InvalidArgumentError } from 'commander';
import { parseBoundedInteger, timeoutOption } from '../common/option-parsers.ts';
import { printJson } from '../common/output.ts';
import { type RemoteFlags, remoteCommand, type TimedFlags, withAnyNode } from '../common/remote.ts';
import { printValue } from './call-commands.ts';

type Family = 'effects' | 'set-aside';
type Ids = readonly number[] | undefined;
type Page = readonly { readonly id: number; readonly argsJson: string }[];

interface ChangeFlags extends TimedFlags {
  readonly all?: boolean;
  readonly name?: string;
  readonly force?: boolean;
}

export function addWorkCommands(root: Command): void {
  const setAside = addFamily(root, 'set-aside');
  setAside.description('Manages the timers and side effects that have failed and were set aside.');
  changeCommand(setAside, 'retry', 'set-aside.retry').description(
    'Runs items again, and prints how many. One that fails is set aside again.',
  );
  addFamily(root, 'effects').description(
    'Manages the side effects that have failed, and that the leader keeps trying.',
  );
}

function addFamily(root: Command, family: Family): Command {
  const parent = root.command(family);
  remoteCommand(parent, 'list', { isDefault: true })
    .description('Prints each item, with its error and its argument.')
    .action((flags: RemoteFlags) => printItems(family, flags));
  changeCommand(parent, 'drop', `${family}.drop`)
    .description('Says what would be lost. With --force, removes the items and prints how many.')
    .option('--force', 'accept that the items never run');
  return parent;
}

const printItems = (family: Family, flags: RemoteFlags): Promise<void> =>
  withAnyNode(flags, async (node) => {
    for (let after: number | undefined = 0; after !== undefined;) {
      const page: Page = await node.call(`${family}.list`, { after });
      for (const { argsJson, ...item } of page) {
        const args: unknown = JSON.parse(argsJson);
        if (flags.json) printJson({ ...item, args });
        else printValue({ ...item, args }, flags);
      }
      after = page.at(-1)?.id;
    }
  });

function changeCommand(
  parent: Command,
  name: string,
  operation: 'set-aside.retry' | `${Family}.drop`,
): Command {
  return remoteCommand(parent, name)
    .argument('[ids]', `IDs from \`rsl ${parent.name()} list\`: ID,ID,…`, parseIds)
    .option('--name <name>', 'all listed items of this name')
    .option('--all', 'all listed items')
    .addOption(timeoutOption(300))
    .action(async (ids: Ids, flags: ChangeFlags) => {
      const args = { items: selectionOf(ids, flags), ...(flags.force && { force: true }) };
      const options = { timeoutMs: 1_000 * flags.timeout };
      printJson({ count: await withAnyNode(flags, (node) => node.call(operation, args, options)) });
    });
}

function selectionOf(ids: Ids, { all, name }: ChangeFlags): OperationArgs<'effects.drop'>['items'] {
  if ([ids, name !== undefined, all].filter(Boolean).length !== 1)
    throw new InvalidOptionError('ids', 'expected exactly one of a list of IDs, --name and --all');
  return ids ?? (name === undefined ? 'all' : { name });
}

function parseIds(text: string): Ids {
  const ids = text.split(',').map((part) => parseBoundedInteger(part, 0, Number.MAX_SAFE_INTEGER));
  if (ids.length <= 1_000) return ids;
  throw new InvalidArgumentError(`Expected at most 1000 IDs, got ${ids.length}.`);
}
