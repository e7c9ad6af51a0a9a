/** Tests that the public functions of a replica suggest the name of a misspelt option. */
import { lanes, openSharedTransport, type Replica, type Session, startReplica } from '@rsl/core';
import { bytesOf, Cluster } from '@rsl/fixtures/core/cluster.ts';
import { afterAll, beforeAll, expect, test } from 'vitest';

const cluster = new Cluster({ replicas: 1 });
let replica: Replica;
let session: Session;
beforeAll(async () => {
  replica = (await cluster.createGroup()).replica(1);
  session = await replica.openSession();
});
afterAll(() => cluster.close());

const results = { result() {}, error() {} };
const required = { group: 'tested', self: 1, stateMachine: {}, log: {}, transport: {} };
const start = (options: object) => startReplica({ ...required, ...options } as never);

const cases: [name: string, typo: string, meant: string, call: (options: never) => unknown][] = [
  ['startReplica', 'loger', 'logger', (options) => startReplica(options)],
  ['limits', 'batchByteMax', 'batchBytesMax', (options) => start({ limits: options })],
  ['timings', 'heartbeat', 'heartbeatMs', (options) => start({ timings: options })],
  ['slow', 'execute', 'executeMs', (options) => start({ slow: options })],
  ['lease', 'duration', 'durationMs', (options) => start({ lease: options })],
  ['openSharedTransport', 'limit', 'limits', (options) => openSharedTransport(options)],
  ['lanes', 'vote', 'votes', (options) => lanes(options)],
  ['propose', 'timeout', 'timeoutMs', (options) => replica.propose(bytesOf('a'), options)],
  ['proposeMany', 'timeout', 'timeoutMs', (options) => replica.proposeMany([], results, options)],
  ['barrier', 'timeout', 'timeoutMs', (options) => replica.barrier('local', options)],
  [
    'createGroup',
    'timeout',
    'timeoutMs',
    (options) => replica.createGroup(cluster.members, options),
  ],
  ['resetTime', 'timeout', 'timeoutMs', (options) => replica.resetTime(options)],
  ['Session.propose', 'timeout', 'timeoutMs', (options) => session.propose(bytesOf('a'), options)],
  ['Session.close', 'timeout', 'timeoutMs', (options) => session.close(options)],
  ['a read level', 'atleast', 'atLeast', (options) => replica.barrier(options)],
  ['openSession', 'ttl', 'ttlMs', (options) => replica.openSession(options)],
  ['executed', 'frm', 'from', (options) => replica.executed(options)],
  ['metrics', 'rest', 'reset', (options) => replica.metrics(options)],
];

test.each(cases)('%s rejects %s and suggests %s', async (_, typo, meant, call) => {
  await expect((async () => call({ [typo]: 1 } as never))()).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    message: expect.stringContaining(`${typo}: unknown option; did you mean ${meant}?`) as string,
  });
});

test.each([
  ['linearisable', 'did you mean linearizable?'],
  [undefined, 'expected one of linearizable, local'],
  [null, 'unknown level null'],
])('barrier rejects the level %s', async (level, advice) => {
  await expect(replica.barrier(level as never)).rejects.toThrow(advice);
});
