/** Tests what a leader requires before it proposes a membership change, and what it proposes. */
import type { Member, Membership } from '@rsl/core';
import { decodeStopValue } from '@rsl/core/internal';
import { describe, expect, test } from 'vitest';
import { placeholderStoreId } from './change-rules.ts';
import { LagTracker } from './lag-tracker.ts';
import { type ChangeContext, MembershipChange } from './membership-change.ts';
import { PeerTracker } from './peer-tracker.ts';

const nowMs = 10_000;
/** A peer whose last contact was at this time is down. */
const longAgoMs = 1_000;
const decidedThrough = 100;
const newStore = 'f'.repeat(16);
const fullLog = { kind: 'log-full', problem: 'has a full log' } as const;
const stalledDisk = { kind: 'disk-stalled', problem: 'has a stalled disk' } as const;

const storeOf = (id: number): string => String(id).repeat(16);

const voter = (id: number, fields: Partial<Member> = {}): Member => ({
  id,
  store: storeOf(id),
  role: 'voter',
  addresses: { tcp: `host${id}:7000` },
  ...fields,
});
const voters = (...ids: number[]): Member[] => ids.map((id) => voter(id));
const observer = (id: number): Member => voter(id, { role: 'observer' });
/** A member to add or to renew, whose store ID the leader must find out. */
const unresolved = (member: Member): Member => ({ ...member, store: placeholderStoreId });

const membershipOf = (members: Member[], fields: Partial<Membership> = {}): Membership => ({
  group: 'a'.repeat(16),
  number: 1,
  firstSlot: 1,
  members,
  previous: [],
  ...fields,
});

const changeTo = (members: Member[], { isForced = false } = {}): MembershipChange =>
  new MembershipChange({ target: membershipOf(members), isForced });

/** The state of replica 1 as the leader. At first, the other members are up and caught up. */
class Leader implements ChangeContext {
  readonly self = 1;
  readonly current: Membership;
  readonly decidedThrough = decidedThrough;
  readonly peers = new PeerTracker({ peerMs: 1_500 });
  readonly lagTracker = new LagTracker({ lagMs: 500 });
  readonly nowMs = nowMs;
  readonly freeSlots = 1;
  readonly unfitness = new Map<number, typeof fullLog | typeof stalledDisk>();
  readonly idsWithoutRelease = new Set<number>();
  readonly pollUnfitness = (id: number) => this.unfitness.get(id);
  readonly capabilitiesOf = (id: number) =>
    this.idsWithoutRelease.has(id) ? ({ missingRelease: 'next' } as never) : undefined;

  constructor(members = voters(1, 2, 3), fields: Partial<Membership> = {}) {
    this.current = membershipOf(members, fields);
    for (const { id } of members) if (id !== this.self) this.hear(id);
  }

  /** Receives the status of a peer. */
  hear(id: number, { atMs = nowMs, store = storeOf(id), through = decidedThrough } = {}): this {
    this.peers.recordStatus(id, store, through, atMs);
    return this;
  }

  markUnfit(unfitness: typeof fullLog | typeof stalledDisk, ...ids: number[]): this {
    for (const id of ids) this.unfitness.set(id, unfitness);
    return this;
  }
}

const laggingIds = (change: MembershipChange, leader: Leader): number[] =>
  change.laggingMembers(leader).map(({ id }) => id);

test('a change is not automatic by default, and expires after its latest request', () => {
  const change = changeTo(voters(1, 2));
  expect(change.isAutomatic).toBe(false);
  change.addRequester(2, 7, 1_000);
  change.addRequester(3, 8, 2_000);
  expect([...change.requesters]).toEqual([
    [2, 7],
    [3, 8],
  ]);
  expect([change.isExpired(2_500, 500), change.isExpired(2_501, 500)]).toEqual([false, true]);
});

