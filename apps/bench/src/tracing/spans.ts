/** The way of a command and of its slot, put together from what every process has seen. */
import type { Interval } from './clock.ts';
import type { RecordedTrace } from './tracer.ts';
import { type SlotTimes, slotTimesOf, nthEarliest } from './slot-times.ts';

/** What one replica has seen. */
export interface ReplicaTrace extends RecordedTrace {
  readonly id: number;
  readonly isLeader: boolean;
}

/** A command that was followed, as its client has seen it: by the clock of `nowMs`. */
export interface SampledCommand {
  readonly commandId: number;
  readonly sentMs: number;
  readonly completedMs: number;
}

/** What clients have seen. */
export interface ClientTrace {
  readonly commands: readonly SampledCommand[];
  readonly gcPauses: readonly Interval[];
}

/** From one moment to another, for every slot or command that has both. */
export interface Span {
  readonly name: string;
  readonly subject: string;
  readonly intervals: readonly Interval[];
}

export const commandSubject = 'a command';
export const totalSpanName = 'all of it';
const collecting = 'garbage is collected';

export const replicaLabelOf = ({ id, isLeader }: ReplicaTrace): string =>
  isLeader ? 'the leader' : `follower ${id}`;

/** A leader's slots. */
export interface LeaderTimeline {
  readonly leader: ReplicaTrace;
  /** It makes a batch and proposes it in one turn: log and transport get it at the end of that. */
  readonly proposed: SlotTimes;
  /** It has the votes of a majority; its own counts once it is durable. */
  readonly decided: SlotTimes;
}

export function buildLeaderTimeline(replicas: readonly ReplicaTrace[]): LeaderTimeline {
  const leader = replicas.find(({ isLeader }) => isLeader);
  if (leader === undefined) throw new Error('nobody has led meanwhile');
  const { events } = leader;
  const votes = replicas.map(({ id, isLeader }) =>
    isLeader ? slotTimesOf(events, 'durable') : slotTimesOf(events, 'vote-received', id),
  );
  return {
    leader,
    proposed: nthEarliest(1, [slotTimesOf(events, 'appended'), slotTimesOf(events, 'sent')]),
    decided: nthEarliest(Math.floor(replicas.length / 2) + 1, votes),
  };
}

/** The way of a command, from its client and back, and what each replica takes on the way. */
export function buildSpans(replicas: readonly ReplicaTrace[], clients: ClientTrace): Span[] {
  const led = buildLeaderTimeline(replicas);
  return [
    ...commandSpans(clients.commands, led),
    ...leaderSpans(led.leader),
    ...replicas
      .filter(({ isLeader }) => !isLeader)
      .flatMap((follower) => followerSpans(follower, led)),
    { name: collecting, subject: 'clients', intervals: clients.gcPauses },
  ];
}

/** Its five parts come one after the other, and are all of it. */
function commandSpans(commands: readonly SampledCommand[], led: LeaderTimeline): Span[] {
  const { sampledCommands, events } = led.leader;
  const slots = new Map<number, number[]>();
  for (const [word, slot] of sampledCommands) slots.set(word, [...(slots.get(word) ?? []), slot]);
  const executing = slotTimesOf(events, 'executing');
  const stages = [led.proposed, led.decided, executing, slotTimesOf(events, 'executed')];
  const whole = commands.flatMap(({ completedMs, sentMs, commandId }) => {
    // The same command comes round again: this is the time when it was on its way.
    const moments = (slots.get(commandId) ?? []).map((slot) => [
      sentMs,
      ...stages.map((stage) => stage.get(slot) ?? NaN),
      completedMs,
    ]);
    return moments.filter((all) => all.every((ms, i) => i === 0 || ms >= (all[i - 1] ?? NaN)));
  });
  const part = (name: string, from: number, to: number): Span => {
    return {
      name,
      subject: commandSubject,
      intervals: whole.map((all) => [all[from] ?? NaN, all[to] ?? NaN]),
    };
  };
  return [
    part('from its client until its batch is proposed', 0, 1),
    part('until that is decided', 1, 2),
    part('until its turn in the state machine', 2, 3),
    part('in the state machine', 3, 4),
    part('until its client has the result', 4, 5),
    part(totalSpanName, 0, 5),
  ];
}

function leaderSpans(leader: ReplicaTrace): Span[] {
  const { gcPauses, events } = leader;
  const subject = replicaLabelOf(leader);
  return [
    between('written', subject, slotTimesOf(events, 'appended'), slotTimesOf(events, 'durable')),
    { name: collecting, subject, intervals: gcPauses },
  ];
}

/** The first six come one after the other, from the proposal until the leader has this vote. */
function followerSpans(follower: ReplicaTrace, { leader, proposed }: LeaderTimeline): Span[] {
  const { gcPauses, id, events } = follower;
  const subject = replicaLabelOf(follower);
  const sent = slotTimesOf(leader.events, 'sent', id);
  const received = slotTimesOf(events, 'received');
  const appended = slotTimesOf(events, 'appended');
  const durable = slotTimesOf(events, 'durable');
  const voted = slotTimesOf(events, 'voted');
  const executed = slotTimesOf(events, 'executed');
  return [
    between('sent', subject, proposed, sent),
    between('received', subject, sent, received),
    between('given to the log', subject, received, appended),
    between('written', subject, appended, durable),
    between('voted', subject, durable, voted),
    between(
      'its vote is at the leader',
      subject,
      voted,
      slotTimesOf(leader.events, 'vote-received', id),
    ),
    between(
      'executed, after the leader',
      subject,
      slotTimesOf(leader.events, 'executed'),
      executed,
    ),
    { name: collecting, subject, intervals: gcPauses },
  ];
}

function between(name: string, subject: string, from: SlotTimes, to: SlotTimes): Span {
  const intervals = [...from].flatMap(([slot, fromMs]) => {
    const toMs = to.get(slot);
    return toMs === undefined ? [] : [[fromMs, toMs] as const];
  });
  return { name, subject, intervals };
}
