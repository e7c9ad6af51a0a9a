/** The top of the page: whether the group works, and its main figures. */
import { useEffect } from 'preact/hooks';
import type { DashboardData } from './data.ts';
import { Notice, type Tone } from './elements.tsx';
import { formatCount, formatDuration, formatInteger, formatTime } from './format.ts';
import { isRunningMember } from './membership.ts';
import type { PollState } from './polling.ts';
import { leaderMeasurements, throughput } from './samples.ts';

const healthLabels = {
  healthy: { tone: 'good', title: 'Healthy' },
  degraded: { tone: 'warning', title: 'Degraded' },
  unavailable: { tone: 'bad', title: 'Unavailable' },
} as const;

export function Banner(state: PollState) {
  const { tone, title, message } = describeState(state);
  const group = state.data?.overview.group;
  // The title omits the health, which would be out of date in a hidden tab.
  useEffect(() => {
    document.title = [group, 'RSL'].filter(Boolean).join(' · ');
  }, [group]);
  return (
    <div class={state.error ? 'pinned' : ''} role="status" aria-label="Health">
      <Notice tone={tone}>
        <strong>{title}</strong> {message}
      </Notice>
    </div>
  );
}

function describeState({ data, demo, error, receivedAtMs }: PollState): {
  tone: Tone;
  title: string;
  message: string;
} {
  if (error === undefined) {
    if (data === undefined) return { tone: 'neutral', title: 'Loading', message: '' };
    const { configuration, health, self, state } = data.overview;
    if (configuration === 0 || isRunningMember(data.overview))
      return { ...healthLabels[health.kind], message: health.message };
    const reason =
      state === 'stopped' ? health.message : `Replica ${self} is not a member of the group.`;
    return {
      tone: 'warning',
      title: 'No verdict',
      message: `${reason} Open another member’s dashboard.`,
    };
  }
  const age =
    receivedAtMs === undefined
      ? ''
      : ` This page shows the group as it was at ${formatTime(receivedAtMs)}.`;
  const message = error.message + age;
  if (error.status === 401) {
    return { tone: 'bad', title: 'Not signed in', message: `${message} Reload to sign in.` };
  }
  if (error.status === 403) return { tone: 'bad', title: 'Access denied', message };
  const isSilent = data !== undefined && demo === undefined && error.status === undefined;
  const advice = isSilent
    ? ` If member ${data.overview.self} is down, open another member’s dashboard.`
    : '';
  return {
    tone: 'bad',
    title: data ? 'Stale data' : 'No data',
    message: `${message} Retrying.${advice}`,
  };
}

export function Summary({ data: { overview, samples } }: { data: DashboardData }) {
  const { health, leader } = overview;
  const members = overview.members.filter(({ role }) => role !== 'non-member');
  const voters = members.filter(({ role }) => role === 'voter');
  const sample = samples.at(-1);
  const figures = [
    {
      name: 'Leader',
      value: leader === undefined ? 'None' : `Member ${leader}`,
      note: `${formatCount(members.length, 'member')}, configuration ${overview.configuration}`,
    },
    {
      name: 'Voting',
      value: `${voters.filter(({ isVoting }) => isVoting).length} of ${voters.length}`,
      note: `${formatCount(health.failuresTolerated, 'failure')} tolerated`,
    },
    {
      name: 'Throughput',
      value: formatInteger(sample && throughput(sample)),
      note: 'commands per second',
    },
    {
      name: 'Latency',
      value: formatDuration(sample && leaderMeasurements(sample)?.decideMs?.p99),
      note: 'p99 to decide a slot',
    },
  ];
  return (
    <dl class="summary">
      {figures.map(({ name, value, note }) => (
        <div class="card" key={name}>
          <dt>{name}</dt>
          <dd class="figure">{value}</dd>
          <dd>
            <small>{note}</small>
          </dd>
        </div>
      ))}
    </dl>
  );
}