describe('checkQuorum', () => {
  const reasonOf = (members: Member[], leader: Leader): string | undefined =>
    changeTo(members).checkQuorum(leader)?.reason;

  test('accepts a target in which exactly a quorum can vote', () => {
    expect(reasonOf(voters(1, 2, 3), new Leader().hear(3, { atMs: longAgoMs }))).toBeUndefined();
  });

  test('names each voter that cannot vote, unless the change is forced', () => {
    const leader = new Leader().hear(2, { atMs: longAgoMs }).markUnfit(stalledDisk, 3);
    expect(changeTo(voters(1, 2, 3)).checkQuorum(leader)).toEqual({
      rule: 'quorum-is-up',
      reason:
        'member 2 is not up and member 3 has a stalled disk, so the next configuration would ' +
        'have no quorum',
    });
    expect(changeTo(voters(1, 2, 3), { isForced: true }).checkQuorum(leader)).toBeUndefined();
  });

  test('leaves out new voters, which the change waits for instead', () => {
    const leader = new Leader([voter(1), observer(2)]).hear(2, { atMs: longAgoMs });
    expect(reasonOf(voters(1, 2), leader)).toBeUndefined();
    expect(reasonOf([voter(1), unresolved(voter(4))], leader)).toBeUndefined();
  });

  test('counts a silent voter as up while it is connected', () => {
    const leader = new Leader().hear(2, { atMs: longAgoMs });
    leader.peers.onConnected(2);
    expect(reasonOf(voters(1, 2), leader)).toBeUndefined();
  });

  test('counts a voter as down if it has another store, or has never reported', () => {
    const wiped = new Leader().hear(2, { store: newStore });
    expect(reasonOf(voters(1, 2), wiped)).toMatch(/^member 2 is not up/);
    const unheard = new Leader([voter(1)], { members: voters(1, 2) });
    expect(reasonOf(voters(1, 2), unheard)).toMatch(/^member 2 is not up/);
  });

  test('excuses full logs if they already leave the group without a quorum', () => {
    const leader = new Leader().markUnfit(fullLog, 2, 3);
    expect(reasonOf(voters(1, 2, 3), leader)).toBeUndefined();
    expect(reasonOf(voters(1, 2), leader)).toBeUndefined();
  });

  test('does not excuse a full log if the group has a quorum without it', () => {
    const leader = new Leader().markUnfit(fullLog, 2).hear(3, { atMs: longAgoMs });
    expect(reasonOf(voters(1, 2, 3), leader)).toMatch(/^member 2 has a full log and member 3/);
  });

  test('does not excuse full logs if the target is further from a quorum', () => {
    const leader = new Leader().markUnfit(fullLog, 2, 3);
    expect(reasonOf(voters(2, 3), leader)).toMatch(/^member 2 has a full log and member 3/);
  });

  test('excuses no other problem, and no new voter', () => {
    const leader = new Leader().markUnfit(fullLog, 2, 3).markUnfit(stalledDisk, 1);
    expect(reasonOf(voters(1, 2), leader)).toMatch(/^member 1 has a stalled disk, so/);
    const full = new Leader().hear(4).markUnfit(fullLog, 2, 3, 4);
    expect(changeTo(voters(1, 2, 4)).laggingMembers(full)).toEqual([
      { id: 4, behindSlots: 0, problem: 'has a full log' },
    ]);
  });
});

describe('checkRenewals', () => {
  function refusalOf(id: number, leader: Leader, requestedMs = [nowMs - 1]) {
    const members = voters(1, 2, 3).map((member) =>
      member.id === id ? unresolved(member) : member,
    );
    const change = changeTo([...members, unresolved(voter(4))]);
    for (const atMs of requestedMs) change.addRequester(1, 1, atMs);
    return change.checkRenewals(leader);
  }

  test('refuses to renew the leader, or a member that has since run with its listed store', () => {
    const reason = 'member 2 has not lost its data';
    expect(refusalOf(2, new Leader())).toEqual({ rule: 'needs-renewal', reason });
    expect(refusalOf(1, new Leader())?.reason).toBe('member 1 has not lost its data');
  });

  test('counts from the first request', () => {
    expect(refusalOf(2, new Leader(), [nowMs])).toBeUndefined();
    expect(refusalOf(2, new Leader(), [nowMs - 1, nowMs])).toBeDefined();
  });

  test('accepts a member that has a new store or has never reported, and an added one', () => {
    expect(refusalOf(2, new Leader().hear(2, { store: newStore }).hear(4))).toBeUndefined();
    expect(refusalOf(2, new Leader([voter(1)], { members: voters(1, 2, 3) }))).toBeUndefined();
  });
});

