/** Implements the `create-group` and `members` subcommands. */
import { isRslError, type PeerAddress, RslError } from '@rsl/core';
import type { AdminConnection } from '@rsl/node';
import type { MembersChange } from '@rsl/node/internal';
import { printJson, printLine, printToStderr } from '../common/output.ts';
import { canShowProgress, showProgress, withProgress } from '../common/progress.ts';
import {
  pollOptions,
  type RemoteFlags,
  type TimedFlags,
  withAnyNode,
  withPolling,
} from '../common/remote.ts';
import { formatMembersTable, type MembersReport } from './members-table.ts';

export type ChangeFlags = TimedFlags & { readonly force: boolean; readonly observer?: boolean };
type LaggingMember = MembersReport['changeBlockers'][number];

const forceWarning =
  '--force: the change is applied even if too few of the new members are running and up to date. ' +
  'The group is unavailable until enough of them catch up, which may never happen.';

export async function createGroup(flags: TimedFlags): Promise<void> {
  const waitMs = 1_000 * flags.timeout;
  const deadlineMs = performance.now() + waitMs;
  const create = (node: AdminConnection): Promise<object> => {
    showProgress({ label: 'waiting for all members' });
    const timeoutMs = Math.max(1, Math.round(deadlineMs - performance.now()));
    return node.call('group.create', {}, { timeoutMs });
  };
  const result = await withProgress(() => {
    showProgress({ label: 'waiting for a node' });
    return withAnyNode(flags, create, { waitMs });
  });
  printJson(result);
}

export async function listMembers(flags: RemoteFlags): Promise<void> {
  const report = await withAnyNode(flags, (node) => node.call('members.list'));
  if (flags.json) printJson(report);
  else if (report === null)
    printLine('not in a group yet; see `rsl create-group` and `rsl members add`');
  else printLine(formatMembersTable(report));
}

export async function changeMembers(
  changeOf: (current: readonly PeerAddress[]) => MembersChange,
  flags: ChangeFlags,
): Promise<void> {
  const { force, timeout } = flags;
  if (force) printToStderr(forceWarning);
  const role = flags.observer ? 'observer' : 'voter';
  const change = async (node: AdminConnection) => {
    const before = await node.call('members.list');
    const args = { ...changeOf(before?.members ?? []), force, role } as const;
    const show = createLagReporter();
    const poll = async (): Promise<void> => show(await node.call('members.list', {}, pollOptions));
    const changing = node.call('members.change', args, { timeoutMs: 1_000 * timeout });
    const result = await withPolling(changing, poll).catch((cause: unknown) => {
      if (!isRslError(cause, 'RSL_OUTCOME_UNKNOWN')) throw cause;
      const advice = 'the change may still be applied, so check `rsl members list`';
      throw new RslError('RSL_CHANGE_UNFINISHED', `${cause.message}; ${advice}`, { cause });
    });
    const isChanged = result.configuration !== before?.number;
    const skipped = describeSkipped(args, before?.members ?? []);
    return { result, isChanged, remove: args.remove, skipped };
  };
  const { isChanged, remove, result, skipped } = await withProgress(() =>
    withAnyNode(flags, change),
  );
  printJson(result);
  if (!isChanged) printToStderr(`nothing was changed (${skipped || 'already in effect'})`);
  else if (skipped !== '') printToStderr(`a part of the change was skipped (${skipped})`);
  if (result.waitingFor.length === 0) return;
  const ids = result.waitingFor.join(', ');
  // Those members may need data from the removed ones.
  const advice = remove === undefined ? 'wait' : 'keep the removed nodes and their data';
  printToStderr(
    `the change is applied, but some members are still catching up (${ids}); ` +
      `${advice} until \`rsl members list\` shows no member catching up`,
  );
  process.exitCode = 3; // Tells scripts that the change is applied, but not yet complete.
}

/** Names the additions and removals that were in effect before the change. May be empty. */
function describeSkipped(
  { add = {}, remove = [] }: MembersChange,
  members: readonly PeerAddress[],
): string {
  const isMember = (id: number): boolean => members.some((member) => member.id === id);
  const removed = [remove].flat();
  const present = Object.keys(add)
    .map(Number)
    .filter((id) => isMember(id) && !removed.includes(id));
  const absent = removed.filter((id) => !isMember(id));
  return [
    ...(present.length > 0 ? [`already a member: ${present.join(', ')}`] : []),
    ...(absent.length > 0 ? [`not a member: ${absent.join(', ')}`] : []),
  ].join('; ');
}

/** Returns a function that shows the lagging members: as a progress bar, or else as lines. */
function createLagReporter(): (report: MembersReport | null) => void {
  let lastLine = '';
  let total = 0;
  return (report) => {
    const { changeBlockers = [], members = [], waitingFor = [] } = report ?? {};
    if (!canShowProgress()) {
      const line = changeBlockers.map(formatLag).join('; ');
      if (line !== lastLine && line !== '') printToStderr(`waiting for ${line}`);
      lastLine = line;
      return;
    }
    // These members are still catching up after the last change took effect.
    const stragglers = members
      .filter(({ id }) => waitingFor.includes(id))
      .map(({ id, lagSlots }) => ({ id, behindSlots: lagSlots }));
    const lagOf = ({ behindSlots = Number.MAX_SAFE_INTEGER }: LaggingMember): number => behindSlots;
    const [slowest] = [...changeBlockers, ...stragglers].toSorted((a, b) => lagOf(b) - lagOf(a));
    if (slowest === undefined) return showProgress({ label: 'changing the members' });
    const { behindSlots, id } = slowest;
    if (behindSlots === undefined)
      return showProgress({ label: `waiting for ${formatLag(slowest)}` });
    total = Math.max(total, behindSlots);
    const done = total - behindSlots;
    showProgress({ label: `member ${id}: catching up`, done, total, unit: 'slots' });
  };
}

const formatLag = ({ behindSlots, id }: LaggingMember): string =>
  `member ${id} (${behindSlots === undefined ? 'no contact yet' : `${behindSlots} slots behind`})`;
