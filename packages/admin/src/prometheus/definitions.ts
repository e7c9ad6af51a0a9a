/** The `rsl_*` metrics. A test compares this list with docs/reference/metrics.md. */
import type {
  Alarm,
  EffectBacklog,
  ReplicaHistograms,
  ReplicaStatus,
  TimerBacklog,
} from '@rsl/core';
import { type GroupMonitor, replicaStates } from '@rsl/node/internal';
import type { AdminTarget } from '../api.ts';
import type { EventCounts } from './event-counts.ts';

/** The replica's state at the time of a scrape. All metrics are derived from it. */
export interface Reading extends ReplicaStatus, EventCounts {
  readonly histograms: ReplicaHistograms;
  readonly monitor: GroupMonitor;
  readonly target: AdminTarget;
}

/** A series is omitted while its value is undefined. */
type Value = boolean | number | undefined;

/** Defines a metric: a counter if the metric's name ends in `_total`, and otherwise a gauge. */
export type ScalarDefinition = { readonly help: string } & (
  | { readonly label?: undefined; read(reading: Reading): Value }
  | { readonly label: string; read(reading: Reading): (readonly [string | number, Value])[] }
);

/** Inactive alarms are exported as 0, so that alerting rules can tell them from missing data. */
const zeroAlarmCounts: Readonly<Record<Alarm['kind'], number>> = {
  diverged: 0,
  'clock-skew': 0,
  'clocks-disagree': 0,
  'time-ahead': 0,
  'options-differ': 0,
  'locales-differ': 0,
  'runtimes-differ': 0,
  'other-group': 0,
  'not-admitted': 0,
  'needs-renewal': 0,
  'unknown-members': 0,
  'log-full': 0,
  'disk-stalled': 0,
  'timeouts-grown': 0,
  'heap-full': 0,
  overloaded: 0,
  'snapshot-failed': 0,
  'snapshot-large': 0,
  'snapshot-space': 0,
  'release-failed': 0,
  'release-missing': 0,
  'deploy-unfinished': 0,
  'timer-stuck': 0,
  'slot-stuck': 0,
  'skip-unconfirmed': 0,
  'calls-blocked': 0,
  'work-set-aside': 0,
  'backlog-full': 0,
  'effects-failing': 0,
  'effects-behind': 0,
  'effects-held': 0,
  'timers-behind': 0,
};

const healthKinds = ['healthy', 'degraded', 'unavailable'];
const secondsOf = (date: Date | undefined): Value => date && date.getTime() / 1_000;
const votersOf = ({ members }: Reading) => members.filter(({ role }) => role === 'voter');

const perEffect = (help: string, read: (backlog: EffectBacklog) => Value): ScalarDefinition => ({
  help,
  label: 'effect',
  read: ({ effects }) => effects.map((backlog) => [backlog.name, read(backlog)]),
});

const perTimer = (help: string, read: (backlog: TimerBacklog) => Value): ScalarDefinition => ({
  help,
  label: 'command',
  read: ({ timers }) => timers.map((backlog) => [backlog.name, read(backlog)]),
});

const releaseInfo = (help: string, field: 'active' | 'failed' | 'own'): ScalarDefinition => ({
  help,
  label: 'release',
  read: ({ release }) => (release?.[field] === undefined ? [] : [[release[field], 1]]),
});

