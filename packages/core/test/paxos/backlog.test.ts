/** Tests voting far past a missing slot, and the backlog: decided slots that wait in the log. */
import { expect, test } from 'vitest';
import type { Effect } from '../../src/paxos/effect.ts';
import type { SlotReport } from '../../src/paxos/messages.ts';
import { zeroBallot } from '../../src/paxos/ballot.ts';
import {
  ballot,
  batch,
  durableMessagesOf,
  executedOf,
  filterByKind,
  learnReply,
  phase1b,
  phase2a,
  phase2b,
  recordsOf,
  sentMessagesOf,
  stop,
  voted,
} from './fixture.ts';
import { createLeader, createReplica, firstBallot } from './replica-fixture.ts';

const limits = { voteAheadSlotsMax: 4, slotsInFlightMax: 2, cacheBytesMax: 1 };

/** Replica 3 has no slot, and votes in slots 101 to `through`. All but the last are decided. */
function createFarFollower(through: number, valueAt = (slot: number) => batch(`v${slot}`)) {
  const replica = createReplica(3, {}, { limits });
  const effects = [];
  for (let slot = 101; slot <= through; slot += 1) {
    const fields = { base: 101, decidedThrough: slot - 1 };
    effects.push(...replica.receive(1, phase2a(firstBallot, slot, valueAt(slot), fields)));
  }
  const reports = (): readonly SlotReport[] => {
    const request = { ballot: ballot(9, 2), fromSlot: 1, bytesMax: 1_000 };
    const reply = replica.receive(2, { kind: '1a', ...request, releasedLeaseBallot: zeroBallot });
    return filterByKind(durableMessagesOf(reply), '1b').flatMap((message) => message.reports);
  };
  return { ...replica, effects, reports };
}

test('a follower far behind votes, and keeps only undecided votes in memory', () => {
  const { effects, paxos, reports } = createFarFollower(200);
  expect(durableMessagesOf(effects).at(-1)).toEqual(phase2b(firstBallot, 200));
  expect([...paxos.acceptor.votes.keys()]).toEqual([200]);
  expect(recordsOf(effects).filter(({ kind }) => kind === 'decided')).toHaveLength(99);
  expect(reports()).toEqual([
    { slot: 101, state: 'logged', through: 199 },
    voted(200, firstBallot, 'v200'),
  ]);
});

test('a vote from an earlier ballot does not enter the backlog (P8)', () => {
  const { receive, reports } = createFarFollower(101);
  receive(2, phase2a(ballot(2, 2), 102, 'w', { base: 101, decidedThrough: 101 }));
  expect(reports()[0]).toEqual(voted(101, firstBallot, 'v101'));
});

test('a stop does not enter the backlog (R9)', () => {
  const { reports } = createFarFollower(103, (slot) => (slot === 102 ? stop : batch('v')));
  expect(reports()[1]).toMatchObject({ slot: 102, state: 'voted', value: stop });
});

test('votes that are never announced as decided are bounded', () => {
  const { paxos, receive } = createReplica(3, {}, { limits });
  for (let round = 1; round <= 30; round += 1)
    receive(1, phase2a(ballot(round, 1), 100 * round, 'v', { base: 100 * round }));
  expect(paxos.acceptor.votes.size).toBe(12);
});

test('a follower reads its backlog from its own log, and asks a peer if that fails', () => {
  const { paxos, receive, step } = createFarFollower(104);
  step({ kind: 'snapshot-installed', slot: 100, membership: paxos.membership });
  const effects = step({ kind: 'tick' }, 50);
  expect(effects.at(-1)).toMatchObject({ kind: 'serve', to: 3, fromSlot: 101, through: 103 });
  const executed = receive(3, learnReply(101, ['v101']), 50);
  expect([executedOf(executed), recordsOf(executed)]).toEqual([['v101'], []]);
  receive(3, learnReply(102, []), 50);
  const requests = [60, 100, 140].flatMap((nowMs) => sentMessagesOf(step({ kind: 'tick' }, nowMs)));
  expect(requests).toMatchObject([{ kind: 'learn-request', fromSlot: 102 }]);
  const repair = recordsOf(receive(1, learnReply(102, ['v102']), 100));
  expect(repair[0]).toMatchObject({ kind: 'decided', slot: 102 });
});

test('a follower whose backlog has filled its log asks for a snapshot', () => {
  const { step } = createFarFollower(104);
  step({ kind: 'storage', isDiskFull: true });
  expect(step({ kind: 'tick' })).toContainEqual({
    kind: 'snapshot-needed',
    neededSlot: 1,
    peer: 3,
  });
});

test('a follower whose votes after a short gap have filled its log asks for a snapshot', () => {
  // The log has no room for the missing slot, and cannot be truncated without that slot.
  const { paxos, receive, step } = createReplica(3);
  const requestsAt = (nowMs: number) =>
    step({ kind: 'tick' }, nowMs).filter(({ kind }) => kind === 'snapshot-needed');
  receive(1, phase2a(firstBallot, 2, 'b', { decidedThrough: 1 }));
  step({ kind: 'storage', isDiskFull: true });
  expect(paxos.learner.backlog.isEmpty).toBe(true);
  expect(requestsAt(0)).toEqual([]);
  expect(requestsAt(5_000)).toEqual([{ kind: 'snapshot-needed', neededSlot: 1, peer: 3 }]);
  receive(1, learnReply(1, ['a']), 5_000);
  expect([...requestsAt(5_000), ...requestsAt(10_000)]).toEqual([]);
});

