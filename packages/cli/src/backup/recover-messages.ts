/** The output of `rsl recover`, which creates a new group from one surviving replica. */
import type { Member, Membership } from '@rsl/core';
import type { SurvivorLog } from '@rsl/log-file/inspect';
import type { Replayed } from './replay.ts';

export interface Survivor {
  readonly log: SurvivorLog;
  /** The newest membership in the survivor's log or snapshot. */
  readonly membership: Membership;
  readonly replayResult: Replayed;
}

export function formatSurvivorSummary(survivor: Survivor, nowMs: number): string {
  const { log, membership, replayResult } = survivor;
  const { counts, slot, timeMs } = replayResult;
  const contents = Object.entries(counts).map(([name, count]) => `, with ${count} ${name}`);
  return [
    `Replica ${log.replica} of group ${JSON.stringify(log.name)} (${membership.group}):`,
    `  The new group would start from the state at slot ${slot}${contents.join('')}.`,
    `  Timestamp of that slot: ${formatTime(timeMs, nowMs)}.`,
    '',
    'What may be lost:',
    `  Any command that the old group acknowledged after slot ${slot}.`,
    ...formatUncertainSlots(survivor),
    '',
    `The old group, in configuration ${membership.number}:`,
    ...membership.members.map((member) => `  ${formatMember(member)}`),
    '  Never restart any of these replicas with its current data. A majority of them would revive',
    '  the old group, which would then run alongside the new one.',
  ].join('\n');
}

function formatUncertainSlots({ log, replayResult }: Survivor): readonly string[] {
  const { knownThrough, omittedSlots } = log;
  const { slot } = replayResult;
  const lines: string[] = [];
  if (slot > knownThrough) {
    lines.push(
      `  Slots ${knownThrough + 1} to ${slot} are assumed decided, based on this replica's votes.`,
      '  The other members may have decided and acknowledged different commands in those slots.',
    );
  }
  if (omittedSlots > 0) {
    lines.push(`  ${omittedSlots} later slot(s) are omitted because an earlier slot is missing.`);
  }
  if (log.skippedSlots.length > 0)
    lines.push(`  The calls in the slots that this replica skips: ${log.skippedSlots.join(', ')}.`);
  if (log.divergence !== undefined) {
    lines.push(
      `  This replica diverged after slot ${log.divergence.suspectAfter}, so the others may have`,
      '  acknowledged other results. The state that each one served is in its snapshots/diverged.',
    );
  }
  return lines;
}

export function formatNextSteps(group: string, directory: string): string {
  return [
    '',
    `The new group's state is in ${directory}. The old data is now unusable. Next, start a node of`,
    `group ${JSON.stringify(group)} on that directory, with itself as the only member, and run`,
    `  rsl create-group --address HOST:PORT --group ${JSON.stringify(group)}`,
    'Then start the other nodes with empty data directories, and add them with `rsl members add`.',
  ].join('\n');
}

function formatMember({ addresses, id, role }: Member): string {
  const list = [...new Set(Object.values(addresses))].join(', ');
  return `replica ${id} (${role}) at ${list || 'no known address'}`;
}

function formatTime(timeMs: number, nowMs: number): string {
  if (timeMs === 0) return 'unknown';
  return `${new Date(timeMs).toISOString()}, ${formatAge(Math.max(0, nowMs - timeMs))} ago`;
}

/** Uses the largest unit that gives a count of at least 2: "36 hours" rather than "1 days". */
function formatAge(ms: number): string {
  const units = [
    [86_400_000, 'days'],
    [3_600_000, 'hours'],
    [60_000, 'minutes'],
  ] as const;
  const [unitMs, name] = units.find(([size]) => ms >= 2 * size) ?? [1_000, 'seconds'];
  return `${Math.floor(ms / unitMs)} ${name}`;
}
