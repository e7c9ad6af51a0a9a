/** Defines `rsl leader`, which shows and moves the leadership of a running group. */
import type { OperationArgs } from '@rsl/node/internal';
import { type Command, InvalidArgumentError } from 'commander';
import {
  parseBoundedInteger,
  parsePriority,
  parseReplicaId,
  timeoutOption,
} from '../common/option-parsers.ts';
import { printJson } from '../common/output.ts';
import {
  nodeCommand,
  type RemoteFlags,
  remoteCommand,
  type TimedFlags,
  withAnyNode,
  withOneNode,
} from '../common/remote.ts';
import { splitMemberList } from '../members/member-list.ts';

type ElectionSetting = readonly [
  usage: string,
  description: string,
  parse: (text: string) => OperationArgs<'leader.configure'>,
];

/** Each changes one node's settings until it restarts, and prints those that are then in effect. */
const electionSettings: readonly ElectionSetting[] = [
  [
    'priority <n>',
    "Sets this node's priority. The healthy voter with the highest priority leads.",
    (text) => ({ priority: parsePriority(text) }),
  ],
  [
    'veto <on|off>',
    'With "on", this node steps down and refuses to lead. It still votes.',
    (text) => {
      if (/^(on|off)$/i.test(text)) return { canLead: text.toLowerCase() === 'off' };
      throw new InvalidArgumentError('Expected on or off.');
    },
  ],
  [
    'evict <ids|all|none>',
    'Stops this node voting for the given members. To evict a leader, run it on a majority.',
    (text) => ({ withholdFrom: parseTargets(text) }),
  ],
  [
    'election-timeout <ms>',
    'Sets how long this node waits for a leader before it starts an election.',
    (text) => ({ electionTimeoutMs: parseBoundedInteger(text, 100, 60_000) }),
  ],
];

export function addLeaderCommands(root: Command): void {
  const leader = root.command('leader').description('Shows or moves the leadership of a group.');
  remoteCommand(leader, 'show', { isDefault: true })
    .description('Prints the leader that a node follows, or null if it knows none.')
    .action(showLeader);
  remoteCommand(leader, 'transfer')
    .description('Makes the given member, or else any other voter, the leader.')
    .argument('[id]', 'the new leader', parseReplicaId)
    .addOption(timeoutOption(10))
    .action(async (to: number | undefined, flags: TimedFlags) => {
      const options = { timeoutMs: 1_000 * flags.timeout };
      printJson(await withAnyNode(flags, (node) => node.call('leader.transfer', { to }, options)));
    });
  nodeCommand(leader, 'campaign')
    .description('Makes this node the leader.')
    .addOption(timeoutOption(10))
    .action(async (flags: TimedFlags) => {
      const options = { timeoutMs: 1_000 * flags.timeout };
      printJson(await withOneNode(flags, (node) => node.call('leader.campaign', {}, options)));
    });
  for (const [usage, description, parse] of electionSettings) {
    nodeCommand(leader, usage)
      .description(description)
      .action(async (text: string, flags: RemoteFlags) => {
        const args = parse(text);
        printJson(await withOneNode(flags, (node) => node.call('leader.configure', args)));
      });
  }
}

async function showLeader(flags: RemoteFlags): Promise<void> {
  const status = await withAnyNode(flags, (node) => node.call('node.status'));
  const { ballot, leader = null, members, noLeaderReason, self, state } = status;
  const addresses = members.find(({ id }) => id === leader)?.addresses ?? null;
  const elections = members.map(({ election, id }) => ({ id, ...election }));
  printJson({ leader, addresses, ballot, self, state, noLeaderReason, members: elections });
}

function parseTargets(text: string): readonly number[] | 'all' {
  if (text.toLowerCase() === 'all') return 'all';
  if (text.toLowerCase() === 'none') return [];
  if (/^\d+(,\d+)*$/.test(text)) return splitMemberList(text).map(parseReplicaId);
  throw new InvalidArgumentError('Expected replica IDs such as 1 or 1,2, or all, or none.');
}
