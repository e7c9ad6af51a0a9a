/** Implements the `init` and `members` subcommands, which call a server at its `client` address. */
import type { GroupOverview } from '@rsl/admin';
import type { LaggingMember } from '@rsl/config-change';
import { RslError } from '@rsl/core';
import {
  type AdminClient,
  waitForServer,
  withAdminClient,
  withPolling,
} from '../cli-common/admin-client.ts';
import { parseJsonReply } from '../cli-common/admin-reply.ts';
import { printJson, printLine, printToStderr } from '../cli-common/output.ts';
import { canShowProgress, showProgress, withProgress } from '../cli-common/progress.ts';
import { formatReplicaAddress } from './member-list.ts';
import type { MembersReport } from './members-admin.ts';
import type { MembersActions } from './members-command.ts';
import { formatMembersTable } from './members-table.ts';

const forceWarning =
  '--force: the change is applied even if too few of the new members are running and up to date. ' +
  'The group is unavailable until enough of them catch up, which may never happen.';

export const membersActions: MembersActions = {
  async init({ client, members, timeoutMs }) {
    const list = members.map(({ addresses, id }) => {
      const suffix = addresses['client'] === undefined ? '' : `/${addresses['client']}`;
      return `${id}=${formatReplicaAddress(addresses)}${suffix}`;
    });
    const reply = await withProgress(async () => {
      const deadlineMs = performance.now() + timeoutMs;
      showProgress({ label: 'waiting for the server' });
      await waitForServer(client, timeoutMs);
      showProgress({ label: 'waiting for all members' });
      return withAdminClient(client, (server) =>
        server.requestWithoutClientTimeout(
          'RSL.MEMBERS',
          'INIT',
          list.join(','),
          'TIMEOUT',
          Math.max(1, Math.round(deadlineMs - performance.now())),
        ),
      );
    });
    printLine(reply.toString());
  },

  async listMembers({ client, json }) {
    const report = await withAdminClient(client, fetchMembersReport);
    if (json) printJson(report);
    else if (report === null) printLine('not in a group yet; see rsl-server init and join');
    else printLine(formatMembersTable(report));
  },

  async changeMembers({ client, force, name: subcommand, timeoutMs, args }) {
    if (force) printToStderr(forceWarning);
    const options = [...(force ? ['FORCE'] : []), 'TIMEOUT', timeoutMs];
    const change = (): Promise<Buffer> =>
      withAdminClient(client, async (server) => {
        // Check the connection first: a failure at this point means that no change was requested.
        await fetchMembersReport(server);
        return server
          .requestWithoutClientTimeout('RSL.MEMBERS', subcommand, ...args, ...options)
          .catch((error: unknown) => {
            throw server.isDisconnected ? toUnfinishedError(error) : error;
          });
      });
    const poll = canShowProgress() ? showCatchUp : createLagPrinter();
    const reply = await withProgress(() => withPolling(client, poll, change));
    printLine(reply.toString());
    warnIfCatchingUp(reply);
  },
};

/** Wraps a connection error in an error that says that the change may still be applied. */
function toUnfinishedError(error: unknown): RslError {
  const reason = error instanceof Error ? error.message : String(error);
  const message = `${reason}; the change may still be applied, so check \`members list\``;
  return new RslError('RSL_CHANGE_UNFINISHED', message, { cause: error });
}

/** Shows the progress of the member that is furthest behind. */
async function showCatchUp(server: AdminClient): Promise<void> {
  const report = await fetchMembersReport(server);
  const blockingPendingChange = report?.changeBlockers ?? [];
  // These members are still catching up after the last change took effect.
  const { members = [], waitingFor: stragglerIds = [] } = report ?? {};
  const stragglers = members
    .filter(({ id }) => stragglerIds.includes(id))
    .map(({ id, lagSlots }) => ({ id, behindSlots: lagSlots }));
  const lagOf = ({ behindSlots = Number.MAX_SAFE_INTEGER }: LaggingMember): number => behindSlots;
  const [slowest] = [...blockingPendingChange, ...stragglers].toSorted(
    (a, b) => lagOf(b) - lagOf(a),
  );
  if (slowest === undefined) return showProgress({ label: 'changing the members' });
  const { behindSlots, id } = slowest;
  if (behindSlots === undefined)
    return showProgress({ label: `waiting for ${formatLag(slowest)}` });
  // While the member copies or loads a snapshot, it executes no slots, so show bytes instead.
  const overview = await server.requestJson<GroupOverview>('RSL.GROUP');
  const { catchUp, report: memberReport } =
    overview.members.find((member) => member.id === id) ?? {};
  const transfer = memberReport?.snapshotOperations.find(({ kind }) => kind !== 'saving');
  if (transfer !== undefined) {
    const label = `member ${id}: ${transfer.kind} a snapshot`;
    return showProgress({ label, done: transfer.bytes, total: transfer.bytesTotal });
  }
  const fromSlot = catchUp?.fromSlot ?? 0;
  // Each member has reported having every slot up to its `through`.
  const highestSlot = Math.max(...members.map(({ through }) => through));
  const total = Math.max(behindSlots, highestSlot - fromSlot);
  const done = total - behindSlots;
  showProgress({ label: `member ${id}: catching up`, done, total, unit: 'slots' });
}

/** Returns a function that prints the lagging members, for use when there is no progress bar. */
function createLagPrinter(): (server: AdminClient) => Promise<void> {
  let lastLine = '';
  return async (server) => {
    const lagging = (await fetchMembersReport(server))?.changeBlockers ?? [];
    const line = lagging.map(formatLag).join('; ');
    if (line !== lastLine && line !== '') printToStderr(`waiting for ${line}`);
    lastLine = line;
  };
}

const formatLag = ({ behindSlots, id }: LaggingMember): string =>
  `member ${id} (${behindSlots === undefined ? 'no contact yet' : `${behindSlots} slots behind`})`;

/** Warns if members are still catching up, because they may need data from the removed members. */
function warnIfCatchingUp(reply: Buffer): void {
  const { waitingFor } = parseJsonReply(reply) as { readonly waitingFor: readonly number[] };
  if (waitingFor.length === 0) return;
  printToStderr(
    `the change is applied, but some members are still catching up (${waitingFor.join(', ')}); ` +
      'keep the removed servers and their data until `members list` shows no member catching up',
  );
  process.exitCode = 3; // Tells scripts that the change is applied, but not yet complete.
}

const fetchMembersReport = (server: AdminClient): Promise<MembersReport | null> =>
  server.requestJson('RSL.MEMBERS', 'LIST');