test('a replica that loads a snapshot votes, but neither executes nor campaigns (R8)', () => {
  const { paxos, receive, step } = createReplica(3);
  step({ kind: 'loading', isLoading: true });
  const effects = receive(1, phase2a(firstBallot, 1, 'a', { decidedThrough: 1 }));
  expect([durableMessagesOf(effects), executedOf(effects)]).toEqual([
    [phase2b(firstBallot, 1)],
    [],
  ]);
  step({ kind: 'campaign' });
  expect(paxos.view.role).toBe('follower');
  expect(executedOf(step({ kind: 'loading', isLoading: false }))).toEqual(['a']);
});

function electWith(reports: readonly SlotReport[]) {
  const replica = createReplica(1);
  for (const message of durableMessagesOf(replica.step({ kind: 'campaign' }), 1))
    replica.receive(1, message);
  const effects = replica.receive(2, phase1b(firstBallot, { reports }));
  const proposed = filterByKind(sentMessagesOf(effects, 2), '2a').map(({ slot }) => slot);
  return { ...replica, proposed };
}

test('a new leader starts after a backlog that begins at its first missing slot (P4)', () => {
  const backlog = { slot: 1, state: 'logged', through: 50 } as const;
  const { paxos, proposed } = electWith([backlog, voted(51, zeroBallot, 'x')]);
  expect([paxos.proposer.base, proposed]).toEqual([51, [51]]);
});

test('a new leader settles only the slots before a backlog, then campaigns again (P4, Q1)', () => {
  const backlog = { slot: 2, state: 'logged', through: 50 } as const;
  const votes = [voted(1, zeroBallot, 'x'), backlog, voted(51, zeroBallot, 'y')];
  const { paxos, proposed, receive, step } = electWith(votes);
  expect([proposed, paxos.view.freeSlots, paxos.proposer.barrier]).toEqual([[1], 0, 51]);
  for (const from of [1, 2]) receive(from, phase2b(firstBallot, 1));
  step({ kind: 'tick' });
  expect(paxos.view).toMatchObject({ role: 'phase1', dispatchedThrough: 1 });
});

test('a new leader fetches the backlog that it skipped, even if it has nothing to propose', () => {
  const { step } = electWith([{ slot: 1, state: 'logged', through: 50 }]);
  const sent = [10, 50].flatMap((nowMs) => sentMessagesOf(step({ kind: 'tick' }, nowMs)));
  expect(filterByKind(sent, 'learn-request')).toMatchObject([{ fromSlot: 1 }]);
});

test('a replica settles a corrupt slot before its own backlog, then reads that backlog', () => {
  const restored = { lost: new Map([[1, ballot(1, 2)]]), backlog: [{ from: 2, through: 50 }] };
  const { paxos, receive, step } = createReplica(1, { ...restored, promised: ballot(1, 2) });
  const deliverOwn = (effects: readonly Effect[]) =>
    durableMessagesOf(effects, 1).flatMap((message) => receive(1, message));
  const elect = (effects: readonly Effect[], fields: Parameters<typeof phase1b>[1]) => {
    deliverOwn(effects);
    deliverOwn(receive(2, phase1b(paxos.proposer.ballot, fields)));
  };
  elect(step({ kind: 'campaign' }), { reports: [voted(1, ballot(1, 2), 'x')] });
  expect(executedOf(receive(2, phase2b(paxos.proposer.ballot, 1)))).toEqual(['x']);
  elect(step({ kind: 'tick' }), { fromSlot: 2 });
  expect([paxos.view.role, paxos.proposer.base]).toEqual(['phase2', 51]);
  expect(step({ kind: 'tick' })).toContainEqual(expect.objectContaining({ kind: 'serve', to: 1 }));
});

test('a leader with a full log does not choose a successor that votes but is far behind', () => {
  const { receive, step } = createLeader({ limits });
  for (let slot = 1; slot <= 10; slot += 1) {
    step({ kind: 'propose', value: batch(`v${slot}`) });
    for (const from of [1, 2, 3]) receive(from, phase2b(firstBallot, slot));
  }
  const sent = [50, 100, 150].flatMap((nowMs) => {
    if (nowMs === 100) step({ kind: 'storage', isDiskFull: true }, nowMs);
    const heartbeats = filterByKind(sentMessagesOf(step({ kind: 'tick' }, nowMs), 2), 'heartbeat');
    return heartbeats.flatMap(({ round }) => {
      const reply = { kind: 'heartbeat-reply', ballot: firstBallot, round } as const;
      return [
        ...receive(2, { ...reply, isDiskFull: false, executedThrough: 0 }, nowMs),
        ...receive(3, { ...reply, isDiskFull: false, executedThrough: 10 }, nowMs),
      ];
    });
  });
  expect(filterByKind(sentMessagesOf(sent, 3), 'timeout-now')).not.toEqual([]);
});

test('a leader without a quorum lets a follower skip the decided slots, and no others (P6)', () => {
  const { receive, step } = createLeader({ limits });
  receive(3, phase2b(firstBallot, 0));
  const basesAt = (nowMs: number): number[] =>
    filterByKind(sentMessagesOf(step({ kind: 'tick' }, nowMs), 3), 'heartbeat').map((m) => m.base);
  for (let slot = 1; slot <= 10; slot += 1) {
    step({ kind: 'propose', value: batch(`v${slot}`) });
    for (const from of [1, 2]) receive(from, phase2b(firstBallot, slot));
  }
  expect([basesAt(50), basesAt(100)]).toEqual([[1], [1]]);
  step({ kind: 'propose', value: batch('waits') }, 100);
  expect([basesAt(150), basesAt(200)]).toEqual([[1], [11]]);
});
