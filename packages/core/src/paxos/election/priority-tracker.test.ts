/** Tests when a leader hands over to a voter with a higher priority. */
import { describe, expect, test } from 'vitest';
import type { FollowerProgress } from '../follower-progress.ts';
import type { Proposer } from '../proposer.ts';
import type { PaxosSettings } from '../settings.ts';
import { PriorityTracker } from './priority-tracker.ts';

const timeoutMs = 100;

/** What the leader knows about a follower. */
class Peer {
  readonly id: number;
  readonly eligibility = { priority: 2, canLead: true };
  executedThrough = 0;
  silentMs = 0;
  /** The last round of heartbeats that the peer has answered. */
  repliedRound = 1;
  isHealthy = true;
  hasProgress = true;

  constructor(id: number) {
    this.id = id;
  }
}

/** Replica 1 leads with priority 1. Peer 2 has priority 2, and peer 3 has priority 0. */
class Leader {
  readonly preferred = new Peer(2);
  readonly other = new Peer(3);
  readonly #peers = [this.preferred, this.other];
  readonly proposer = {
    base: 1,
    progressOf: (id: number) => this.#peers.find((peer) => peer.id === id && peer.hasProgress),
    reads: {
      lastContactMs: (id: number) => this.nowMs - this.#peer(id).silentMs,
      hasReplied: (id: number, round: number) => this.#peer(id).repliedRound >= round,
    } as object | undefined,
  };
  readonly tracker = new PriorityTracker(
    { self: 1, timings: { electionTimeoutMsMin: timeoutMs } } as PaxosSettings,
    this.proposer as unknown as Proposer,
    [2, 3],
  );
  nowMs = 5_000;
  dispatchedThrough = 0;

  constructor() {
    this.other.eligibility.priority = 0;
    this.tracker.onElected();
  }

  #peer(id: number): Peer {
    return id === 2 ? this.preferred : this.other;
  }

  /** Lets `ms` pass, and returns the voter to hand over to. */
  tick(ms = 0, healthy = this.#peers.filter(({ isHealthy }) => isHealthy)): number | undefined {
    this.nowMs += ms;
    const leader = { priority: 1, dispatchedThrough: this.dispatchedThrough };
    return this.tracker.choose(healthy as unknown as FollowerProgress[], leader, this.nowMs);
  }

  /** Returns how many timeouts pass from now until a handover, or Infinity if none comes. */
  timeoutsUntilHandover(): number {
    for (let timeouts = 0; timeouts <= 300; timeouts += 1)
      if (this.tick(timeouts === 0 ? 0 : timeoutMs) !== undefined) return timeouts;
    return Infinity;
  }

  /** Lets `timeouts` pass, and then receives a heartbeat from `leader`. */
  follow(leader: number, timeouts = 0): void {
    this.nowMs += timeouts * timeoutMs;
    this.tracker.onHeartbeat(leader, this.nowMs);
  }
}

describe('the choice of a successor', () => {
  test('a voter with a higher priority takes over after three timeouts', () => {
    const leader = new Leader();
    expect(leader.tracker.hasWaitingSuccessor).toBe(false);
    expect([leader.tick(), leader.tick(299)]).toEqual([undefined, undefined]);
    expect(leader.tracker.hasWaitingSuccessor).toBe(true);
    expect(leader.tick(1)).toBe(2);
  });

  test("a voter with the leader's own priority does not", () => {
    const leader = new Leader();
    leader.preferred.eligibility.priority = 1;
    expect(leader.timeoutsUntilHandover()).toBe(Infinity);
    expect(leader.tracker.hasWaitingSuccessor).toBe(false);
  });

  test('the best of the voters that have passed their probation is chosen', () => {
    const leader = new Leader();
    leader.other.eligibility.priority = 2;
    expect([leader.tick(), leader.tick(300), leader.tick()]).toEqual([undefined, 2, 3]);
  });

  test('a replica that is not a peer is never chosen', () => {
    const leader = new Leader();
    const healthy = [new Peer(4)];
    leader.follow(4);
    expect([leader.tick(0, healthy), leader.tick(300, healthy)]).toEqual([undefined, undefined]);
  });

  test('a voter must have executed what the leader had dispatched a timeout earlier', () => {
    const leader = new Leader();
    leader.dispatchedThrough = 10;
    leader.tick();
    leader.preferred.executedThrough = 9;
    expect(leader.timeoutsUntilHandover()).toBe(Infinity);
    expect(leader.tracker.hasWaitingSuccessor).toBe(true);
    leader.preferred.executedThrough = 10;
    expect(leader.timeoutsUntilHandover()).toBe(3);
  });

  test.each([
    [99, 2],
    [100, undefined],
  ])('a voter that has lacked a slot for %i ms: the successor is %s', (lagMs, successor) => {
    const leader = new Leader();
    leader.tick();
    leader.dispatchedThrough = 1;
    leader.tick(250);
    expect(leader.tick(lagMs)).toBe(successor);
  });

  test.each([
    [9, undefined],
    [10, 2],
  ])('with slot 10 decided before the election, a voter at slot %i gives %s', (slot, successor) => {
    const leader = new Leader();
    leader.tick();
    leader.proposer.base = 11;
    leader.tracker.onElected();
    leader.preferred.executedThrough = slot;
    leader.tick();
    leader.preferred.executedThrough = 10;
    expect(leader.tick(300)).toBe(successor);
  });
});

