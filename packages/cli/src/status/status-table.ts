/** Formats the tables that `rsl status` prints. */
import type { GroupOverview, MemberOverview } from '@rsl/node/internal';
import {
  formatAge,
  formatBytes,
  formatTable,
  formatTimeLeft,
  toPrintable,
} from '../common/format.ts';
import type { EndpointResult, GroupReport } from './group-report.ts';

const headings = [
  'id',
  'role',
  'state',
  'voting',
  'address',
  'executed',
  'lag',
  'release',
  'version',
  'rsl',
  'runtime',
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
      ...describeReleases(overview),
      ...describeMixedPackages(overview),
    ],
    formatTable([headings, ...members.map((member) => toMemberRow(member, overview))]),
    formatWork(overview),
    members.flatMap((member) => [...notesOf(member)].map((note) => `member ${member.id}: ${note}`)),
    endpoints.length > 1 ? formatTable(endpointRows) : [],
    disagreements.map((text) => `warning: ${text}`),
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map(toPrintable).join('\n'))
    .join('\n\n');
}

function* describeReleases({ members, release, self }: GroupOverview): Generator<string> {
  const { active, failed, next, waitsFor = [] } = release ?? {};
  // A member that replays its log may not have reached the latest switch.
  const slot = members.find(({ id }) => id === self)?.executedThrough;
  const asOf = slot === undefined ? '' : `as of slot ${slot}, `;
  if (active !== undefined) yield `${asOf}the group runs release ${active}`;
  if (failed !== undefined) yield `the switch to release ${failed} has failed`;
  if (next === undefined || waitsFor.length === 0) return;
  yield `a deploy is unfinished: no report of release ${next} from ${formatMembers(waitsFor)}`;
}

/** Lists the packages whose versions differ between members, as during an upgrade of RSL. */
function* describeMixedPackages({ members }: GroupOverview): Generator<string> {
  const idsByPackage = new Map<string, Map<string, number[]>>();
  for (const member of members) {
    const { packages = {} } = currentReportOf(member)?.versions ?? {};
    for (const [name, version] of Object.entries(packages)) {
      const idsByVersion = idsByPackage.get(name) ?? new Map<string, number[]>();
      idsByVersion.set(version, [...(idsByVersion.get(version) ?? []), member.id]);
      idsByPackage.set(name, idsByVersion);
    }
  }
  for (const [name, idsByVersion] of idsByPackage) {
    const parts = [...idsByVersion].map(([version, ids]) => `${version} on ${formatMembers(ids)}`);
    if (parts.length > 1) yield `${name} is ${parts.join(', and ')}`;
  }
}

const formatMembers = (ids: readonly number[]): string =>
  `${ids.length === 1 ? 'member' : 'members'} ${ids.join(', ')}`;

function formatWork({ atMs, effects, timers }: GroupOverview): readonly string[] {
  const hasItems = (backlog: { pending: number; setAside: number }): boolean =>
    backlog.pending + backlog.setAside > 0;
  const waitSince = (ms = Infinity): string => (ms > atMs ? '-' : formatAge(atMs - ms));
  const rows = [['work', 'pending', 'failing', 'set aside', 'longest wait']];
  for (const { failing, name, oldestAtMs, pending, setAside } of effects.filter(hasItems))
    rows.push([`effect ${name}`, pending, failing, setAside, waitSince(oldestAtMs)].map(String));
  for (const { dueAtMs, name, pending, setAside } of timers.filter(hasItems))
    rows.push([`timer ${name}`, pending, '-', setAside, waitSince(dueAtMs)].map(String));
  return rows.length > 1 ? formatTable(rows) : [];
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
    member.release,
    report?.version,
    report?.versions?.packages['@rsl/core'],
    report?.versions?.runtime,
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
