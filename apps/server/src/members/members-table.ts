import { formatReplicaAddress } from '../cli/replica-transport.ts';
import type { MembersState } from './members-admin.ts';

const heads = ['id', 'role', 'address', 'slots behind', 'silent for', 'store'] as const;

/** `rsl-server members list` for people. */
export function formatMembersTable(state: MembersState): string {
  const { waitingFor, change, cookie, firstSlot, members, number, changeWaitingFor } = state;
  const rows = members.map(({ addresses, lagSlots, id, role, silentMs, store }) => [
    String(id),
    role,
    formatReplicaAddress(addresses),
    String(lagSlots),
    silentMs === undefined ? 'never heard' : `${(silentMs / 1_000).toFixed(1)} s`,
    store,
  ]);
  const widths = heads.map((head, i) => {
    return Math.max(head.length, ...rows.map((row) => row[i]?.length ?? 0));
  });
  const line = (row: readonly string[]): string =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd();
  const ids = (list: readonly { readonly id: number }[]): string =>
    list.map(({ id }) => id).join(', ');
  return [
    `configuration ${number}, from slot ${firstSlot} on`,
    line(heads),
    ...rows.map(line),
    ...(cookie === undefined ? [] : [`cookie: ${JSON.stringify(cookie)}`]),
    ...(change === undefined ? [] : [`changes to: ${change.members.join(', ')}`]),
    ...(changeWaitingFor.length === 0 ? [] : [`the change waits for: ${ids(changeWaitingFor)}`]),
    ...(waitingFor.length === 0
      ? []
      : [`still to learn what was before: ${waitingFor.join(', ')}`]),
  ].join('\n');
}
