/** Implements the `init` and `members` subcommands, which call a server at its `client` address. */
import { setTimeout } from 'node:timers/promises';
import type { LaggingMember } from '@rsl/config-change';
import { ChangeUnfinishedError } from '@rsl/core';
import type { HostPort } from '@rsl/transport-tcp';
import { type AdminClient, withAdminClient } from '../cli-common/admin-client.ts';
import { printJson, printLine, printToStderr } from '../cli-common/output.ts';
import { formatReplicaAddress } from './member-list.ts';
import type { MembersReport } from './members-admin.ts';
import type { MembersActions } from './members-command.ts';
import { formatMembersTable } from './members-table.ts';

const progressPollMs = 250;

const forceWarning =
  '--force: the change is applied even if too few of the new members are running and up to date. ' +
  'The group is unavailable until enough of them catch up, which may never happen.';

export const membersActions: MembersActions = {
  async init({ client, members, timeoutMs }) {
    const list = members.map(({ addresses, id }) => {
      const suffix = addresses['client'] === undefined ? '' : `/${addresses['client']}`;
      return `${id}=${formatReplicaAddress(addresses)}${suffix}`;
    });
    const reply = await withAdminClient(client, (server) =>
      server.requestWithoutTimeout('RSL.MEMBERS', 'INIT', list.join(','), 'TIMEOUT', timeoutMs),
    );
    printLine(reply.toString());
  },

  async listMembers({ client, json }) {
    const state = await withAdminClient(client, fetchState);
    if (json) printJson(state);
    else if (state === null) printLine('not in a group yet; see rsl-server init and join');
    else printLine(formatMembersTable(state));
  },

  async changeMembers({ client, force, name, timeoutMs, args }) {
    if (force) printToStderr(forceWarning);
    const options = [...(force ? ['FORCE'] : []), 'TIMEOUT', timeoutMs];
    const controller = new AbortController();
    const progress = reportProgress(client, controller.signal);
    try {
      const reply = await withAdminClient(client, async (server) => {
        // Check the connection first: a failure at this point means that no change was requested.
        await fetchState(server);
        return server
          .requestWithoutTimeout('RSL.MEMBERS', name, ...args, ...options)
          .catch((error: unknown) => {
            throw server.isDisconnected ? toUnfinishedError(error) : error;
          });
      });
      printLine(reply.toString());
      warnIfCatchingUp(reply.toString());
    } finally {
      controller.abort();
      await progress;
    }
  },
};

/** The outcome is unknown: the server may have forwarded the change before the connection broke. */
function toUnfinishedError(error: unknown): ChangeUnfinishedError {
  const reason = error instanceof Error ? error.message : String(error);
  const message = `the change may still apply; check \`members list\`: ${reason}`;
  return new ChangeUnfinishedError(message, { cause: error });
}

/** Polls on a second connection, because the change request occupies the first. Ignores errors. */
async function reportProgress(address: HostPort, signal: AbortSignal): Promise<void> {
  let lastLine = '';
  const poll = async (server: AdminClient): Promise<void> => {
    while (true) {
      await setTimeout(progressPollMs, undefined, { signal });
      const lagging = (await fetchState(server))?.changeWaitingFor ?? [];
      const line = lagging.map(formatLag).join('; ');
      if (line !== lastLine && line !== '') printToStderr(`waiting for ${line}`);
      lastLine = line;
    }
  };
  await withAdminClient(address, poll).catch(() => undefined);
}

const formatLag = ({ behindSlots, id }: LaggingMember): string =>
  behindSlots === undefined ? `${id}: no contact yet` : `${id}: ${behindSlots} slots behind`;

/** Even after a change takes effect, new members may still need data from the removed members. */
function warnIfCatchingUp(reply: string): void {
  const { waitingFor } = JSON.parse(reply) as { readonly waitingFor: readonly number[] };
  if (waitingFor.length === 0) return;
  printToStderr(
    `the change is applied, but some members are still catching up (${waitingFor.join(', ')}); ` +
      'keep the removed servers and their data until `members list` shows no member catching up',
  );
  process.exitCode = 3;
}

const fetchState = (server: AdminClient): Promise<MembersReport | null> =>
  server.requestJson('RSL.MEMBERS', 'LIST');
