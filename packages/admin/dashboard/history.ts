/**
 * Derives the charts and the timeline from successive overviews. The page keeps this history, so it
 * costs the members nothing, and it continues when another member provides the overviews.
 */
import type {
  DashboardData,
  DashboardResponse,
  GroupOverview,
  Measurements,
  MemberOverview,
  TimelineEvent,
} from './data.ts';
import { formatAge } from './format.ts';
import { currentReport, isRunningMember } from './membership.ts';
import { historyMs } from './samples.ts';

type Change = readonly [TimelineEvent['kind'], TimelineEvent['severity'], message: string];

/** A limit per kind of event, so that frequent snapshots do not displace the last election. */
const eventsPerKindMax = 20;

/** Polls are never this far apart, unless the server stalls or the browser's computer sleeps. */
const intervalMsMax = 6_000;

/** Why the page has missed polls. */
export type GapCause = 'hidden' | 'failed';

const gapTexts: Readonly<Record<GapCause, string>> = {
  hidden: 'the page was hidden',
  failed: 'the page could not reach the group',
};

/** `gapCauses` is not empty if polls were missed before `response`. */
export function addToHistory(
  history: DashboardData | undefined,
  response: DashboardResponse,
  gapCauses: readonly GapCause[],
): DashboardData {
  const { overview } = response;
  const { atMs, leader, groupId = history?.groupId } = overview;
  const isSameGroup =
    history?.overview.group === overview.group && (history?.groupId ?? groupId) === groupId;
  const known = isSameGroup ? history : undefined;
  const lastMs = Math.min(atMs, known?.overview.atMs ?? atMs);
  const followsGap = known !== undefined && (gapCauses.length > 0 || atMs - lastMs > intervalMsMax);
  const members: Record<number, Measurements> = {};
  for (const member of overview.members) {
    const measurements = currentReport(member)?.measurements;
    if (measurements !== undefined) members[member.id] = measurements;
  }
  // Later samples come from a clock that was ahead. Drop them, because charts need ascending times.
  const earlier = (known?.samples ?? []).filter((s) => s.atMs < atMs && s.atMs >= atMs - historyMs);
  const changes = [...listChanges(known?.overview, overview)];
  if (followsGap) {
    const reason = gapCauses.map((cause) => gapTexts[cause]).join(', or ');
    const message = `No data for ${formatAge(atMs - lastMs)}${reason && `, because ${reason}`}.`;
    changes.unshift(['gap', gapCauses.includes('failed') ? 'warning' : 'info', message]);
  }
  const sinceMs = followsGap ? lastMs : undefined;
  const added = changes.map(([kind, severity, message]) => ({
    atMs,
    sinceMs,
    kind,
    severity,
    message,
  }));
  const counts: Partial<Record<TimelineEvent['kind'], number>> = {};
  const events = [...added.reverse(), ...(known?.events ?? [])].filter(
    ({ kind }) => (counts[kind] = (counts[kind] ?? 0) + 1) <= eventsPerKindMax,
  );
  return {
    ...response,
    groupId,
    samples: [...earlier, { atMs, followsGap, leader, members }],
    events,
  };
}

function* listChanges(before: GroupOverview | undefined, after: GroupOverview): Generator<Change> {
  const { configuration, leader, members, self } = after;
  if (leader !== before?.leader) {
    yield leader === undefined
      ? ['election', 'warning', `Member ${self} knows no leader.`]
      : ['election', 'info', `Member ${leader} ${before ? 'became' : 'is'} the leader.`];
  }
  const isDown = after.health.kind === 'unavailable';
  if (isRunningMember(after) && isDown !== (before?.health.kind === 'unavailable')) {
    yield isDown
      ? ['health', 'warning', `The group ${before ? 'became' : 'is'} unavailable.`]
      : ['health', 'info', 'The group became available.'];
  }
  if (before === undefined) return;
  if (configuration > before.configuration) {
    const names = members.flatMap(({ id, role }) =>
      role === 'non-member' ? [] : role === 'voter' ? id : `${id} (observer)`,
    );
    const message = `Configuration ${configuration} has the members ${names.join(', ')}.`;
    yield ['membership', 'info', message];
  }
  for (const member of members) {
    const previous = before.members.find(({ id }) => id === member.id);
    if (previous !== undefined) yield* listMemberChanges(previous, member);
  }
}

function* listMemberChanges(before: MemberOverview, after: MemberOverview): Generator<Change> {
  const name = `Member ${after.id}`;
  if (before.isReachable !== after.isReachable) {
    yield after.isReachable
      ? ['connection', 'info', `${name} became reachable.`]
      : ['connection', 'warning', `${name} became unreachable.`];
  }
  const [old, report] = [before.report, currentReport(after)];
  if (old === undefined || report === undefined) return;
  if (report.startedAtMs !== old.startedAtMs) yield ['connection', 'info', `${name} restarted.`];
  const slot = report.newestSnapshot?.slot ?? 0;
  if (slot > (old.newestSnapshot?.slot ?? 0))
    yield ['snapshot', 'info', `${name} has a new snapshot of slot ${slot}.`];
  for (const { kind } of old.alarms)
    if (!report.alarms.some((alarm) => alarm.kind === kind))
      yield ['alarm', 'info', `${name} cleared the alarm ${kind}.`];
  for (const { kind, message } of report.alarms)
    if (!old.alarms.some((alarm) => alarm.kind === kind))
      yield ['alarm', 'warning', `${name} raised the alarm ${kind}: ${message}.`];
}
