/** Tests the quiescence handshake between simulated members. */
import { expect, test } from 'vitest';
import type { QuiescenceMessage } from '../codec/engine-codec.ts';
import { Counters } from '../metrics/counters.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Protocol, ReplicaView } from '../paxos/protocol.ts';
import type { Clock } from '../ports/clock.ts';
import { ballot, group, member } from '../../test/paxos/fixture.ts';
import { Quiescence } from './quiescence.ts';

const timings = { electionTimeoutMsMin: 300, quiesceAfterMs: 1_000 };
const leaderBallot = ballot(1, 1);

/** A group led by replica 1. Messages are queued until the test delivers them. */
class Cluster {
  nowMs = 0;
  readonly members = new Map<number, Quiescence>();
  readonly views = new Map<number, Partial<ReplicaView>>();
  readonly busyProtocols = new Set<number>();
  readonly busyEngines = new Set<number>();
  readonly flushed: number[] = [];
  readonly woken: number[] = [];
  readonly timerCalls: string[] = [];
  readonly counters = new Counters();
  readonly downLinks = new Set<string>();
  inFlight: { readonly from: number; readonly to: number; readonly message: QuiescenceMessage }[] =
    [];

  constructor(size = 3, quiesceAfterMs = timings.quiesceAfterMs) {
    const ids = group(size).members.map(({ id }) => id);
    for (const id of ids) {
      this.views.set(id, {
        role: id === 1 ? 'phase2' : 'follower',
        ballot: id === 1 ? leaderBallot : ballot(0, id),
        leader: { id: 1, ballot: leaderBallot },
        membership: group(size),
        dispatchedThrough: 7,
        executedThrough: 7,
      });
      const connectedPeers = () =>
        ids.filter((to) => to !== id && !this.downLinks.has(`${id}${to}`)).map((to) => member(to));
      const quiescence = new Quiescence({
        self: id,
        clock: { nowMs: () => this.nowMs } as Clock,
        timings: { ...timings, quiesceAfterMs },
        counters: this.counters,
        lifecycle: { isStopped: false, protocol: this.#protocol(id) },
        inbox: { push: ({ kind }) => kind === 'woken' && this.woken.push(id), scheduleTurn() {} },
        timer: {
          start: () => this.timerCalls.push('start'),
          tick: () => this.timerCalls.push('tick'),
        },
        peers: {
          get authorized() {
            return new Map(connectedPeers().map((peer) => [peer.id, peer]));
          },
        },
        send: (to, message) =>
          this.inFlight.push({ from: id, to, message: message as QuiescenceMessage }),
      });
      this.members.set(id, quiescence);
    }
  }

  /** Ends a turn as the engine does. */
  endTurn(id: number): void {
    const [protocol, isIdle] = [this.#protocol(id), !this.busyEngines.has(id)];
    if (!this.at(id).isHandshakeDue(protocol)) return;
    if (this.at(id).isAboutToPause(protocol, isIdle)) this.flushed.push(id);
    this.at(id).advance(protocol, isIdle);
  }

  #protocol(id: number): Protocol {
    const view = this.views.get(id) as ReplicaView;
    return { view, isIdle: !this.busyProtocols.has(id), step: () => [] };
  }

  at(id: number): Quiescence {
    return this.members.get(id) as Quiescence;
  }

  /** Advances time and ticks every member. Returns the members whose protocol would be ticked. */
  tick(ms: number): number[] {
    this.nowMs += ms;
    const ticked: number[] = [];
    for (const [id, quiescence] of this.members) {
      if (quiescence.onTick(this.nowMs)) ticked.push(id);
      this.endTurn(id);
    }
    return ticked;
  }

  /** Delivers queued messages, and the replies to them, except those that `loses` matches. */
  deliver(isLost: (kind: string, from: number, to: number) => boolean = () => false): void {
    while (this.inFlight.length > 0) {
      const inFlight = this.inFlight;
      this.inFlight = [];
      for (const { from, to, message } of inFlight) {
        if (!isLost(message.kind, from, to)) this.send(from, to, message);
      }
    }
  }

  send(from: number, to: number, message: QuiescenceMessage): void {
    this.at(to).onQuiescenceMessage(member(from), message);
    this.endTurn(to);
  }

  /** Delivers a heartbeat from the leader to every follower. */
  heartbeat(): void {
    for (const [id, quiescence] of this.members)
      if (id !== 1) quiescence.onPaxosMessage(1, 'heartbeat');
  }

  get quiescent(): number[] {
    return [...this.members].filter(([, quiescence]) => quiescence.isQuiescent).map(([id]) => id);
  }

  get pending(): string[] {
    return this.inFlight.map(({ from, to, message }) => `${from}>${to} ${message.kind}`);
  }
}

/** Returns a group in which every member is quiescent. */
function quiescentCluster(size = 3): Cluster {
  const cluster = new Cluster(size);
  cluster.tick(1_000);
  cluster.deliver();
  expect(cluster.quiescent).toHaveLength(size);
  return cluster;
}

test('an idle leader asks all members and quiesces once all have acknowledged', () => {
  const cluster = new Cluster();
  cluster.tick(999);
  expect(cluster.pending).toEqual([]);
  cluster.tick(1);
  expect(cluster.pending).toEqual(['1>2 quiesce', '1>3 quiesce']);
  expect(cluster.quiescent).toEqual([]);
  cluster.deliver((kind, from) => kind === 'quiesce-ack' && from === 3);
  expect(cluster.quiescent).toEqual([2, 3]);
  cluster.send(3, 1, { kind: 'quiesce-ack', ballot: leaderBallot, round: 1 });
  expect(cluster.quiescent).toEqual([1, 2, 3]);
  expect(cluster.tick(1)).toEqual([]);
});

test('does not ask, and declines, when quiescence is disabled', () => {
  const cluster = new Cluster(3, 0);
  cluster.tick(1e9);
  expect(cluster.pending).toEqual([]);
  cluster.send(1, 2, { kind: 'quiesce', ballot: leaderBallot, round: 1, decidedThrough: 7 });
  cluster.tick(1);
  expect([cluster.pending, cluster.quiescent]).toEqual([['2>1 wake'], []]);
});

test('flushes store versions before quiescing', () => {
  expect(quiescentCluster().flushed.toSorted((a, b) => a - b)).toEqual([1, 2, 3]);
});

test('the leader pauses its ticks while it waits for acks, then resumes them', () => {
  // A heartbeat would wake the followers that acknowledged. A long pause would cause an election.
  const cluster = new Cluster();
  cluster.tick(1_000);
  cluster.deliver((kind, from) => kind === 'quiesce-ack' && from === 3);
  expect(cluster.tick(99)).toEqual([]);
  expect(cluster.tick(1)).toEqual([1]);
  cluster.heartbeat();
  expect(cluster.quiescent).toEqual([]);
  expect(cluster.woken).toEqual([2, 3]);
});

test('waits a full idle period before retrying a failed round', () => {
  const cluster = new Cluster();
  cluster.busyProtocols.add(3);
  cluster.tick(1_000);
  cluster.deliver();
  cluster.tick(100);
  expect(cluster.pending).toEqual(['3>1 wake']);
  cluster.deliver();
  cluster.heartbeat();
  cluster.busyProtocols.clear();
  cluster.tick(999);
  expect(cluster.pending).toEqual([]);
  cluster.tick(1);
  cluster.deliver();
  expect(cluster.quiescent).toEqual([1, 2, 3]);
});

test('ignores acks from an earlier round or another ballot', () => {
  const cluster = new Cluster();
  cluster.tick(1_000);
  cluster.deliver((kind) => kind === 'quiesce-ack');
  cluster.tick(100);
  cluster.heartbeat();
  cluster.tick(1_000);
  for (const id of [2, 3])
    cluster.send(id, 1, { kind: 'quiesce-ack', ballot: leaderBallot, round: 1 });
  expect(cluster.quiescent).toEqual([]);
  for (const id of [2, 3])
    cluster.send(id, 1, { kind: 'quiesce-ack', ballot: ballot(0, 1), round: 2 });
  expect(cluster.quiescent).toEqual([]);
});

test('neither asks nor acknowledges while the protocol or the engine is busy', () => {
  for (const busyId of [1, 2]) {
    for (const component of ['busyProtocols', 'busyEngines'] as const) {
      const cluster = new Cluster();
      cluster[component].add(busyId);
      cluster.tick(1_000);
      cluster.deliver();
      expect(cluster.quiescent).toEqual(busyId === 1 ? [] : [3]);
    }
  }
});

test('a follower acknowledges as soon as it is idle, unless the request has expired', () => {
  for (const [afterMs, quiescent] of [
    [99, [1, 2, 3]],
    [100, [3]],
  ] as const) {
    const cluster = new Cluster();
    cluster.busyEngines.add(2);
    cluster.tick(1_000);
    cluster.deliver();
    cluster.nowMs += afterMs;
    cluster.busyEngines.clear();
    cluster.endTurn(2);
    cluster.deliver();
    expect(cluster.quiescent).toEqual(quiescent);
  }
});

test('a follower that was recently active does not acknowledge', () => {
  const cluster = new Cluster();
  cluster.tick(600);
  cluster.at(2).wake();
  cluster.tick(400);
  cluster.deliver();
  expect(cluster.quiescent).toEqual([3]);
  expect(cluster.tick(1)).toContain(1);
});

test('a follower acknowledges only its connected leader, and only at the same slot', () => {
  const cluster = new Cluster();
  cluster.nowMs = 1_000;
  const request = { kind: 'quiesce', round: 1, decidedThrough: 7 } as const;
  const ask = (from: number, requestBallot: Ballot, decidedThrough = 7): void => {
    cluster.send(from, 2, { ...request, ballot: requestBallot, decidedThrough });
    cluster.nowMs += 100;
    cluster.endTurn(2);
  };
  ask(1, ballot(0, 1));
  ask(3, ballot(1, 3));
  // Replica 3 does not own this ballot.
  ask(3, leaderBallot);
  ask(1, leaderBallot, 8);
  ask(1, leaderBallot, 6);
  cluster.downLinks.add('21');
  ask(1, leaderBallot);
  expect(cluster.quiescent).toEqual([]);
  cluster.downLinks.clear();
  ask(1, leaderBallot);
  expect(cluster.quiescent).toEqual([2]);
});

test('a heartbeat cancels a pending request', () => {
  const cluster = new Cluster();
  cluster.busyEngines.add(2);
  cluster.tick(1_000);
  cluster.deliver();
  cluster.at(2).onPaxosMessage(1, 'heartbeat');
  cluster.busyEngines.clear();
  cluster.endTurn(2);
  expect(cluster.quiescent).toEqual([3]);
});

test('quiesces without a disconnected member if a quorum is connected', () => {
  const cluster = new Cluster();
  cluster.downLinks.add('13');
  cluster.tick(1_000);
  expect(cluster.pending).toEqual(['1>2 quiesce']);
  cluster.deliver();
  expect(cluster.quiescent).toEqual([1, 2]);
  const alone = new Cluster();
  for (const link of ['12', '13']) alone.downLinks.add(link);
  alone.tick(1_000);
  expect([alone.pending, alone.quiescent]).toEqual([[], []]);
});

test('a single-member group quiesces immediately', () => {
  const cluster = new Cluster(1);
  cluster.tick(1_000);
  expect(cluster.quiescent).toEqual([1]);
});

test('a follower that wakes also wakes the leader', () => {
  const cluster = quiescentCluster();
  cluster.at(2).wake();
  expect(cluster.pending).toEqual(['2>1 wake']);
  expect(cluster.timerCalls).toEqual(['start', 'tick']);
  expect(cluster.counters.counts).toMatchObject({ quiescences: 3, wakes: 1 });
  cluster.deliver();
  expect([cluster.quiescent, cluster.woken]).toEqual([[3], [2, 1]]);
  cluster.heartbeat();
  expect(cluster.quiescent).toEqual([]);
});

test('a follower sends wake only if the leader did not wake it, and the leader never does', () => {
  const cluster = quiescentCluster();
  cluster.at(1).wake();
  cluster.heartbeat();
  expect([cluster.quiescent, cluster.pending]).toEqual([[], []]);
  const other = quiescentCluster();
  other.at(2).onPaxosMessage(3, 'pre-vote');
  expect(other.pending).toEqual(['2>1 wake']);
});

test('replies to earlier messages do not wake the leader', () => {
  const cluster = quiescentCluster();
  for (const kind of ['heartbeat-reply', '2b', 'lease-grant'] as const)
    cluster.at(1).onPaxosMessage(2, kind);
  expect(cluster.quiescent).toEqual([1, 2, 3]);
  cluster.at(1).onPaxosMessage(2, 'pre-vote');
  expect(cluster.quiescent).toEqual([2, 3]);
});

test('a follower that wakes during a round cancels the round', () => {
  const cluster = new Cluster();
  cluster.tick(1_000);
  cluster.deliver((kind, from) => kind === 'quiesce-ack' && from === 3);
  cluster.at(2).wake();
  cluster.deliver();
  cluster.send(3, 1, { kind: 'quiesce-ack', ballot: leaderBallot, round: 1 });
  expect(cluster.quiescent).toEqual([3]);
  expect(cluster.tick(1)).toContain(1);
});

test('ignores a wake message if the leader is awake or the ballot differs', () => {
  const cluster = quiescentCluster();
  cluster.send(2, 1, { kind: 'wake', ballot: ballot(0, 1) });
  expect(cluster.quiescent).toEqual([1, 2, 3]);
  const awake = new Cluster();
  awake.tick(999);
  awake.send(2, 1, { kind: 'wake', ballot: leaderBallot });
  awake.tick(1);
  expect(awake.pending).toEqual(['1>2 quiesce', '1>3 quiesce']);
});

test('the leader stays awake if it becomes busy before the last ack', () => {
  const cluster = new Cluster();
  cluster.tick(1_000);
  cluster.busyEngines.add(1);
  cluster.deliver();
  expect(cluster.quiescent).toEqual([2, 3]);
  expect(cluster.tick(1)).toEqual([1]);
});

test('a quiescent follower acknowledges a repeated request', () => {
  const cluster = new Cluster();
  cluster.tick(1_000);
  cluster.deliver((kind) => kind === 'quiesce-ack');
  cluster.tick(100);
  cluster.tick(1_000);
  cluster.deliver();
  expect(cluster.quiescent).toEqual([1, 2, 3]);
});
