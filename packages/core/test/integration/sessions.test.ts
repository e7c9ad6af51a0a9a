/** End-to-end tests of sessions, whose commands execute at most once however often resent. */
import type { Replica } from '@rsl/core';
import { bytesOf, textOf, until } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';
import { relayAll, SessionCluster } from '../session-fixture.ts';

let cluster: SessionCluster;

afterEach(async () => {
  await cluster.close();
});

const errorWithCode = (code: string): Error => expect.objectContaining({ code }) as Error;

test('a command sent via several replicas executes once, with the same result (P9)', async () => {
  cluster = await new SessionCluster().createGroup();
  const [leader, a, b] = await cluster.leaderAndFollowers();
  const session = await a.relay.open(30_000);
  const range = { session, firstSequence: 1, acknowledged: 0 };
  const results = await Promise.all(
    [leader, a, b, a].map((replica) => relayAll(replica, range, ['pay'])),
  );
  expect(new Set(results.flat()).size).toBe(1);
  expect(results[0]?.[0]).toMatch(/^\d+\.\d+$/);
  expect(await relayAll(b, range, ['pay'])).toEqual(results[0]);
  await cluster.waitForCatchUp();
  expect(cluster.timesExecuted('pay')).toEqual([1, 1, 1]);
  expect(cluster.machine(1).sessions.filter((id) => id !== undefined)).toEqual([session]);
});

test('without a session, identical commands both execute', async () => {
  cluster = await new SessionCluster().createGroup();
  await cluster.replica(1).propose(bytesOf('pay'));
  await cluster.replica(2).propose(bytesOf('pay'));
  await cluster.waitForCatchUp();
  expect(cluster.timesExecuted('pay')).toEqual([2, 2, 2]);
});

test('commands resent after the leader stops do not execute again', async () => {
  cluster = await new SessionCluster().createGroup();
  const [leader, a, b] = await cluster.leaderAndFollowers();
  const session = await a.relay.open(30_000);
  const range = { session, firstSequence: 1, acknowledged: 0 };
  const commands = Array.from({ length: 200 }, (_, i) => `pay ${i}`);
  // When the leader stops, the commands may be executed, in flight or still queued.
  const first = relayAll(a, range, commands);
  await until('some commands to execute', () => cluster.machine(a.id).executed.length > 0);
  const stopping = cluster.stop(leader.id);
  const resent = relayAll(b, range, commands);
  expect(await resent).toEqual(await first);
  expect(new Set(await first).size).toBe(200);
  await stopping;
  await cluster.waitForCatchUp();
  for (const command of commands) expect(cluster.timesExecuted(command)).toEqual([1, 1]);
});

test('stored results survive a restart of all replicas', async () => {
  cluster = await new SessionCluster().createGroup();
  const session = await cluster.replica(1).relay.open(30_000);
  const range = { session, firstSequence: 1, acknowledged: 0 };
  const before = await relayAll(cluster.replica(2), range, ['pay', 'pay more']);
  await cluster.restartAll();
  expect(await relayAll(cluster.replica(3), range, ['pay', 'pay more'])).toEqual(before);
  const next = await relayAll(cluster.replica(1), { ...range, firstSequence: 3 }, ['next']);
  expect(next[0]).toMatch(/^\d+\.\d+$/);
  await cluster.waitForCatchUp();
  expect(cluster.timesExecuted('pay')).toEqual([1, 1, 1]);
});

test('a restart ends the local session object, but resends are still deduplicated', async () => {
  cluster = await new SessionCluster().createGroup();
  const session = await cluster.replica(2).openSession({ ttlMs: 30_000 });
  await session.propose(bytesOf('pay'));
  await cluster.stop(2);
  expect(session.ended.reason).toMatchObject({ code: 'RSL_CLOSED' });
  await expect(session.propose(bytesOf('more'))).rejects.toThrowError(
    errorWithCode('RSL_SESSION_EXPIRED'),
  );
  await cluster.start(2);
  const range = { session: session.id, firstSequence: 1, acknowledged: 0 };
  expect((await relayAll(cluster.replica(2), range, ['pay']))[0]).toMatch(/^\d+\.\d+$/);
  await cluster.waitForCatchUp();
  expect(cluster.timesExecuted('pay')).toEqual([1, 1, 1]);
});

