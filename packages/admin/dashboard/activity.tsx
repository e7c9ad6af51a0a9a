/** The panels that show what is happening in the group: alarms, progress and the timeline. */
import { useMemo } from 'preact/hooks';
import type { DashboardData, GroupOverview, MemberOverview, TimelineEvent } from './data.ts';
import { Card, Icon, Status } from './elements.tsx';
import {
  formatAge,
  formatBytes,
  formatCount,
  formatDate,
  formatInteger,
  formatTime,
} from './format.ts';
import { currentReport } from './membership.ts';
import { listDeploys } from './releases.ts';

export function Alarms({ overview }: { overview: GroupOverview }) {
  const items = overview.members.flatMap((member) =>
    (member.report?.alarms ?? []).map(({ kind, message }) => (
      <li>
        <Status tone="warning">
          Member {member.id}: {kind}
          {!currentReport(member) && ' (stale)'}
        </Status>
        <span>{message}</span>
      </li>
    )),
  );
  return items.length === 0 ? null : (
    <Card title="Alarms" class="alarms">
      <ul>{items}</ul>
    </Card>
  );
}

interface Task {
  readonly title: string;
  readonly detail: string;
  /** From 0 to 1. Undefined if the total is unknown. */
  readonly fraction: number | undefined;
}

export function Progress({ overview }: { overview: GroupOverview }) {
  const work = [listDeploys, listSetAside, listEffects, listTimers].flatMap((list): Task[] =>
    list(overview),
  );
  const items = [...overview.members.flatMap(listTasks), ...work].map(
    ({ title, detail, fraction }) => (
      <li key={title}>
        <span>{title}</span>
        <small>
          {detail}
          {fraction !== undefined && ` (${Math.floor(fraction * 100)}% done)`}
        </small>
        {fraction !== undefined && <progress aria-label={title} max={1} value={fraction} />}
      </li>
    ),
  );
  return items.length === 0 ? null : (
    <Card title="In progress" class="tasks">
      <ul>{items}</ul>
    </Card>
  );
}

function listEffects({ atMs, effects }: GroupOverview): Task[] {
  return effects
    .filter(({ pending }) => pending > 0)
    .map(({ backlogMax, name, oldestAtMs = atMs, pending }) => ({
      title: `The effect ${name} is pending`,
      detail:
        `${formatInteger(pending)} of at most ${formatInteger(backlogMax)}, ` +
        `the oldest for ${formatAge(atMs - oldestAtMs)}`,
      fraction: undefined,
    }));
}

function listTimers({ atMs, timers }: GroupOverview): Task[] {
  return timers
    .filter(({ pending }) => pending > 0)
    .map(({ dueAtMs = atMs, name, pending }) => ({
      title: `The command ${name} is scheduled`,
      detail:
        `${formatCount(pending, 'timer')}, the first ` +
        `${dueAtMs < atMs ? 'overdue by' : 'due in'} ${formatAge(Math.abs(dueAtMs - atMs))}`,
      fraction: undefined,
    }));
}

function listSetAside({ effects, timers }: GroupOverview): Task[] {
  return [
    ...effects.map(({ name, setAside }) => ({ work: `the effect ${name}`, setAside })),
    ...timers.map(({ name, setAside }) => ({ work: name, setAside })),
  ]
    .filter(({ setAside }) => setAside > 0)
    .map(({ setAside, work }) => ({
      title: `Calls of ${work} are set aside`,
      detail: `${formatInteger(setAside)} to retry or drop`,
      fraction: undefined,
    }));
}

function listTasks(member: MemberOverview): Task[] {
  const operations = currentReport(member)?.snapshotOperations ?? [];
  const tasks = operations.map(({ kind, slot, bytes, bytesTotal }) => ({
    title: `Member ${member.id} is ${kind} the snapshot of slot ${formatInteger(slot)}`,
    detail: `${formatBytes(bytes)} ${bytesTotal ? `of ${formatBytes(bytesTotal)}` : 'so far'}`,
    fraction: bytesTotal ? fractionOf(bytes, bytesTotal) : undefined,
  }));
  if (member.catchUp !== undefined) {
    const { fromSlot, targetSlot } = member.catchUp;
    const slot = member.executedThrough ?? fromSlot;
    tasks.push({
      title: `Member ${member.id} is catching up`,
      detail: `${formatCount(Math.max(0, targetSlot - slot), 'slot')} left`,
      fraction: fractionOf(slot - fromSlot, targetSlot - fromSlot),
    });
  }
  return tasks;
}

function fractionOf(done: number, total: number): number {
  return done >= total ? 1 : Math.max(0, done / total);
}

export function Timeline({ data, isStale }: { data: DashboardData; isStale: boolean }) {
  const lastMs = data.overview.atMs;
  const today = formatDate(lastMs);
  const openGap: TimelineEvent = {
    atMs: lastMs,
    kind: 'gap',
    severity: 'warning',
    message: 'No data since this time.',
  };
  const events = isStale ? [openGap, ...data.events] : data.events;
  // Every poll makes a new list, but its events rarely change.
  const items = useMemo(
    () =>
      events.map(({ atMs, sinceMs, kind, severity, message }) => (
        <li>
          <span
            class={severity === 'warning' ? 'marker warning' : 'marker'}
            role="img"
            aria-label={`${kind} ${severity}`}
          >
            <Icon name={severity === 'warning' ? 'warning' : kind} />
          </span>
          <span>{message}</span>
          <time dateTime={new Date(atMs).toISOString()}>
            {sinceMs !== undefined && `${formatTime(sinceMs)} – `}
            {formatTime(atMs)}
            {formatDate(atMs) !== today && <small>{formatDate(atMs)}</small>}
          </time>
        </li>
      )),
    [JSON.stringify(events), today],
  );
  return (
    <Card title="Timeline" class="timeline" aside={<small>Newest first</small>}>
      <ol tabIndex={0} aria-label="Events">
        {items.length > 0 ? items : <li>No events yet.</li>}
      </ol>
    </Card>
  );
}
