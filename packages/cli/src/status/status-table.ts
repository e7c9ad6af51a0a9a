/** Formats the tables that `rsl status` prints. */
import type { GroupOverview, MemberOverview } from '@rsl/node/internal';
import { formatBytes, formatTable, formatTimeLeft, toPrintable } from '../common/format.ts';
import type { EndpointResult, GroupReport } from './group-report.ts';

const headings = [
  'id',
  'role',
  'state',
  'voting',
  'address',
  'executed',
  'lag',
  'version',
  'log',
  'free',
  'certificate',
];

export function formatStatus(overview: GroupOverview, report: GroupReport): string {
  const { configuration, group, health, leader, members, self, timeouts } = overview;
  const { disagreements, endpoints } = report;
  const endpointRows = [['endpoint', 'id', 'health'], ...endpoints.map(toEndpointRow)];
  const summary =
    `leader ${leader ?? 'none'}, configuration ${configuration}, ` +
    `election timeout ${timeouts.electionMs} ms, vote timeout ${timeouts.voteMs} ms`;
  const paragraphs = [
    [
      `group ${group}, as member ${self} sees it: ${health.kind}`,
      health.message,
      ...(configuration === 0 ? [] : [summary]),
    ],
    formatTable([headings, ...members.map((member) => toMemberRow(member, overview))]),
    members.flatMap((member) => [...notesOf(member)].map((note) => `member ${member.id}: ${note}`)),
    endpoints.length > 1 ? formatTable(endpointRows) : [],
    disagreements.map((text) => `warning: ${text}`),
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map(toPrintable).join('\n'))
    .join('\n\n');
}

function toMemberRow(member: MemberOverview, { atMs }: GroupOverview): readonly string[] {
  const report = currentReportOf(member);
  const expiresAtMs = member.report?.certificateExpiresAtMs;
  return [
    member.id,
    member.role,
    member.isReachable ? (report?.state ?? 'unknown') : 'unreachable',
    member.isVoting ? 'yes' : 'no',
    member.address,
    member.executedThrough,
    member.lagSlots,
    member.report?.version,
    report && formatBytes(report.disk.usedBytes),
    report && formatBytes(report.disk.freeBytes),
    expiresAtMs && formatTimeLeft(expiresAtMs - atMs),
  ].map((cell) => String(cell ?? '-'));
}

const currentReportOf = (member: MemberOverview): MemberOverview['report'] =>
  member.isReachable && !member.isStale ? member.report : undefined;

function* notesOf(member: MemberOverview): Generator<string> {
  const { catchUp, executedThrough, isReachable, lastError } = member;
  const { alarms = [], snapshotOperations = [] } = currentReportOf(member) ?? {};
  if (!isReachable && lastError !== undefined) yield lastError;
  for (const { kind, message } of alarms) yield `alarm ${kind}: ${message}`;
  for (const { bytes, bytesTotal, kind, slot } of snapshotOperations) {
    const total = bytesTotal === undefined ? 'so far' : `of ${formatBytes(bytesTotal)}`;
    yield `${kind} the snapshot of slot ${slot}, ${formatBytes(bytes)} ${total}`;
  }
  if (catchUp === undefined) return;
  yield `catching up, at slot ${executedThrough ?? catchUp.fromSlot} of ${catchUp.targetSlot}`;
}

const toEndpointRow = (result: EndpointResult): readonly string[] =>
  'error' in result
    ? [result.endpoint, '-', result.error]
    : [result.endpoint, String(result.overview.self), result.overview.health.kind];
