/** Tests the rules for vetoes, withheld votes, priorities and slots that stay undecided. */
import { expect, test } from 'vitest';
import type { ElectionPolicy } from '../../src/paxos/election/policy.ts';
import { ballot, phase1a } from './fixture.ts';
import { PaxosHarness, type PaxosHarnessOptions } from './harness.ts';

const defaults = { priority: 0, canLead: true, withholdsVotesFrom: [], electionTimeoutMsMin: 300 };

function setPolicy(harness: PaxosHarness, id: number, policy: Partial<ElectionPolicy>): void {
  harness.step(id, { kind: 'policy', policy: { ...defaults, ...policy } });
}

function setUp(options: PaxosHarnessOptions = {}): PaxosHarness {
  const harness = new PaxosHarness(options);
  harness.elect(1);
  harness.wait(100);
  return harness;
}

const leadersOf = (harness: PaxosHarness): number[] =>
  [...harness.replicas].filter(([, r]) => r.alive && r.view.role === 'phase2').map(([id]) => id);
const termsOf = (harness: PaxosHarness, id: number): number =>
  harness.replica(id).events.filter(({ kind }) => kind === 'leading').length;

test('with canLead false, a replica still votes but ignores requests to campaign', () => {
  const harness = setUp();
  setPolicy(harness, 2, { canLead: false });
  harness.campaign(2);
  harness.inject(1, 2, { kind: 'timeout-now', ballot: harness.replica(1).view.ballot });
  expect(harness.replica(2).view.role).toBe('follower');
  harness.crash(1);
  harness.wait(1_000);
  expect(leadersOf(harness)).toEqual([3]);
});

test('a veto ends a campaign that has begun', () => {
  const harness = new PaxosHarness();
  harness.campaign(1);
  setPolicy(harness, 1, { canLead: false });
  harness.settle();
  expect(termsOf(harness, 1)).toBe(0);
});

test('a vetoed leader without a successor steps down', () => {
  const harness = setUp({ replicas: 1 });
  setPolicy(harness, 1, { canLead: false });
  harness.wait(700);
  expect(leadersOf(harness)).toEqual([]);
});

test('a member from which votes are withheld gets no reply of any kind', () => {
  const harness = setUp({ lease: { durationMs: 200, drift: 0.01 } });
  setPolicy(harness, 2, { withholdsVotesFrom: [1] });
  for (const kind of ['heartbeat-reply', '2b', 'lease-grant', '1b', 'pre-vote-granted'] as const)
    harness.lostKinds.add(kind);
  harness.propose(1, 'x');
  harness.wait(100);
  harness.inject(1, 2, { kind: 'pre-vote', ballot: ballot(5, 1) });
  harness.inject(1, 2, phase1a(ballot(6, 1)));
  harness.settle();
  expect(new Set(harness.lost.map(({ from }) => from))).toEqual(new Set([3]));
});

test('a shorter election timeout does not end a lease that was granted', () => {
  const harness = setUp({ lease: { durationMs: 290, drift: 0.01 } });
  harness.crash(1);
  for (const id of [2, 3]) setPolicy(harness, id, { electionTimeoutMsMin: 20 });
  harness.wait(230);
  expect(leadersOf(harness)).toEqual([]);
  harness.wait(1_000);
  expect(leadersOf(harness)).toHaveLength(1);
});

test('an unstable member with the highest priority soon stops getting the leadership', () => {
  const harness = setUp();
  setPolicy(harness, 3, { priority: 1 });
  for (let i = 0; i < 6; i += 1) {
    harness.wait(1_500);
    harness.isolate(3);
    harness.wait(700);
    harness.rejoin(3);
  }
  expect(termsOf(harness, 3)).toBe(1);
  harness.wait(2_500);
  expect(leadersOf(harness)).toEqual([3]);
});

test.each([
  ['the leader', 3, 1],
  ['the preferred member', 2, 6],
])("an operator's choice beats priorities until that of %s changes", (_, id, priority) => {
  const harness = setUp();
  setPolicy(harness, 2, { priority: 5 });
  harness.wait(5_000);
  expect(leadersOf(harness)).toEqual([2]);
  harness.step(3, { kind: 'transfer', to: 3 });
  harness.wait(10_000);
  expect(leadersOf(harness)).toEqual([3]);
  setPolicy(harness, id, { priority });
  harness.wait(10_000);
  expect(leadersOf(harness)).toEqual([2]);
});

test('a replica that is catching up waits longer before it campaigns', () => {
  const harness = setUp();
  harness.replica(2).autoExecute = false;
  setPolicy(harness, 2, { priority: 1 });
  harness.propose(1, 'x');
  harness.wait(2_000);
  expect(leadersOf(harness)).toEqual([1]);
  setPolicy(harness, 3, { canLead: false });
  harness.crash(1);
  harness.wait(540);
  expect(leadersOf(harness)).toEqual([]);
  harness.wait(500);
  expect(leadersOf(harness)).toEqual([2]);
});

test.each(['2a', '2b'] as const)('a leader whose %s messages are lost is replaced', (kind) => {
  const harness = setUp();
  setPolicy(harness, 1, { priority: 1 });
  harness.lostKinds.add(kind);
  harness.propose(1, 'x');
  harness.wait(3_900);
  expect(leadersOf(harness)).toEqual([1]);
  harness.wait(200);
  harness.lostKinds.clear();
  harness.wait(4_000);
  expect(termsOf(harness, 1)).toBe(1);
  expect(leadersOf(harness)).toHaveLength(1);
  expect(harness.replica(3).executed).toEqual(['x']);
});

test.each([
  ['full', { kind: 'storage', isDiskFull: true }],
  ['slow', { kind: 'log-stall', isLogStalled: true }],
] as const)('a leader stays while a quorum has %s disks', (_, input) => {
  const harness = setUp();
  for (const id of [2, 3]) harness.step(id, input);
  harness.lostKinds.add('2b');
  harness.propose(1, 'x');
  harness.wait(5_000);
  expect(leadersOf(harness)).toEqual([1]);
  expect(termsOf(harness, 1)).toBe(1);
});

test('a large value gets more time to be decided', () => {
  const harness = setUp();
  harness.lostKinds.add('2a');
  harness.propose(1, 'x'.repeat(32 * 1_024));
  harness.wait(4_400);
  expect(leadersOf(harness)).toEqual([1]);
  harness.wait(200);
  expect(leadersOf(harness)).not.toContain(1);
});