describe('laggingMembers', () => {
  const withAdded = (member = voter(4)): Member[] => [...voters(1, 2, 3), unresolved(member)];

  test('lists a new voter until it has reported and caught up', () => {
    const change = changeTo(withAdded());
    const leader = new Leader();
    expect(change.laggingMembers(leader)).toStrictEqual([{ id: 4, behindSlots: undefined }]);
    leader.hear(4, { through: 30 });
    expect(change.laggingMembers(leader)).toStrictEqual([{ id: 4, behindSlots: 70 }]);
    expect(change.laggingMembers(leader.hear(4))).toEqual([]);
  });

  test.each([
    [0, 20],
    [90, 10],
  ])('in a group restored at slot 80, a member at slot %i lacks %i', (through, behindSlots) => {
    const leader = new Leader(voters(1, 2, 3), { initialState: { slot: 80, digest: '' } });
    leader.hear(4, { through });
    expect(changeTo(withAdded()).laggingMembers(leader)).toEqual([{ id: 4, behindSlots }]);
  });

  test('gives the problem of a member only while it is up', () => {
    const change = changeTo(withAdded());
    const leader = new Leader().hear(4, { through: 101 }).markUnfit(stalledDisk, 4);
    const { problem } = stalledDisk;
    expect(change.laggingMembers(leader)).toEqual([{ id: 4, behindSlots: 0, problem }]);
    leader.hear(4, { atMs: longAgoMs });
    expect(change.laggingMembers(leader)).toStrictEqual([{ id: 4, behindSlots: 0 }]);
  });

  test('waits only for the store ID of an observer, or of any member if forced', () => {
    for (const change of [
      changeTo(withAdded(observer(4))),
      changeTo(withAdded(), { isForced: true }),
    ]) {
      expect(laggingIds(change, new Leader())).toEqual([4]);
      expect(laggingIds(change, new Leader().hear(4, { atMs: longAgoMs }))).toEqual([4]);
      expect(laggingIds(change, new Leader().hear(4, { through: 0 }))).toEqual([]);
    }
  });

  test('waits for a promoted observer that has caught up, but is down', () => {
    const leader = new Leader([...voters(1, 2, 3), observer(4)]).hear(4, { atMs: longAgoMs });
    expect(laggingIds(changeTo(voters(1, 2, 3, 4)), leader)).toEqual([4]);
  });

  test('waits for existing voters only if the others are no quorum', () => {
    const leader = new Leader().hear(3, { through: 0 });
    expect(laggingIds(changeTo(voters(1, 2, 3)), leader)).toEqual([]);
    expect(laggingIds(changeTo(voters(1, 3)), leader)).toEqual([3]);
    expect(laggingIds(changeTo(voters(1, 3), { isForced: true }), leader)).toEqual([]);
  });

  test('waits for a connected voter that has never reported', () => {
    const leader = new Leader([voter(1)]);
    leader.peers.onConnected(2);
    expect(laggingIds(changeTo([voter(1), unresolved(voter(2))]), leader)).toEqual([2]);
  });

  test('lists the leader itself if it cannot vote', () => {
    const leader = new Leader().markUnfit(stalledDisk, 1);
    const { problem } = stalledDisk;
    expect(changeTo(voters(1, 2)).laggingMembers(leader)).toEqual([
      { id: 1, behindSlots: 0, problem },
    ]);
  });

  test('waits for a node that is shutting down after its removal', () => {
    const leader = new Leader().hear(4, { store: placeholderStoreId });
    expect(changeTo(withAdded(observer(4))).laggingMembers(leader)).toEqual([
      { id: 4, behindSlots: 0, problem: 'was removed; if it stops, start it again' },
    ]);
  });

  describe('a member to renew', () => {
    const renewal = (): MembershipChange => changeTo([...voters(1, 2), unresolved(voter(3))]);
    function leaderInDeploy(members = voters(1, 2, 3)): Leader {
      const leader = new Leader(members).hear(3, { store: newStore, through: 0 });
      leader.idsWithoutRelease.add(3);
      return leader;
    }

    test('is listed while it has its old store, and until it has caught up with a new one', () => {
      const leader = new Leader();
      expect(renewal().laggingMembers(leader)).toEqual([
        { id: 3, behindSlots: 0, problem: 'has not lost its data, and so needs no renewal' },
      ]);
      leader.hear(3, { store: newStore, through: 0 });
      expect(renewal().laggingMembers(leader)).toEqual([{ id: 3, behindSlots: 100 }]);
      expect(renewal().laggingMembers(leader.hear(3, { store: newStore }))).toEqual([]);
    });

    test('need not catch up if it is a fit voter that lacks a release', () => {
      expect(laggingIds(renewal(), leaderInDeploy())).toEqual([]);
      expect(laggingIds(renewal(), leaderInDeploy().markUnfit(stalledDisk, 3))).toEqual([3]);
      expect(laggingIds(renewal(), leaderInDeploy([...voters(1, 2), observer(3)]))).toEqual([3]);
      const down = leaderInDeploy().hear(3, { store: newStore, atMs: longAgoMs });
      const resolved = changeTo([...voters(1, 2), voter(3, { store: newStore })]);
      expect(laggingIds(resolved, down)).toEqual([3]);
    });
  });

  describe('an ID that is added again at another address', () => {
    const moved = voter(4, { role: 'observer', addresses: { tcp: 'elsewhere:7000' } });
    const afterRemoval = (): Leader =>
      new Leader(voters(1, 2, 3), { previous: voters(1, 2, 3, 4) });

    test('is listed while the removed node answers for it', () => {
      const longAfter = new Leader();
      longAfter.peers.onConfigurationStarted(afterRemoval().current);
      for (const leader of [afterRemoval(), longAfter]) {
        expect(changeTo(withAdded(moved)).laggingMembers(leader.hear(4))).toEqual([
          { id: 4, behindSlots: 0, problem: expect.stringMatching(/^was removed at another addr/) },
        ]);
      }
    });

    test('is not listed once a new node answers, or if the address is the old one', () => {
      const withNewNode = afterRemoval().hear(4, { store: newStore });
      expect(laggingIds(changeTo(withAdded(moved)), withNewNode)).toEqual([]);
      expect(laggingIds(changeTo(withAdded(observer(4))), afterRemoval().hear(4))).toEqual([]);
    });

    test('differs from a member that moves while it is renewed', () => {
      const members = [...voters(1, 2, 3), observer(4)];
      const [lagging] = changeTo(withAdded(moved)).laggingMembers(
        new Leader(members, { previous: members }),
      );
      expect(lagging?.problem).toMatch(/^has not lost its data/);
    });

    test('is listed without a problem until any node answers', () => {
      expect(changeTo(withAdded(moved)).laggingMembers(afterRemoval())).toEqual([{ id: 4 }]);
    });
  });
});

