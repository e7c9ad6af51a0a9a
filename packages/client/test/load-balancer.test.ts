/** Tests a client whose only address is a load balancer, and its move to the leader. */
import { frameError } from '@rsl/core/protocol';
import { FakeConnector, type FakeReplica } from '@rsl/fixtures/client/fake-replica.ts';
import {
  createConnectedFixture,
  createFixture,
  openSession,
  sendResults,
  takeCommands,
} from '@rsl/fixtures/client/request-dispatcher.ts';
import { expect, test } from 'vitest';
import { leaderCondition, noLeaderCondition } from '../src/protocol/client-messages.ts';
import { validateClientOptions } from '../src/client/client-options.ts';

/** Sends the command `x` through a follower, which has named the leader's own address. */
async function sendThroughFollower() {
  const fixture = createFixture(['balancer']);
  const { propose, replicas, turn } = fixture;
  await turn();
  const follower = replicas.last;
  follower.acceptConnection('leader');
  propose('x');
  await turn();
  await openSession(follower, turn);
  expect(takeCommands(follower)).toEqual(['5.2 after 0, 1: x']);
  return { ...fixture, follower, leader: replicas.last };
}

const denial = { code: 'RSL_AUTH_FAILED', outcome: 'not-executed', message: 'no' } as const;

test.each<[string, (server: FakeReplica) => void]>([
  ['is silent', () => undefined],
  ['is unreachable', ({ on }) => on.closed(new Error('ENOTFOUND'))],
  ['speaks another protocol', ({ on }) => on.closed(frameError('not RSL'))],
  ['has no such group', (server) => server.send({ kind: 'refused', reason: 'another group' })],
  ['refuses the login', (server) => server.send({ kind: 'denied', number: 0, error: denial })],
  ['is a follower', (server) => server.acceptConnection('leader')],
  [
    'leads another group of the same name',
    (server) => server.acceptConnection('', 9, { condition: leaderCondition, groupId: 'other' }),
  ],
])("calls go on through a follower if the leader's address %s", async (_, answer) => {
  const { follower, leader, outcomes, propose, turn } = await sendThroughFollower();
  answer(leader);
  propose('y');
  await turn();
  expect(takeCommands(follower)).toEqual(['5.2 after 0, 2: y']);
  sendResults(follower, 1, '1', '2');
  await turn();
  expect([outcomes, follower.isClosed]).toEqual([['x: 1', 'y: 2'], false]);
});

test('moves to the leader between two commands, and resends neither', async () => {
  const { follower, leader, propose, turn } = await sendThroughFollower();
  leader.acceptAsLeader();
  propose('y');
  await turn();
  sendResults(follower, 1, '1');
  await turn();
  expect([takeCommands(follower), follower.isClosed]).toEqual([[], true]);
  expect(takeCommands(leader)).toEqual(['5.2 after 1, 2: y']);
});

test.each(['lags', 'crashes'])('resends in order to the leader if the follower %s', async (how) => {
  const { follower, leader, propose, wait } = await sendThroughFollower();
  leader.acceptAsLeader();
  propose('y');
  if (how === 'crashes') follower.on.closed(undefined);
  await wait(how === 'lags' ? 100 : 0);
  expect(takeCommands(leader)).toEqual(['5.2 after 0, 1: x,y']);
});

test('keeps dialing the leader when the replica that named it closes', async () => {
  const { follower, leader, turn } = await sendThroughFollower();
  follower.on.closed(undefined);
  leader.acceptAsLeader();
  await turn();
  expect(takeCommands(leader)).toEqual(['5.2 after 0, 1: x']);
});

test('dials no other address if the balancer has led to the leader', async () => {
  const { replicas, turn, wait } = createFixture(['balancer']);
  await turn();
  replicas.last.acceptConnection('leader', 9, { condition: leaderCondition });
  await wait(100);
  expect(replicas.all).toHaveLength(1);
});

test.each<[string, number, (server: FakeReplica) => void]>([
  ['a dead host', 1_600, () => undefined],
  ['a closed port', 400, ({ on }) => on.closed(undefined)],
  ['a host without the group', 200, (server) => server.send({ kind: 'refused', reason: 'no' })],
  [
    'the same replica, which has no leader',
    400,
    (server) => server.acceptConnection('', 7, { condition: noLeaderCondition }),
  ],
])('fails over if the balancer twice leads to %s, within %i ms', async (_, limitMs, answer) => {
  const { outcomes, replicas, turn, wait } = await createConnectedFixture('x');
  replicas.last.on.closed(undefined);
  for (let ms = 0, answered = 1; ms < limitMs && replicas.all.length < 4; ms += 10) {
    if (answered === replicas.all.length) await wait(10);
    else answer(replicas.all[answered++] as FakeReplica);
  }
  replicas.last.acceptConnection('', 8);
  await turn();
  expect([takeCommands(replicas.last), outcomes]).toEqual([['5.2 after 0, 1: x'], []]);
  expect(replicas.all.map(({ isClosed }) => isClosed)).toEqual([true, true, true, false]);
});

test('a client with a short session redials often enough to renew it after an outage', () => {
  const options = { group: 'g', addresses: ['a'], connector: new FakeConnector() };
  expect(validateClientOptions({ ...options, sessionTtlMs: 1_200 }).timings.retryMsMax).toBe(200);
});
