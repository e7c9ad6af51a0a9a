/** Tests the check behind `/readyz`, with a scripted replica and simulated time. */
import type { GroupHealth, MemberHealth } from '@rsl/core';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { AdminTarget } from '../src/api.ts';
import { createReadinessCheck } from '../src/readiness.ts';

const verdictOf = (kind: GroupHealth['kind'], own: Partial<MemberHealth> = {}): GroupHealth => ({
  kind,
  failuresTolerated: 0,
  message: '',
  members: [{ id: 1, isVoting: true, canStop: true, problem: undefined, alarms: [], ...own }],
});
const behind = verdictOf('degraded', { isVoting: false, problem: 'is behind the leader' });
const observers = [{ id: 1, role: 'observer' }];

function createReplica(changes: object = {}, readMs = 0) {
  const status = {
    self: 1,
    state: 'follower',
    alarms: [],
    members: [{ id: 1, role: 'voter' }],
    health: verdictOf('healthy'),
    timeouts: { voteMs: 300 },
    ...changes,
  };
  const barrier = vi.fn(async (_: string, { timeoutMs }: { timeoutMs: number }) => {
    await new Promise((resolve) => setTimeout(resolve, Math.min(readMs, timeoutMs)));
    if (readMs > timeoutMs) throw new Error('no reply from db2:7401');
  });
  const checkHealth = vi.fn(async () => verdictOf('healthy'));
  const replica = { barrier, checkHealth, status: () => ({ ...status }) };
  const check = createReadinessCheck(replica as unknown as AdminTarget['replica']);
  return { barrier, check, checkHealth, status };
}

async function settle<T>(result: Promise<T>): Promise<T> {
  await vi.runAllTimersAsync();
  return result;
}

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

test.for([
  ['a voter', {}],
  ['an overloaded voter', { alarms: [{ kind: 'overloaded' }], health: verdictOf('degraded') }],
  ['a voter with a lost peer', { health: verdictOf('degraded', { problem: 'lacks a link' }) }],
  ['an observer', { members: observers, health: verdictOf('healthy', { isVoting: false }) }],
  ['a member of a quiescent group', { isQuiescent: true, health: verdictOf('unavailable') }],
] as const)('%s is ready', async ([, changes]) => {
  expect(await settle(createReplica(changes).check())).toBeUndefined();
});

test.for([
  ['is behind', { health: behind }, 'is behind the leader'],
  ['is an observer with a problem', { members: observers, health: behind }, 'is behind'],
  ['has lost its log', { state: 'non-voter' }, 'non-voter'],
  ['is starting', { state: 'waiting' }, 'waiting'],
  ['has a stalled disk', { alarms: [{ kind: 'disk-stalled' }] }, 'disk-stalled'],
  ['lacks a release', { alarms: [{ kind: 'release-missing' }] }, 'release-missing'],
  ['has no voting quorum', { health: verdictOf('unavailable') }, 'unavailable'],
  ['was removed', { members: [] }, 'not a member'],
] as const)('a member that can read is not ready if it %s', async ([, changes, reason]) => {
  expect(await settle(createReplica(changes).check())).toContain(reason);
});

test('a check waits out a failover', async () => {
  const { check, status } = createReplica({ health: verdictOf('unavailable') }, 600);
  setTimeout(() => (status.health = verdictOf('degraded')), 1_600);
  expect(await settle(check())).toBeUndefined();
});

test('a slow read fails, and reveals no address, unless the timeouts have grown', async () => {
  expect(await settle(createReplica({}, 11_000).check())).toBe(
    'A linearizable read failed (Error).',
  );
  const slow = createReplica({ timeouts: { voteMs: 20_000 } }, 11_000);
  expect(await settle(slow.check())).toBeUndefined();
});

test('a read may take some seconds only if the member is otherwise ready', async () => {
  expect(await settle(createReplica({}, 9_000).check())).toBeUndefined();
  expect(await settle(createReplica({ health: behind }, 9_000).check())).toContain('read failed');
});

test('a flood shares one read, and asks for no new evidence', async () => {
  const { barrier, check, checkHealth } = createReplica({ health: behind });
  for (let ms = 0; ms < 2_000; ms += 10) setTimeout(() => void check(), ms);
  await vi.runAllTimersAsync();
  expect([barrier.mock.calls.length, checkHealth.mock.calls.length]).toEqual([1, 0]);
});
