/** Combines the traces of all processes into the stages of each command and each slot. */
import type { Interval } from './clock.ts';
import { nthEarliestTimePerSlot, type SlotTimes, slotTimesOf } from './slot-times.ts';
import type { RecordedTrace } from './tracer.ts';

export interface ReplicaTrace extends RecordedTrace {
  readonly id: number;
  readonly isLeader: boolean;
}

/** A traced command as recorded by its client, with times on the clock shared by all processes. */
export interface SampledCommand {
  readonly commandId: number;
  readonly sentMs: number;
  readonly completedMs: number;
}

export interface ClientTrace {
  readonly commands: readonly SampledCommand[];
  readonly gcPauses: readonly Interval[];
}

/** One stage of processing, with the time that each traced slot or command spent in it. */
export interface Span {
  readonly name: string;
  /** What was timed: `command`, `leader`, `follower <id>` or `clients`. */
  readonly subject: string;
  readonly intervals: readonly Interval[];
}

export const commandSubject = 'command';
export const totalSpanName = 'total';
const gcSpanName = 'GC pause';

export const replicaLabelOf = ({ id, isLeader }: ReplicaTrace): string =>
  isLeader ? 'leader' : `follower ${id}`;

export interface LeaderTimeline {
  readonly leader: ReplicaTrace;
  /** When the slot's batch was first passed to the log or the transport. */
  readonly proposed: SlotTimes;
  /** When the leader had the votes of a majority. Its own vote counts only when durable. */
  readonly decided: SlotTimes;
}

export function buildLeaderTimeline(replicas: readonly ReplicaTrace[]): LeaderTimeline {
  const leader = replicas.find(({ isLeader }) => isLeader);
  if (leader === undefined) throw new Error('no replica was the leader at the end of the trace');
  const { events } = leader;
  const voteTimes = replicas.map(({ id, isLeader }) =>
    isLeader ? slotTimesOf(events, 'durable') : slotTimesOf(events, 'vote-received', id),
  );
  return {
    leader,
    proposed: nthEarliestTimePerSlot(1, [
      slotTimesOf(events, 'appended'),
      slotTimesOf(events, 'sent'),
    ]),
    decided: nthEarliestTimePerSlot(Math.floor(replicas.length / 2) + 1, voteTimes),
  };
}

export function buildSpans(replicas: readonly ReplicaTrace[], clients: ClientTrace): Span[] {
  const timeline = buildLeaderTimeline(replicas);
  const followers = replicas.filter(({ isLeader }) => !isLeader);
  return [
    ...commandSpans(clients.commands, timeline),
    ...leaderSpans(timeline.leader),
    ...followers.flatMap((follower) => followerSpans(follower, timeline)),
    { name: gcSpanName, subject: 'clients', intervals: clients.gcPauses },
  ];
}

/** Returns a span for each consecutive stage of a command, and then one span for their total. */
function commandSpans(commands: readonly SampledCommand[], timeline: LeaderTimeline): Span[] {
  const { sampledCommands, events } = timeline.leader;
  const slotsById = new Map<number, number[]>();
  for (const [id, slot] of sampledCommands) slotsById.set(id, [...(slotsById.get(id) ?? []), slot]);
  const executing = slotTimesOf(events, 'executing');
  const stages = [timeline.proposed, timeline.decided, executing, slotTimesOf(events, 'executed')];
  const timesPerCommand = commands.flatMap(({ completedMs, sentMs, commandId }) => {
    // Command IDs are not unique. Of the slots that contain this ID, keep the one that went through
    // all stages, in order, between `sentMs` and `completedMs`.
    const candidates = (slotsById.get(commandId) ?? []).map((slot) => [
      sentMs,
      ...stages.map((stage) => stage.get(slot) ?? NaN),
      completedMs,
    ]);
    return candidates.filter((times) =>
      times.every((ms, i) => i === 0 || ms >= (times[i - 1] ?? NaN)),
    );
  });
  const toSpan = (name: string, from: number, to: number): Span => ({
    name,
    subject: commandSubject,
    intervals: timesPerCommand.map((times) => [times[from] ?? NaN, times[to] ?? NaN]),
  });
  return [
    toSpan('client to proposal', 0, 1),
    toSpan('proposal to decision', 1, 2),
    toSpan('decision to execution', 2, 3),
    toSpan('execution', 3, 4),
    toSpan('execution to client', 4, 5),
    toSpan(totalSpanName, 0, 5),
  ];
}

function leaderSpans(leader: ReplicaTrace): Span[] {
  const { gcPauses, events } = leader;
  const subject = replicaLabelOf(leader);
  return [
    between('log write', subject, slotTimesOf(events, 'appended'), slotTimesOf(events, 'durable')),
    { name: gcSpanName, subject, intervals: gcPauses },
  ];
}

function followerSpans(follower: ReplicaTrace, { leader, proposed }: LeaderTimeline): Span[] {
  const { gcPauses, id, events } = follower;
  const subject = replicaLabelOf(follower);
  const sent = slotTimesOf(leader.events, 'sent', id);
  const received = slotTimesOf(events, 'received');
  const appended = slotTimesOf(events, 'appended');
  const durable = slotTimesOf(events, 'durable');
  const voted = slotTimesOf(events, 'voted');
  const voteReceived = slotTimesOf(leader.events, 'vote-received', id);
  const leaderExecuted = slotTimesOf(leader.events, 'executed');
  return [
    between('proposal to send', subject, proposed, sent),
    between('network to follower', subject, sent, received),
    between('receive to append', subject, received, appended),
    between('log write', subject, appended, durable),
    between('durable to vote', subject, durable, voted),
    between('network to leader', subject, voted, voteReceived),
    between('execution lag', subject, leaderExecuted, slotTimesOf(events, 'executed')),
    { name: gcSpanName, subject, intervals: gcPauses },
  ];
}

function between(name: string, subject: string, from: SlotTimes, to: SlotTimes): Span {
  const intervals = [...from].flatMap(([slot, fromMs]) => {
    const toMs = to.get(slot);
    return toMs === undefined ? [] : [[fromMs, toMs] as const];
  });
  return { name, subject, intervals };
}
