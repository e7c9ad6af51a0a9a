import { setTimeout } from 'node:timers/promises';
import type { LaggingMember } from '@rsl/config-change';
import { ChangeUnfinishedError } from '@rsl/core';
import type { HostPort } from '@rsl/transport-tcp';
import { type AdminClient, withAdminClient } from '../cli/admin-client.ts';
import type { MembersActions } from './members-command.ts';
import type { MembersState } from './members-admin.ts';
import { formatMembersTable } from './members-table.ts';

/** How often one who waits is told whom for. */
const lookMs = 250;

const forceRisk =
  '--force: the change is made even if too few of the new members are up or have learned ' +
  'everything. Until they have, the group decides nothing; if they never do, it never will again.';

/** `rsl-server init` and `rsl-server members …`: ask a running server. */
export const membersActions: MembersActions = {
  async init({ client, members, timeoutMs }) {
    const list = members.map(({ addresses: { client: clients, tcp }, id }) => {
      return `${id}=${tcp}${clients === undefined ? '' : `/${clients}`}`;
    });
    const words = ['INIT', list.join(','), 'TIMEOUT', timeoutMs];
    print(
      await withAdminClient(client, (server) =>
        server.requestWithoutTimeout('RSL.MEMBERS', ...words),
      ),
    );
  },

  async listMembers({ client, json }) {
    const state = await withAdminClient(client, stateAt);
    if (json) print(JSON.stringify(state));
    else if (state === null) print('this server is in no group yet; see rsl-server init and join');
    else print(formatMembersTable(state));
  },

  async changeMembers({ client, force, name, timeoutMs, args }) {
    if (force) warn(forceRisk);
    const options = [...(force ? ['FORCE'] : []), 'TIMEOUT', timeoutMs];
    const ended = new AbortController();
    const progress = tellWaits(client, ended.signal);
    try {
      const answer = await withAdminClient(client, async (server) => {
        // Who cannot be reached has been told nothing.
        await stateAt(server);
        return server
          .requestWithoutTimeout('RSL.MEMBERS', name, ...args, ...options)
          .catch((error: unknown) => {
            throw server.isDisconnected ? mayStillCome(error) : error;
          });
      });
      print(answer);
      warnOfAwaited(answer.toString());
    } finally {
      ended.abort();
      await progress;
    }
  },
};

/** Whoever was asked has asked the leader, perhaps, and cannot say what came of it. */
function mayStillCome(error: unknown): ChangeUnfinishedError {
  const why = error instanceof Error ? error.message : String(error);
  return new ChangeUnfinishedError(`the change may still be made, see \`members list\`: ${why}`);
}

/** On a connection of its own, for the other one waits; without it the change is made as well. */
async function tellWaits(client: HostPort, ended: AbortSignal): Promise<void> {
  let told = '';
  const look = async (server: AdminClient): Promise<void> => {
    while (true) {
      await setTimeout(lookMs, undefined, { signal: ended });
      const waits = (await stateAt(server))?.changeWaitingFor ?? [];
      const line = waits.map(textOf).join('; ');
      if (line !== told && line !== '') warn(`waits for ${line}`);
      told = line;
    }
  };
  await withAdminClient(client, look).catch(() => undefined);
}

const textOf = ({ behindSlots, id }: LaggingMember): string =>
  behindSlots === undefined ? `${id}: not heard of yet` : `${id}: ${behindSlots} slots behind`;

/** It is in force, and those who were removed are still needed. */
function warnOfAwaited(answer: string): void {
  const { waitingFor } = JSON.parse(answer) as { readonly waitingFor: readonly number[] };
  if (waitingFor.length === 0) return;
  warn(
    `the members have changed, and ${waitingFor.join(', ')} have still to learn what was before: ` +
      'leave those that were removed up, and their data in place, until `members list` says that ' +
      'nobody has to learn any more',
  );
  process.exitCode = 3;
}

async function stateAt(server: AdminClient): Promise<MembersState | null> {
  return JSON.parse(
    (await server.request('RSL.MEMBERS', 'LIST')).toString(),
  ) as MembersState | null;
}

const print = (line: Buffer | string): void => void process.stdout.write(`${line.toString()}\n`);
const warn = (line: string): void => void process.stderr.write(`${line}\n`);
