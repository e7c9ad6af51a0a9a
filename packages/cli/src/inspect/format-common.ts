/** Text formatting shared by the log and snapshot reports. */
import type { Member, Membership } from '@rsl/core';

interface DamageReport {
  readonly damage: readonly {
    readonly file: string;
    readonly offset: number;
    readonly problem: string;
  }[];
  readonly damageCount: number;
}

export function* formatDamage({ damage, damageCount }: DamageReport): Generator<string> {
  yield `damage: ${damageCount === 0 ? 'none' : damageCount}`;
  for (const { file, offset, problem } of damage) yield `${file}, byte ${offset}: ${problem}`;
  if (damageCount > damage.length) yield `and ${damageCount - damage.length} more`;
}

export const formatInUseWarning = (usedBy: string): string =>
  `in use by ${usedBy}: the files may have changed while they were read`;

/** Formats a membership as one line, including the snapshot that seeded the group, if any. */
export function formatMembership({ firstSlot, initialState, members, number }: Membership): string {
  const text = `${number} from slot ${firstSlot}: ${members.map(formatMember).join('; ')}`;
  if (initialState === undefined) return text;
  const source = initialState.from === undefined ? 'another group' : `group ${initialState.from}`;
  return `${text}; initial state from ${source}, as slot ${initialState.slot}`;
}

function formatMember({ addresses, id, role, store }: Member): string {
  const parts = Object.entries(addresses).map(([kind, text]) => ` ${kind} ${JSON.stringify(text)}`);
  return `replica ${id} (${role}), store ${store}${parts.join(',')}`;
}
