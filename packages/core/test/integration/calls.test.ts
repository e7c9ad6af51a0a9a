/** Tests how calls on a replica fail: timeouts, aborts, limits, crashes and invalid options. */
import { type Logger, type Replica, RslError, silentLogger, startReplica } from '@rsl/core';
import { bytesOf, Cluster, proposeAll, textOf, until } from '@rsl/fixtures/core/cluster.ts';
import { defineMachine, type Invocation } from '@rsl/machine';
import { DigestMachine, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

test('without a leader, commands and reads time out with RSL_NOT_LEADER', async () => {
  cluster = new Cluster();
  await cluster.start(1);
  const call = cluster.replica(1).propose(bytesOf('a'), { timeoutMs: 50 });
  await expect(call).rejects.toMatchObject({ code: 'RSL_NOT_LEADER', outcome: 'not-executed' });
  const read = cluster.replica(1).barrier('linearizable', { timeoutMs: 50 });
  await expect(read).rejects.toMatchObject({ code: 'RSL_NOT_LEADER' });
});

test('a timeout after a command was proposed reports an unknown outcome', async () => {
  cluster = await new Cluster().createGroup();
  const leader = await cluster.leader();
  await leader.barrier('linearizable'); // Commands wait for the first slot, which sets the limits.
  for (const id of cluster.ids) if (id !== leader.id) await cluster.stop(id);
  const call = leader.propose(bytesOf('a'), { timeoutMs: 100 });
  await expect(call).rejects.toMatchObject({ code: 'RSL_OUTCOME_UNKNOWN', outcome: 'unknown' });
});

test('an AbortSignal rejects unsent commands and reads with RSL_ABORTED', async () => {
  cluster = new Cluster();
  await cluster.start(1);
  const controller = new AbortController();
  const call = cluster.replica(1).propose(bytesOf('a'), { signal: controller.signal });
  controller.abort(new Error('cancelled'));
  await expect(call).rejects.toMatchObject({ code: 'RSL_ABORTED', outcome: 'not-executed' });
  const late = cluster.replica(1).propose(bytesOf('a'), { signal: controller.signal });
  await expect(late).rejects.toMatchObject({ code: 'RSL_ABORTED' });
  const read = cluster.replica(1).barrier('linearizable', { signal: controller.signal });
  await expect(read).rejects.toMatchObject({ code: 'RSL_ABORTED' });
});

test('a call that would overflow the queue is rejected whole, and a smaller one fits', async () => {
  cluster = await new Cluster({ limits: { pendingCommandsMax: 4 } }).createGroup();
  const replica = cluster.replica(1);
  const fiveCommands = Array.from({ length: 5 }, (_, i) => `command ${i}`);
  await expect(proposeAll(replica, fiveCommands)).rejects.toMatchObject({ code: 'RSL_OVERLOADED' });
  expect(await proposeAll(replica, fiveCommands.slice(1))).toHaveLength(4);
});

test.each(['pendingCommandsMax', 'pendingReadsMax'])(
  'logs once that %s refuses calls',
  async (limit) => {
    const lines: object[] = [];
    const logger: Logger = { ...silentLogger, warn: (fields) => void lines.push(fields) };
    cluster = await new Cluster({ limits: { [limit]: 1 }, logger }).createGroup();
    const replica = await cluster.follower();
    const call = (): Promise<unknown> =>
      limit === 'pendingReadsMax' ? replica.barrier('linearizable') : replica.propose(bytesOf('a'));
    const outcomes = await Promise.allSettled([call(), call(), call()]);
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected']);
    expect(lines.filter((fields) => 'limit' in fields)).toEqual([{ event: 'overloaded', limit }]);
  },
);

test('a command larger than commandBytesMax is rejected', async () => {
  cluster = await new Cluster({ limits: { commandBytesMax: 8 } }).createGroup();
  const call = cluster.replica(1).propose(bytesOf('nine byte'));
  await expect(call).rejects.toMatchObject({ code: 'RSL_COMMAND_TOO_LARGE' });
  expect(textOf(await cluster.replica(1).propose(bytesOf('eight by')))).toMatch(/^\d+\.0$/);
});

test('a command of the maximum size succeeds on every replica', async () => {
  cluster = await new Cluster().createGroup();
  const large = new Uint8Array(1024 * 1024).fill(65);
  for (const id of cluster.ids) expect(await cluster.replica(id).propose(large)).toBeDefined();
});

test('closing a replica rejects pending and later calls', async () => {
  cluster = new Cluster();
  await cluster.start(1);
  const replica = cluster.replica(1);
  const call = expect(replica.propose(bytesOf('a'))).rejects;
  const rejection = call.toMatchObject({ code: 'RSL_CLOSED', outcome: 'not-executed' });
  await replica.close();
  await rejection;
  await expect(replica.propose(bytesOf('b'))).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  await expect(replica.barrier('linearizable')).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  expect(replica.status()).toMatchObject({ state: 'stopped', reason: undefined });
});

test.each([
  ['hook', 'RSL_STATE_MACHINE_FAILED'],
  ['command', 'RSL_DIVERGED'],
] as const)('an exception on one replica stops it and is logged (%s)', async (place, code) => {
  // The machine is deliberately nondeterministic: only replica 1 throws, so the others continue.
  const errors: string[] = [];
  const logger: Logger = {
    debug() {},
    info() {},
    warn() {},
    error: (_, message) => errors.push(message),
  };
  const machine = (id: number) => {
    const instance = defineMachine({
      state: () => ({ last: 0 }),
      commands: {
        echo(state, n: number) {
          if (place === 'command' && id === 1 && n === 13) throw new Error('unlucky');
          return (state.last = n);
        },
      },
    }).create();
    const endSlot = instance.endSlot?.bind(instance);
    instance.endSlot = (context) => {
      endSlot?.(context);
      if (id === 1 && instance.state.last === 13) throw new Error('unlucky');
    };
    return instance;
  };
  cluster = await new Cluster({ machine, logger }).createGroup();
  const healthy = cluster.replica(2) as unknown as Replica<Invocation, number>;
  let isStopped = false;
  cluster.replica(1).on('stopped', () => void (isStopped = true));
  expect(await healthy.propose({ name: 'echo', args: 13 })).toBe(13);
  await until('replica 1 to stop', () => isStopped);
  expect(cluster.replica(1).status()).toMatchObject({ state: 'stopped', reason: { code } });
  expect(errors).toContain('replica failed');
  expect(await healthy.propose({ name: 'echo', args: 14 })).toBe(14);
});

test('a state machine that returns too few results stops its replica', async () => {
  const machine = () => ({ execute() {}, save: () => [], async load() {} });
  cluster = await new Cluster({ replicas: 1, machine }).createGroup();
  const call = cluster.replica(1).propose(bytesOf('a'));
  await expect(call).rejects.toMatchObject({ code: 'RSL_OUTCOME_UNKNOWN' });
  expect(cluster.replica(1).status().reason?.code).toBe('RSL_STATE_MACHINE_FAILED');
});

test('a failed write stops the replica, and the others continue (S4)', async () => {
  cluster = await new Cluster().createGroup();
  const leader = await cluster.leader();
  const disk = cluster.disks.get(leader.id);
  if (disk !== undefined) {
    disk.failure = new RslError('RSL_STORAGE_FAILED', 'injected failure');
  }
  const stopped = new Promise((resolve) => leader.on('stopped', resolve));
  void leader.propose(bytesOf('a')).catch(() => {});
  expect(await stopped).toMatchObject({ error: { code: 'RSL_STORAGE_FAILED' } });
  cluster.replicas.delete(leader.id);
  expect(await proposeAll(await cluster.leader(), ['b'])).toHaveLength(1);
});

const validOptions = {
  group: 'options',
  self: 1,
  stateMachine: new DigestMachine(),
  log: memoryLog(),
  transport: memoryTransport(new MemoryNetwork(), 'memory:1'),
};

test.each([
  ['group', { group: '' }],
  ['group', { group: 'x'.repeat(129) }],
  ['self', { self: 0 }],
  ['self', { self: 65_536 }],
  ['peers', { peers: [{ id: 2, addresses: {} }] }],
  ['peers', { peers: [{ id: 2, addresses: { memory: 'x'.repeat(1_025) } }] }],
  ['limits.slotsInFlightMax', { limits: { slotsInFlightMax: 0 } }],
  ['limits.frameBytesMax', { limits: { frameBytesMax: 1_024 } }],
  ['limits.noSuchThing', { limits: { noSuchThing: 1 } }],
  ['timings.electionTimeoutMsMin', { timings: { electionTimeoutMsMin: 60 } }],
  ['timings.tickMs', { timings: { tickMs: 100 } }],
  ['timings.quiesceAfterMs', { timings: { quiesceAfterMs: 299 } }],
  ['timings.quiesceAfterMs', { timings: { quiesceAfterMs: -1 } }],
  ['slow.executeMs', { slow: { executeMs: 0 } }],
  ['slow.noSuchThing', { slow: { noSuchThing: 1 } }],
  ['skip', { skip: [0] }],
  ['skip', { skip: [1.5] }],
  ['skip.length', { skip: Array.from({ length: 1_025 }, (_, i) => i + 1) }],
  ['timings.diskStallMsMax', { timings: { diskStallMsMax: 999 } }],
  ['lease.durationMs', { lease: { durationMs: 300, drift: 0.001 } }],
  ['lease.durationMs', { lease: { durationMs: 70, drift: 0.001 } }],
  ['lease.durationMs', { lease: { durationMs: 250.5, drift: 0.001 } }],
  ['lease.drift', { lease: { durationMs: 250, drift: 0 } }],
  ['lease.drift', { lease: { durationMs: 250, drift: 0.3 } }],
  ['lease.drift', { lease: { durationMs: 250, drift: Number.NaN } }],
  [
    'lease.drift',
    {
      lease: { durationMs: 250, drift: 0.25 },
      timings: { heartbeatMs: 50, tickMs: 50, electionTimeoutMsMin: 150 },
    },
  ],
])('startReplica rejects an invalid option and names it: %s', async (option, overrides) => {
  cluster = new Cluster();
  const invalidOptions = { ...validOptions, ...overrides } as typeof validOptions;
  await expect(startReplica(invalidOptions)).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    option,
  });
});