describe('probation', () => {
  const becomeUnhealthy = (leader: Leader): void => {
    leader.preferred.isHealthy = false;
    leader.tick();
    leader.preferred.isHealthy = true;
  };

  test.each<[string, (leader: Leader) => void]>([
    ['the voter is unhealthy for one tick', becomeUnhealthy],
    ['the voter disconnects', ({ tracker }) => tracker.onDisconnected(2)],
    ['the leader is elected again', ({ tracker }) => tracker.onElected()],
  ])('starts over if %s', (_, interrupt) => {
    const leader = new Leader();
    leader.tick();
    leader.tick(200);
    interrupt(leader);
    expect(leader.timeoutsUntilHandover()).toBe(3);
  });

  test('starts over only for the voter that was unhealthy', () => {
    const leader = new Leader();
    leader.other.eligibility.priority = 2;
    leader.tick();
    becomeUnhealthy(leader);
    expect(leader.tick(300)).toBe(3);
    const both = new Leader();
    both.other.eligibility.priority = 2;
    both.tick();
    both.tick(200, [both.other]);
    expect([both.tick(), both.tick(100), both.tick()]).toEqual([undefined, 3, undefined]);
  });

  test('doubles with each offer of the leadership, up to 200 timeouts', () => {
    const leader = new Leader();
    const periods = Array.from({ length: 9 }, () => leader.timeoutsUntilHandover());
    expect(periods).toEqual([3, 6, 12, 24, 48, 96, 192, 200, 200]);
  });

  test('doubles when the voter is elected, but not with each of its heartbeats', () => {
    const leader = new Leader();
    leader.follow(2);
    leader.follow(2, 10);
    leader.tracker.onElected();
    expect(leader.timeoutsUntilHandover()).toBe(6);
  });

  test('doubles again if the voter returns to the leadership', () => {
    const leader = new Leader();
    leader.follow(2);
    leader.tracker.onElected();
    leader.follow(2, 10);
    expect(leader.timeoutsUntilHandover()).toBe(12);
  });

  test("does not depend on another voter's promotions", () => {
    const leader = new Leader();
    leader.follow(3);
    expect(leader.timeoutsUntilHandover()).toBe(3);
  });

  test.each([
    [2, 6],
    [3, 12],
  ])('after an offer and an election %i timeouts later, lasts %i', (delay, expected) => {
    const leader = new Leader();
    leader.timeoutsUntilHandover();
    leader.follow(2, delay);
    expect(leader.timeoutsUntilHandover()).toBe(expected);
  });

  test('returns to the minimum 1,000 timeouts after the last promotion', () => {
    const leader = new Leader();
    leader.follow(2);
    leader.tick(995 * timeoutMs);
    expect(leader.timeoutsUntilHandover()).toBe(5);
  });

  test("returns to the minimum when the voter's priority changes", () => {
    const leader = new Leader();
    leader.timeoutsUntilHandover();
    leader.preferred.eligibility.priority = 3;
    expect(leader.timeoutsUntilHandover()).toBe(3);
  });

  test.each<[string, Partial<Peer>]>([
    ['answered no heartbeat', { repliedRound: 0 }],
    ['no recorded progress', { hasProgress: false }],
  ])('ignores the priority of a voter that has %s', (_, change) => {
    const leader = new Leader();
    leader.timeoutsUntilHandover();
    Object.assign(leader.preferred, change).eligibility.priority = 3;
    expect(leader.timeoutsUntilHandover()).toBe(6);
  });

  test('ignores all priorities while the leader tracks no heartbeats', () => {
    const leader = new Leader();
    leader.timeoutsUntilHandover();
    leader.proposer.reads = undefined;
    leader.preferred.eligibility.priority = 3;
    expect(leader.timeoutsUntilHandover()).toBe(6);
  });
});

describe("an operator's choice of the leader", () => {
  function chosenLeader(): Leader {
    const leader = new Leader();
    leader.tracker.onChosenByOperator();
    leader.tick();
    return leader;
  }

  test.each<[string, (leader: Leader) => void]>([
    ['nothing changes', () => {}],
    ['the voter is silent for less than a timeout', ({ preferred }) => (preferred.silentMs = 99)],
    ['the voter has no recorded progress', ({ preferred }) => (preferred.hasProgress = false)],
    ['another voter disconnects', ({ tracker }) => tracker.onDisconnected(3)],
  ])('holds if %s', (_, change) => {
    const leader = chosenLeader();
    change(leader);
    expect(leader.timeoutsUntilHandover()).toBe(Infinity);
    expect(leader.tracker.hasWaitingSuccessor).toBe(false);
  });

  test.each<[string, (leader: Leader) => void]>([
    ['the voter disconnects', ({ tracker }) => tracker.onDisconnected(2)],
    ['the voter is silent for a timeout', ({ preferred }) => (preferred.silentMs = 100)],
    ['the voter cannot lead', ({ preferred }) => (preferred.eligibility.canLead = false)],
    ["the voter's priority changes", ({ preferred }) => (preferred.eligibility.priority = 3)],
    ['no heartbeats are tracked', ({ proposer }) => (proposer.reads = undefined)],
    ['another replica leads', (leader) => leader.follow(3)],
    ['it is forgotten', ({ tracker }) => tracker.forgetOperatorChoice()],
  ])('ends if %s', (_, change) => {
    const leader = chosenLeader();
    change(leader);
    expect(leader.timeoutsUntilHandover()).toBe(3);
  });

  test("holds when the leader first learns the voter's priority", () => {
    const leader = new Leader();
    Object.assign(leader.preferred, { repliedRound: 0 }).eligibility.priority = 0;
    leader.tracker.onChosenByOperator();
    leader.tick();
    Object.assign(leader.preferred, { repliedRound: 1 }).eligibility.priority = 2;
    expect(leader.timeoutsUntilHandover()).toBe(Infinity);
  });
});