test('commands execute once each, in arrival order rather than sequence order', async () => {
  cluster = await new SessionCluster().createGroup();
  const [leader, a] = await cluster.leaderAndFollowers();
  const session = await a.relay.open(30_000);
  const range = { session, acknowledged: 0 };
  const third = await relayAll(a, { ...range, firstSequence: 3 }, ['third']);
  const results = await relayAll(leader, { ...range, firstSequence: 1 }, [
    'first',
    'second',
    'third',
  ]);
  expect(results[2]).toBe(third[0]);
  await cluster.waitForCatchUp();
  expect(cluster.machine(leader.id).executed).toEqual(['third', 'first', 'second']);
});

test('an acknowledged command is not executed again, and its result is gone', async () => {
  cluster = await new SessionCluster().createGroup();
  const session = await cluster.replica(1).relay.open(30_000);
  await relayAll(cluster.replica(1), { session, firstSequence: 1, acknowledged: 0 }, ['a', 'b']);
  await cluster.replica(3).relay.keepAlive(session, 1);
  const resent = { session, firstSequence: 1, acknowledged: 0 };
  const [first, second] = await relayAll(cluster.replica(2), resent, ['a', 'b']);
  expect(first).toBe('RSL_RESULT_GONE');
  expect(second).toMatch(/^\d+\.\d+$/);
  await cluster.waitForCatchUp();
  expect(cluster.timesExecuted('a')).toEqual([1, 1, 1]);
});

test('a sequence beyond the session window fails with RSL_OVERLOADED', async () => {
  cluster = await new SessionCluster().createGroup();
  const session = await cluster.replica(1).relay.open(30_000);
  const range = { session, firstSequence: 4_097, acknowledged: 0 };
  expect(await relayAll(cluster.replica(2), range, ['early'])).toEqual(['RSL_OVERLOADED']);
  const [later] = await relayAll(cluster.replica(2), { ...range, acknowledged: 1 }, ['early']);
  expect(later).toMatch(/^\d+\.\d+$/);
  await cluster.waitForCatchUp();
  expect(cluster.timesExecuted('early')).toEqual([1, 1, 1]);
});

test('a closed session ends at the same slot everywhere and rejects commands', async () => {
  cluster = await new SessionCluster().createGroup();
  const session = await cluster.replica(2).openSession();
  await session.propose(bytesOf('a'));
  await session.close();
  expect(session.ended.aborted).toBe(true);
  await expect(session.propose(bytesOf('b'))).rejects.toThrowError(
    errorWithCode('RSL_SESSION_EXPIRED'),
  );
  const range = { session: session.id, firstSequence: 2, acknowledged: 0 };
  expect(await relayAll(cluster.replica(3), range, ['b'])).toEqual(['RSL_SESSION_EXPIRED']);
  await expect(cluster.replica(1).relay.close(session.id)).rejects.toThrowError(
    errorWithCode('RSL_SESSION_EXPIRED'),
  );
  await cluster.waitForCatchUp();
  expect(cluster.machine(1).ended).toHaveLength(1);
  expect(cluster.machine(1).ended[0]).toMatch(`${session.id} at `);
  for (const id of [2, 3]) expect(cluster.machine(id).ended).toEqual(cluster.machine(1).ended);
  expect(cluster.timesExecuted('b')).toEqual([0, 0, 0]);
});

test('using an unknown session ID does not create a session (P9)', async () => {
  cluster = await new SessionCluster().createGroup();
  for (const session of ['1.0', '999.7', '9007199254740991.4294967295']) {
    const range = { session, firstSequence: 1, acknowledged: 0 };
    expect(await relayAll(cluster.replica(1), range, ['a'])).toEqual(['RSL_SESSION_EXPIRED']);
    await expect(cluster.replica(2).relay.keepAlive(session, 0)).rejects.toThrowError(
      errorWithCode('RSL_SESSION_EXPIRED'),
    );
    expect(await relayAll(cluster.replica(1), range, ['a'])).toEqual(['RSL_SESSION_EXPIRED']);
  }
});