describe('createStopValue', () => {
  const nextLeaderOf = (members: Member[], leader: Leader): number =>
    decodeStopValue(changeTo(members, { isForced: true }).createStopValue(leader)).nextLeader;

  test('fills in the reported store IDs, and keeps the others and the cookie', () => {
    const target = membershipOf([...voters(1, 2, 3), unresolved(voter(4))], { cookie: 'c' });
    const leader = new Leader().hear(4).hear(3, { store: newStore });
    const value = new MembershipChange({ target, isForced: false }).createStopValue(leader);
    expect(decodeStopValue(value)).toEqual({
      members: voters(1, 2, 3, 4),
      cookie: 'c',
      nextLeader: 1,
    });
  });

  test('keeps the leader if it remains a voter', () => {
    expect(nextLeaderOf(voters(2, 1), new Leader())).toBe(1);
    expect(nextLeaderOf([observer(1), voter(2)], new Leader())).toBe(2);
  });

  test('otherwise prefers the most advanced existing voter that is up', () => {
    const leader = new Leader([...voters(1, 2, 3, 4), observer(5)]).hear(6);
    leader.hear(2, { through: 50 }).hear(3, { through: 60 }).hear(4, { atMs: longAgoMs });
    expect(nextLeaderOf(voters(2, 3, 4, 5, 6), leader)).toBe(3);
    expect(nextLeaderOf(voters(3, 2), leader)).toBe(3);
  });

  test('then the most advanced new voter that is up, and then the first voter', () => {
    const leader = new Leader().hear(2, { atMs: longAgoMs }).hear(3, { atMs: longAgoMs });
    leader.hear(4, { through: 10 }).hear(5, { through: 20 });
    expect(nextLeaderOf(voters(2, 4, 5), leader)).toBe(5);
    expect(nextLeaderOf([observer(4), ...voters(3, 2)], leader)).toBe(3);
  });
});