export const scalars: Readonly<Record<string, ScalarDefinition>> = {
  rsl_info: {
    help: 'Always 1. The label holds the version of the program.',
    label: 'version',
    read: ({ monitor }) => [[monitor.version ?? 'unknown', 1]],
  },
  rsl_state: {
    help: '1 for the current state of the replica, and 0 for the others.',
    label: 'state',
    read: ({ state }) => replicaStates.map((name) => [name, name === state]),
  },
  rsl_is_leader: { help: '1 if the replica leads.', read: ({ state }) => state === 'leader' },
  rsl_has_leader: {
    help: '1 if the replica knows a leader.',
    read: ({ leader, state }) => leader !== undefined && state !== 'stopped',
  },
  rsl_leader_changes_total: {
    help: 'Times that the replica has learned of a new leader.',
    read: ({ leaderChanges }) => leaderChanges,
  },
  rsl_voters: { help: 'Voters in the configuration.', read: (reading) => votersOf(reading).length },
  // A quiescent group gathers no evidence, so the next three metrics are then omitted.
  rsl_health: {
    help: '1 for the health of the group as the replica judges it, and 0 for the other kinds.',
    label: 'kind',
    read: ({ health, isQuiescent }) =>
      isQuiescent ? [] : healthKinds.map((kind) => [kind, kind === health.kind]),
  },
  rsl_failures_tolerated: {
    help: 'How many more voters may fail before the group stops.',
    read: ({ health, isQuiescent }) => (isQuiescent ? undefined : health.failuresTolerated),
  },
  rsl_member_voting: {
    help: '1 if the replica has recent evidence that the voter votes.',
    label: 'member',
    read: (reading) =>
      (reading.isQuiescent ? [] : votersOf(reading)).map(({ id }) => [
        id,
        reading.health.members.some((member) => member.id === id && member.isVoting),
      ]),
  },
  rsl_election_timeout_seconds: {
    help: 'The election timeout in effect, which grows with the round trip.',
    read: ({ timeouts }) => timeouts.electionMs / 1_000,
  },
  rsl_vote_timeout_seconds: {
    help: 'The time allowed for a round of votes, which also grows with the time of a write.',
    read: ({ timeouts }) => timeouts.voteMs / 1_000,
  },
  rsl_round_trip_seconds: {
    help: 'The round trip to the voters that a quorum needs if the nearest one fails.',
    read: ({ timeouts }) => timeouts.roundTripMs / 1_000,
  },
  rsl_log_write_seconds: {
    help: 'The usual time to a durable write, or the age of a pending write if that is more.',
    read: ({ timeouts }) => timeouts.writeMs / 1_000,
  },
  rsl_configuration: {
    help: 'The number of the configuration, which grows with each membership change.',
    read: ({ configuration }) => configuration,
  },
  rsl_application_version: {
    help: 'The application version that the group runs.',
    read: ({ settings }) => settings.applicationVersion,
  },
  rsl_release_own: releaseInfo(
    'Always 1. The label holds the release that the replica was started with.',
    'own',
  ),
  rsl_release_active: releaseInfo(
    'Always 1. The label holds the release that the replica executes.',
    'active',
  ),
  rsl_release_failed: releaseInfo(
    'Always 1. The label holds the release whose switch was undone, if any.',
    'failed',
  ),
  rsl_deploy_waiting: {
    help: '1 if a deploy waits for the voter to start with the new release.',
    label: 'member',
    read: (reading) =>
      votersOf(reading).map(({ id }) => [id, reading.release?.waitsFor.includes(id)]),
  },
  rsl_peer_connected: {
    help: '1 if the replica is connected to the member.',
    label: 'peer',
    read: ({ members, self }) =>
      members.filter(({ id }) => id !== self).map(({ connected, id }) => [id, connected]),
  },
  rsl_peer_lag_slots: {
    help: 'Decided slots that the member has not executed. Only the leader exports this.',
    label: 'peer',
    read: ({ dispatchedThrough, initialSlot, members, self }) =>
      members.flatMap(({ id, progress: { executedThrough } = {} }) =>
        id === self || executedThrough === undefined
          ? []
          : [
              [
                id,
                Math.max(0, dispatchedThrough - Math.max(executedThrough, initialSlot)),
              ] as const,
            ],
      ),
  },
  rsl_first_slot: { help: 'The oldest slot in the log.', read: ({ firstSlot }) => firstSlot },
  rsl_proposed_slot: {
    help: 'The last slot that this leader has proposed. On a follower, the last decided slot.',
    read: ({ proposedThrough }) => proposedThrough,
  },
  rsl_decided_slot: {
    help: 'The last decided slot that was passed to the state machine.',
    read: ({ dispatchedThrough }) => dispatchedThrough,
  },
  rsl_executed_slot: {
    help: 'The last executed slot.',
    read: ({ executedThrough }) => executedThrough,
  },
  rsl_commands_executed_total: {
    help: 'Commands executed by this replica, excluding those replayed at startup.',
    read: ({ histograms }) => histograms.batchCommands.sum,
  },
  rsl_calls_refused_total: {
    help: 'Calls that failed with RSL_OVERLOADED, on this replica or in its clients.',
    read: ({ counters }) => counters['callsRefused'] ?? 0,
  },
  rsl_pending_commands: {
    help: 'Proposals of this replica that await a result.',
    read: ({ pendingCommands }) => pendingCommands,
  },
  rsl_pending_bytes: {
    help: 'The size of the proposals that await a result.',
    read: ({ pendingBytes }) => pendingBytes,
  },
  rsl_log_used_bytes: { help: 'The space that the log uses.', read: ({ log }) => log.bytesUsed },
  rsl_log_free_bytes: { help: 'The space left for the log.', read: ({ log }) => log.bytesFree },
  rsl_alarms: {
    help: 'Active alarms, which need an operator.',
    label: 'kind',
    read({ alarms }) {
      const counts = { ...zeroAlarmCounts };
      for (const { kind } of alarms) counts[kind]++;
      return Object.entries(counts);
    },
  },
  rsl_effects_pending: perEffect(
    'Side effects that have been recorded, and have not been completed.',
    ({ pending }) => pending,
  ),
  rsl_effects_pending_max: perEffect(
    'The number of pending effects at which a command that records another one fails.',
    ({ backlogMax }) => backlogMax,
  ),
  rsl_effects_oldest_age_seconds: perEffect(
    'The time since the oldest pending effect was recorded, or 0.',
    ({ oldestTimeMs = Infinity }) => Math.max(0, Date.now() - oldestTimeMs) / 1_000,
  ),
  rsl_effects_failures_total: perEffect(
    'Attempts at an effect that have failed or timed out on this replica.',
    ({ failures }) => failures,
  ),
  rsl_effects_set_aside: perEffect(
    'Side effects that wait for an operator to retry or drop them.',
    ({ setAside }) => setAside,
  ),
  rsl_timers_pending: perTimer(
    'Timers that have been scheduled, and have not run.',
    ({ pending }) => pending,
  ),
  rsl_timers_overdue_seconds: perTimer(
    'The time since the first pending timer became due, or 0.',
    ({ dueAtMs = Infinity }) => Math.max(0, Date.now() - dueAtMs) / 1_000,
  ),
  rsl_timers_set_aside: perTimer(
    'Timers that wait for an operator to retry or drop them.',
    ({ setAside }) => setAside,
  ),
  rsl_snapshot_slot: {
    help: 'The slot of the newest snapshot, or 0.',
    read: ({ target }) => target.snapshots && (target.snapshots.list[0]?.slot ?? 0),
  },
  rsl_snapshot_size_bytes: {
    help: 'The size of the newest snapshot, or 0.',
    read: ({ target }) => target.snapshots && (target.snapshots.list[0]?.bytes ?? 0),
  },
  rsl_snapshots_total: {
    help: 'Snapshot operations that have ended.',
    label: 'result',
    read: ({ snapshots }) => Object.entries(snapshots),
  },
  rsl_certificate_expiry_timestamp_seconds: {
    help: "The expiry time of the member's certificate, and of the trusted CA that expires first.",
    label: 'certificate',
    read({ target }) {
      const tls = target.tlsStatus?.();
      return Object.entries({ member: secondsOf(tls?.expiresAt), ca: secondsOf(tls?.caExpiresAt) });
    },
  },
  rsl_events_total: {
    help: "The counters in the replica's status, for debugging. Their names may change.",
    label: 'event',
    read: ({ counters }) => Object.entries(counters),
  },
};