test('an aborted command executes at most once', async () => {
  // The next command acknowledges the aborted sequence, although it never had a result.
  cluster = await new SessionCluster().createGroup();
  const [, a] = await cluster.leaderAndFollowers();
  const session = await a.openSession();
  const signal = AbortSignal.abort();
  await expect(session.propose(bytesOf('x'), { signal })).rejects.toThrowError(
    errorWithCode('RSL_ABORTED'),
  );
  const controller = new AbortController();
  const aborted = session.propose(bytesOf('lost'), { signal: controller.signal });
  controller.abort();
  await expect(aborted).rejects.toThrowError();
  expect(textOf(await session.propose(bytesOf('next')))).toMatch(/^\d+\.\d+$/);
  await cluster.waitForCatchUp();
  expect(cluster.timesExecuted('x')).toEqual([0, 0, 0]);
  expect(new Set(cluster.timesExecuted('lost')).size, 'all replicas agree').toBe(1);
  expect(cluster.timesExecuted('lost')[0]).toBeLessThanOrEqual(1);
});

test('modifying a returned result does not affect the stored result', async () => {
  cluster = await new SessionCluster().createGroup();
  const [, a, b] = await cluster.leaderAndFollowers();
  const session = await a.openSession();
  const range = { session: session.id, firstSequence: 1, acknowledged: 0 };
  const result = await session.propose(bytesOf('pay'));
  const before = textOf(result);
  result.fill(0);
  expect(await relayAll(b, range, ['pay'])).toEqual([before]);
  expect(await relayAll(a, range, ['pay'])).toEqual([before]);
});

test('commandBytesMax does not apply to session control commands', async () => {
  cluster = await new SessionCluster({ limits: { commandBytesMax: 8 } }).createGroup();
  const session = await cluster.replica(1).openSession();
  await session.propose(bytesOf('eight by'));
  await cluster.replica(2).relay.keepAlive(session.id, 0);
  await session.close();
  expect(session.ended.aborted).toBe(true);
});

test('sequences beyond 2^53 are rejected up front, and no replica stops', async () => {
  cluster = await new SessionCluster().createGroup();
  const [leader, a] = await cluster.leaderAndFollowers();
  const session = await a.relay.open(30_000);
  const commands = new Array<Uint8Array>(4_098).fill(bytesOf('x'));
  const firstSequence = Number.MAX_SAFE_INTEGER - 4_096;
  const range = { session, firstSequence, acknowledged: 0 };
  let remaining = commands.length;
  const listener = { result: () => void (remaining -= 1), error: () => void (remaining -= 1) };
  for (const replica of [leader, a]) {
    expect(() => replica.relay.propose(range, commands, listener)).toThrowError(
      errorWithCode('RSL_INVALID_OPTION'),
    );
  }
  expect(await a.propose(bytesOf('still works'))).toBeDefined();
  expect([...cluster.replicas.values()].map((r) => r.status().state)).not.toContain('stopped');
});

test.each([
  ['ttlMs', (r: Replica) => r.relay.open(999)],
  ['ttlMs', (r: Replica) => r.relay.open(86_400_001)],
  ['ttlMs', (r: Replica) => r.relay.open(1_000.5)],
  ['ttlMs', (r: Replica) => r.openSession({ ttlMs: 0 })],
  ['timeoutMs', (r: Replica) => r.relay.open(1_000, { timeoutMs: 0 })],
  ['session', (r: Replica) => r.relay.keepAlive('7', 0)],
  ['session', (r: Replica) => r.relay.close('01.0')],
  ['acknowledged', (r: Replica) => r.relay.keepAlive('7.0', -1)],
  ['acknowledged', (r: Replica) => r.relay.keepAlive('7.0', 2 ** 53)],
  [
    'session',
    (r: Replica) => relayAll(r, { session: 'x', firstSequence: 1, acknowledged: 0 }, ['a']),
  ],
  [
    'firstSequence',
    (r: Replica) => relayAll(r, { session: '7.0', firstSequence: 0, acknowledged: 0 }, ['a']),
  ],
  [
    'acknowledged',
    (r: Replica) => relayAll(r, { session: '7.0', firstSequence: 2, acknowledged: 2 }, ['a']),
  ],
])('rejects an invalid argument by name and queues nothing: %s', async (option, call) => {
  cluster = new SessionCluster();
  const result = call(await cluster.start(1));
  await expect(result).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION', option });
  expect(cluster.replica(1).status().pendingCommands).toBe(0);
});
