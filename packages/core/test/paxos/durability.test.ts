/** Tests that promises and votes are durable before they are revealed, and are never broken. */
import { expect, test } from 'vitest';
import { ballot, batch, heartbeat, phase1a, phase1b, phase2a } from './fixture.ts';
import { PaxosHarness } from './harness.ts';

/** Runs replica 2 of three. Members 1 and 3 are scripted. */
const setUpAcceptor = () => new PaxosHarness({ scripted: [1, 3] });

test('a promise is not revealed before it is durable', () => {
  // Otherwise a restarted replica could vote below a promise that a leader relies on.
  const harness = setUpAcceptor();
  harness.inject(1, 2, phase1a(ballot(5, 1)));
  expect(harness.inFlight).toEqual([]);
  harness.crash(2);
  harness.restart(2);
  expect(harness.replica(2).view.promised).toEqual(ballot(0, 0, 0));

  harness.inject(1, 2, phase1a(ballot(5, 1)));
  harness.sync(2);
  expect(harness.findMessages('1b', { to: 1 })).toHaveLength(1);
  harness.crash(2);
  harness.restart(2);
  expect(harness.replica(2).view.promised).toEqual(ballot(5, 1));
  harness.inject(3, 2, phase2a(ballot(4, 3), 1, 'late'));
  expect(harness.findMessages('nack', { to: 3 })).toHaveLength(1);
});

test('a vote is not revealed before it is durable', () => {
  // Otherwise the leader could count a vote that is lost in a crash.
  const harness = setUpAcceptor();
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'x'));
  expect(harness.findMessages('2b')).toEqual([]);
  harness.sync(2);
  expect(harness.takeMessage('2b', { to: 1 }).message).toMatchObject({ through: 1 });
  expect(harness.replica(2).disk).toContainEqual({
    kind: 'vote',
    slot: 1,
    vote: { ballot: ballot(1, 1), value: batch('x') },
  });
});

test('a proposer’s own ballot is durable before it sends a 1a', () => {
  // Otherwise a restarted proposer could reuse the ballot and propose a different value in it.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  harness.campaign(1);
  expect(harness.inFlight).toEqual([]);
  harness.crash(1);
  harness.restart(1);
  harness.campaign(1);
  harness.sync(1);
  expect(harness.findMessages('1a').map((envelope) => envelope.message)).toMatchObject([
    { ballot: ballot(1, 1) },
    { ballot: ballot(1, 1) },
  ]);

  harness.crash(1);
  harness.restart(1);
  harness.campaign(1);
  expect(harness.replica(1).view.ballot).toEqual(ballot(2, 1));
});

test('a candidate counts its own promise only once it is durable', () => {
  // Until then it has one promise, and a quorum of three members is two.
  const harness = new PaxosHarness();
  harness.campaign(1);
  harness.sync(1);
  harness.crash(3);
  harness.deliver('1a', { to: 2 });
  harness.sync(2);
  harness.inject(2, 1, { kind: 'nack', ballot: ballot(1, 1), promised: ballot(2, 3) });
  harness.campaign(1);
  harness.inject(2, 1, phase1b(harness.replica(1).view.ballot));
  expect(harness.replica(1).view.role).toBe('phase1');
  harness.sync(1);
  expect(harness.replica(1).view.role).toBe('phase2');
});

test('a leader counts its own vote only once it is durable', () => {
  // Replica 2 has voted, but the leader's disk is slow. One durable vote of three is not a quorum.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.propose(1, 'x');
  harness.deliver('2a', { to: 2 });
  harness.sync(2);
  harness.deliver('2b', { from: 2 });
  expect(harness.replica(1).executed).toEqual([]);
  harness.sync(1);
  expect(harness.replica(1).executed).toEqual(['x']);
});

test('a quorum of followers decides without the leader’s own vote', () => {
  // A slow disk on the leader must not stop the group.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.propose(1, 'x');
  for (const id of [2, 3]) {
    harness.deliver('2a', { to: id });
    harness.sync(id);
    harness.deliver('2b', { from: id });
  }
  expect(harness.replica(1).executed).toEqual(['x']);
});