export interface HistogramDefinition {
  readonly name: string;
  readonly help: string;
  /**
   * The upper bounds of the exported buckets, in the unit that the replica records, such as µs.
   * Each must also be a bucket bound in the replica's own histogram.
   */
  readonly bounds: readonly number[];
  /** Converts the recorded unit to the exported unit, such as µs to seconds. */
  readonly divisor: number;
}

const powers = (base: number, first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, i) => base ** (first + i));

/** From 32 µs to about 17 s. */
const seconds = { bounds: powers(2, 5, 24), divisor: 1_000_000 };
/** From 64 bytes to 64 MiB. */
const bytes = { bounds: powers(4, 3, 13), divisor: 1 };

export const histograms: Readonly<Record<keyof ReplicaHistograms, HistogramDefinition>> = {
  commandUs: {
    name: 'rsl_command_duration_seconds',
    help: 'The time from a proposal on this replica to its result. One proposal in 64 is timed.',
    ...seconds,
  },
  decideUs: {
    name: 'rsl_decide_duration_seconds',
    help: 'On the leader, the time from proposing a slot until it is decided.',
    ...seconds,
  },
  appendUs: {
    name: 'rsl_log_fsync_duration_seconds',
    help: 'The time from a log append until it is durable.',
    ...seconds,
  },
  logReadUs: {
    name: 'rsl_log_read_duration_seconds',
    help: 'The duration of a read from the log.',
    ...seconds,
  },
  logReadBytes: {
    name: 'rsl_log_read_size_bytes',
    help: 'The size of a read from the log.',
    ...bytes,
  },
  executeUs: {
    name: 'rsl_execute_duration_seconds',
    help: 'The time that the state machine takes to execute a slot.',
    ...seconds,
  },
  turnUs: {
    name: 'rsl_engine_turn_duration_seconds',
    help: "The duration of one pass of the protocol's loop, sampled at each timer tick.",
    ...seconds,
  },
  turnDelayUs: {
    name: 'rsl_event_loop_delay_seconds',
    help: "How late the protocol's timer ticks are handled.",
    ...seconds,
  },
  batchCommands: {
    name: 'rsl_batch_commands',
    help: 'The number of commands in an executed slot.',
    bounds: powers(2, 0, 16),
    divisor: 1,
  },
  batchBytes: { name: 'rsl_batch_size_bytes', help: 'The size of an executed slot.', ...bytes },
};
