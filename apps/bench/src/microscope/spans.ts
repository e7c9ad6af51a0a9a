/** The way of a command and of its slot, put together from what every process has seen. */
import type { Interval } from './clock.ts';
import type { Marked } from './marks.ts';
import { type Moments, momentsOf, nthOf } from './moments.ts';

/** What one replica has seen. */
export interface ReplicaView extends Marked {
  readonly id: number;
  readonly leads: boolean;
}

/** A command that was followed, as its client has seen it: by the clock of `nowMs`. */
export interface FollowedCommand {
  readonly word: number;
  readonly sentMs: number;
  readonly answeredMs: number;
}

/** What clients have seen. */
export interface ClientView {
  readonly commands: readonly FollowedCommand[];
  readonly collections: readonly Interval[];
}

/** From one moment to another, for every slot or command that has both. */
export interface Span {
  readonly name: string;
  readonly of: string;
  readonly pairs: readonly Interval[];
}

export const ofCommand = 'a command';
export const wholeWay = 'all of it';
const collecting = 'garbage is collected';

export const nameOf = ({ id, leads }: ReplicaView): string =>
  leads ? 'the leader' : `follower ${id}`;

/** A leader's slots. */
export interface Led {
  readonly leader: ReplicaView;
  /** It makes a batch and proposes it in one turn: log and transport get it at the end of that. */
  readonly proposed: Moments;
  /** It has the votes of a majority; its own counts once it is durable. */
  readonly decided: Moments;
}

export function ledBy(replicas: readonly ReplicaView[]): Led {
  const leader = replicas.find(({ leads }) => leads);
  if (leader === undefined) throw new Error('nobody has led meanwhile');
  const { marks } = leader;
  const votes = replicas.map(({ id, leads }) =>
    leads ? momentsOf(marks, 'durable') : momentsOf(marks, 'heard', id),
  );
  return {
    leader,
    proposed: nthOf(1, [momentsOf(marks, 'appended'), momentsOf(marks, 'sent')]),
    decided: nthOf(Math.floor(replicas.length / 2) + 1, votes),
  };
}

/** The way of a command, from its client and back, and what each replica takes on the way. */
export function spansOf(replicas: readonly ReplicaView[], clients: ClientView): Span[] {
  const led = ledBy(replicas);
  return [
    ...commandSpans(clients.commands, led),
    ...leaderSpans(led.leader),
    ...replicas.filter(({ leads }) => !leads).flatMap((follower) => followerSpans(follower, led)),
    { name: collecting, of: 'clients', pairs: clients.collections },
  ];
}

/** Its five parts come one after the other, and are all of it. */
function commandSpans(commands: readonly FollowedCommand[], led: Led): Span[] {
  const { followed, marks } = led.leader;
  const slots = new Map<number, number[]>();
  for (const [word, slot] of followed) slots.set(word, [...(slots.get(word) ?? []), slot]);
  const executing = momentsOf(marks, 'executing');
  const stages = [led.proposed, led.decided, executing, momentsOf(marks, 'executed')];
  const whole = commands.flatMap(({ answeredMs, sentMs, word }) => {
    // The same command comes round again: this is the time when it was on its way.
    const moments = (slots.get(word) ?? []).map((slot) => [
      sentMs,
      ...stages.map((stage) => stage.get(slot) ?? NaN),
      answeredMs,
    ]);
    return moments.filter((all) => all.every((ms, i) => i === 0 || ms >= (all[i - 1] ?? NaN)));
  });
  const part = (name: string, from: number, to: number): Span => {
    return { name, of: ofCommand, pairs: whole.map((all) => [all[from] ?? NaN, all[to] ?? NaN]) };
  };
  return [
    part('from its client until its batch is proposed', 0, 1),
    part('until that is decided', 1, 2),
    part('until its turn in the state machine', 2, 3),
    part('in the state machine', 3, 4),
    part('until its client has the result', 4, 5),
    part(wholeWay, 0, 5),
  ];
}

function leaderSpans(leader: ReplicaView): Span[] {
  const { collections, marks } = leader;
  const of = nameOf(leader);
  return [
    between('written', of, momentsOf(marks, 'appended'), momentsOf(marks, 'durable')),
    { name: collecting, of, pairs: collections },
  ];
}

/** The first six come one after the other, from the proposal until the leader has this vote. */
function followerSpans(follower: ReplicaView, { leader, proposed }: Led): Span[] {
  const { collections, id, marks } = follower;
  const of = nameOf(follower);
  const sent = momentsOf(leader.marks, 'sent', id);
  const received = momentsOf(marks, 'received');
  const appended = momentsOf(marks, 'appended');
  const durable = momentsOf(marks, 'durable');
  const voted = momentsOf(marks, 'voted');
  const executed = momentsOf(marks, 'executed');
  return [
    between('sent', of, proposed, sent),
    between('received', of, sent, received),
    between('given to the log', of, received, appended),
    between('written', of, appended, durable),
    between('voted', of, durable, voted),
    between('its vote is at the leader', of, voted, momentsOf(leader.marks, 'heard', id)),
    between('executed, after the leader', of, momentsOf(leader.marks, 'executed'), executed),
    { name: collecting, of, pairs: collections },
  ];
}

function between(name: string, of: string, from: Moments, to: Moments): Span {
  const pairs = [...from].flatMap(([slot, fromMs]) => {
    const toMs = to.get(slot);
    return toMs === undefined ? [] : [[fromMs, toMs] as const];
  });
  return { name, of, pairs };
}