test('a leader sends a 2a in parallel with its own write', () => {
  // A 2a promises nothing, and waiting for the write would double the latency.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.propose(1, 'x');
  expect(harness.findMessages('2a')).toHaveLength(2);
});

test('a repeated 2b waits for every earlier write', () => {
  // The 2a is repeated before the vote is durable, so an immediate reply would reveal the vote.
  const harness = setUpAcceptor();
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'x'));
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'x'));
  harness.inject(1, 2, heartbeat(ballot(1, 1)));
  expect(harness.findMessages('2b')).toEqual([]);
  harness.sync(2, 1);
  expect(harness.findMessages('2b')).toHaveLength(1);
  harness.sync(2);
  expect(harness.findMessages('2b').map((envelope) => envelope.message)).toMatchObject([
    { through: 1 },
    { through: 1 },
    { through: 1 },
  ]);
});

test('a repeated 1a is answered again, once durable', () => {
  // The first 1b may have been lost. The promise is written only once.
  const harness = setUpAcceptor();
  harness.inject(1, 2, phase1a(ballot(1, 1)));
  harness.inject(1, 2, phase1a(ballot(1, 1)));
  expect(harness.findMessages('1b')).toEqual([]);
  harness.sync(2);
  expect(harness.findMessages('1b', { to: 1 })).toHaveLength(2);
  expect(harness.replica(2).disk.filter((r) => r.kind === 'promise')).toHaveLength(1);
});

test('a vote raises the promise', () => {
  // Replica 2 votes in round 5 without having seen its 1a. It must then reject round 4, because a
  // quorum may already have decided in round 5.
  const harness = setUpAcceptor();
  harness.inject(1, 2, phase2a(ballot(5, 1), 1, 'x'));
  expect(harness.replica(2).view.promised).toEqual(ballot(5, 1));
  harness.inject(3, 2, phase1a(ballot(4, 3)));
  harness.inject(3, 2, phase2a(ballot(4, 3), 1, 'y'));
  harness.sync(2);
  expect(harness.findMessages('1b')).toEqual([]);
  expect(harness.findMessages('nack', { to: 3 })).toHaveLength(2);

  harness.crash(2);
  harness.restart(2);
  expect(harness.replica(2).view.promised).toEqual(ballot(5, 1));
});

test('rejects a second value for the same slot and ballot, and reports a violation', () => {
  // The sender has violated the protocol. A quorum may already hold the first value.
  const harness = setUpAcceptor();
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'x'));
  harness.sync(2);
  harness.drop();
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'y'));
  harness.sync(2);
  expect(harness.findMessages('2b')).toEqual([]);
  expect(harness.replica(2).events).toContainEqual(expect.objectContaining({ kind: 'violation' }));
  const votes = harness.replica(2).disk.filter((r) => r.kind === 'vote');
  expect(votes).toEqual([
    { kind: 'vote', slot: 1, vote: { ballot: ballot(1, 1), value: batch('x') } },
  ]);
});

test('the same value in the same ballot is acknowledged again', () => {
  // The leader resends a 2a if it has not received the 2b.
  const harness = setUpAcceptor();
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'x'));
  harness.sync(2);
  harness.drop('2b');
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'x'));
  harness.sync(2);
  expect(harness.takeMessage('2b', { to: 1 }).message).toMatchObject({
    ballot: ballot(1, 1),
    through: 1,
  });
  expect(harness.replica(2).disk.filter((r) => r.kind === 'vote')).toHaveLength(1);
});

test('a vote in a higher ballot replaces a vote in a lower one', () => {
  // The leader of the higher ballot has run phase 1, so its value is safe.
  const harness = setUpAcceptor();
  harness.inject(1, 2, phase2a(ballot(1, 1), 1, 'x'));
  harness.inject(3, 2, phase2a(ballot(2, 3), 1, 'y'));
  harness.sync(2);
  harness.inject(3, 2, phase1a(ballot(3, 3)));
  harness.sync(2);
  expect(harness.takeMessage('1b', { to: 3 }).message).toMatchObject({
    reports: [{ slot: 1, state: 'voted', ballot: ballot(2, 3), value: batch('y') }],
  });
});
