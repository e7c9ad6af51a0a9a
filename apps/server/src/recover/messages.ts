/** What `rsl-server recover` tells, in words for somebody who has had a bad day. */
import type { Member } from '@rsl/core/protocol';
import type { Survivor } from './survivor.ts';

export function formatSurvivorSummary(survivor: Survivor, nowMs: number): string {
  const { keyCount, log, membership, replayResult } = survivor;
  const { slot, timeMs } = replayResult;
  return [
    `Replica ${log.replica} of group ${JSON.stringify(log.name)} (${membership.group}):`,
    `  It goes on from slot ${slot}, with ${keyCount} keys.`,
    `  The last it has executed is of ${whenText(timeMs, nowMs)}.`,
    '',
    'What may be lost:',
    `  Every command that was acknowledged behind slot ${slot}, if the others had more.`,
    ...votesText(survivor),
    '',
    `The old group, in configuration ${membership.number}:`,
    ...membership.members.map((member) => `  ${memberText(member)}`),
    '  None of them may ever be started again with the data it has. A majority of them would be',
    '  the old group, and go on beside the new one.',
  ].join('\n');
}

/** Only if there is something to say. */
function votesText({ log, replayResult }: Survivor): readonly string[] {
  const { knownThrough, omittedSlots } = log;
  const { slot } = replayResult;
  const lines: string[] = [];
  if (slot > knownThrough) {
    lines.push(
      `  Slots ${knownThrough + 1} … ${slot} have this replica’s vote, and count as decided.`,
      '  The others may have decided something else there, and acknowledged that.',
    );
  }
  if (omittedSlots > 0) {
    lines.push(
      `  Later slots that are here (${omittedSlots}) are left out: one before them is missing.`,
    );
  }
  return lines;
}

export const formatNextSteps = ({
  group,
  self,
  to,
}: {
  readonly group: string;
  readonly self: number;
  readonly to: string;
}): string =>
  [
    '',
    `The new group begins in ${to}; the old data is given up, and refuses to start. Now:`,
    `  rsl-server start --id ${self} --group ${JSON.stringify(group)} --data ${to} \\`,
    `    --members ${self}=HOST:PORT --bootstrap …`,
    'and then, with empty directories, rsl-server join … and members add …',
  ].join('\n');

const memberText = ({ addresses, id, role }: Member): string =>
  `replica ${id} (${role}) at ${Object.values(addresses).join(', ') || 'no known address'}`;

function whenText(timeMs: number, nowMs: number): string {
  if (timeMs === 0) return 'no known time';
  return `${new Date(timeMs).toISOString()}, ${formatAge(Math.max(0, nowMs - timeMs))} ago`;
}

/** In the largest unit of which there are two. */
export function formatAge(ms: number): string {
  const units = [
    [86_400_000, 'days'],
    [3_600_000, 'hours'],
    [60_000, 'minutes'],
  ] as const;
  const [unitMs, name] = units.find(([each]) => ms >= 2 * each) ?? [1_000, 'seconds'];
  return `${Math.floor(ms / unitMs)} ${name}`;
}
