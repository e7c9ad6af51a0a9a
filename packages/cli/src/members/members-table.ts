/** Formats the table that `rsl members list` prints. */
import type { OperationResult } from '@rsl/node/internal';
import { formatTable, toPrintable } from '../common/format.ts';
import { formatReplicaAddress } from './member-list.ts';

export type MembersReport = NonNullable<OperationResult<'members.list'>>;

const headings = ['id', 'role', 'address', 'lag (slots)', 'last contact', 'version', 'store'];

/**
 * Formats the report. The `store` column shows the random ID of each member's log. The cookie is
 * application-defined text that is stored with the configuration.
 */
export function formatMembersTable(report: MembersReport): string {
  const { change, cookie, firstSlot, members, number } = report;
  const rows = members.map(
    ({ addresses, applicationVersion, lagSlots, id, role, silentMs, store }) => [
      String(id),
      role,
      formatReplicaAddress(addresses),
      String(lagSlots),
      silentMs === undefined ? 'never' : `${(silentMs / 1_000).toFixed(1)} s`,
      String(applicationVersion ?? 'unknown'),
      store,
    ],
  );
  const blockingIds = report.changeBlockers.map(({ id }) => id);
  const unrenewedIds = members.filter(({ needsRenewal }) => needsRenewal).map(({ id }) => id);
  const catchingUpIds = report.waitingFor;
  return [
    `configuration ${number}, from slot ${firstSlot}`,
    ...formatTable([headings, ...rows]),
    ...(unrenewedIds.length === 0 ? [] : [`not voting until renewed: ${unrenewedIds.join(', ')}`]),
    ...(cookie === undefined ? [] : [`cookie: ${JSON.stringify(cookie)}`]),
    ...(change === undefined ? [] : [`changing to: ${change.members.join(', ')}`]),
    ...(blockingIds.length === 0 ? [] : [`change is waiting for: ${blockingIds.join(', ')}`]),
    ...(catchingUpIds.length === 0 ? [] : [`still catching up: ${catchingUpIds.join(', ')}`]),
    `the group runs application version ${report.settings.applicationVersion}`,
    ...report.alarms.map(({ kind, message }) => `alarm ${kind}: ${message}`),
  ]
    .map(toPrintable)
    .join('\n');
}
