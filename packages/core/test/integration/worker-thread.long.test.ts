/** Tests `isolation: 'thread'` with real worker threads. */
import { Worker } from 'node:worker_threads';
import {
  type Logger,
  type Replica,
  type ReplicaOptions,
  silentLogger,
  startReplica,
} from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { defineMachine, type Invocation } from '@rsl/machine';
import { memoryLog } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { until } from '../real-time.ts';
import {
  type TransportFault,
  singleNodeLog,
  singleNodeTransport,
} from '../worker/single-node-ports.ts';

const members = [{ id: 1, addresses: { memory: 'nowhere' } }];
const started: Replica<Invocation, unknown>[] = [];

afterEach(async () => {
  for (const replica of started.splice(0)) await replica.close();
});

const createCounter = (onExecute: (n: number) => void = () => undefined) =>
  defineMachine({
    state: () => ({ total: 0 }),
    commands: {
      add(state, n: number) {
        onExecute(n);
        return (state.total += n);
      },
      addLength: (state, text: string) => (state.total += text.length),
    },
  }).create();

const add = (args: number): Invocation => ({ name: 'add', args });

async function start(
  fault: TransportFault,
  overrides: Partial<ReplicaOptions<Invocation, unknown>> = {},
): Promise<Replica<Invocation, unknown>> {
  const replica = await startReplica<Invocation, unknown>({
    group: 'single',
    self: 1,
    isolation: 'thread',
    stateMachine: createCounter(),
    log: singleNodeLog(),
    transport: singleNodeTransport(fault),
    ...overrides,
  });
  started.push(replica);
  return replica;
}

test('serves commands, reads, sessions, status and metrics', async () => {
  const replica = await start('none');
  expect(await replica.createGroup(members)).toBe('created');
  expect(await replica.propose(add(2))).toBe(2);
  const session = await replica.openSession();
  expect(await session.propose(add(3))).toBe(5);
  await session.close();
  expect(await replica.barrier('linearizable')).toBe(replica.status().executedThrough);
  await until('the status shows a leader', () => replica.status().state === 'leader');
  expect(replica.status()).toMatchObject({ members: [{ id: 1, connected: true }], leader: 1 });
  await until('engine metrics arrive', () => replica.metrics().decideUs.count > 0);
  expect(replica.metrics({ reset: true }).executeUs.count).toBeGreaterThan(0);
  expect(replica.metrics().decideUs.count).toBe(0);
});

test('answers checks of its health, and reports none once it has stopped', async () => {
  const replica = await start('none');
  await replica.createGroup(members);
  await replica.propose(add(1));
  await until('the status shows good health', () => replica.status().health.kind === 'healthy');
  // The kind would depend on the machine's speed, because a check has a deadline.
  expect(await replica.checkHealth()).toMatchObject({ members: [{ id: 1, canStop: false }] });
  expect(await replica.canStop()).toMatchObject({ canStop: false });
  await replica.close();
  expect(replica.status().health).toMatchObject({ kind: 'unavailable', members: [] });
  await expect(replica.checkHealth()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('the verdict names a blocked main thread, even in an idle group', async () => {
  const replica = await start('none');
  await replica.createGroup(members);
  await until('good health', () => replica.status().health.kind === 'healthy');
  const cell = new Int32Array(new SharedArrayBuffer(4));
  const problem = () => replica.status().health.members[0]?.problem;
  for (let i = 0; i < 1_000 && !problem()?.includes('blocked'); i++) Atomics.wait(cell, 0, 0, 50);
  expect(problem()).toBe('has a blocked main thread');
  await until('good health again', () => replica.status().health.kind === 'healthy');
});

test('executes commands that are larger than the shared rings', async () => {
  const limits = withInternalOptions({ undecidedBytesMax: 65_536, stagedBytesMax: 65_536 });
  const replica = await start('none', { limits });
  await replica.createGroup(members);
  const large = { name: 'addLength', args: 'x'.repeat(600_000) };
  const results = await Promise.all([replica.propose(large), replica.propose(large)]);
  expect(results).toEqual([600_000, 1_200_000]);
});

test('a blocked state machine does not stall the engine or lose later commands', async () => {
  const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  const stateMachine = createCounter((n) => block(n === 1 ? 1_500 : 0));
  const replica = await start('none', { stateMachine });
  await replica.createGroup(members);
  await replica.propose(add(0));
  const { turnDelayUs } = replica.metrics({ reset: true });
  expect(turnDelayUs.count).toBeGreaterThan(0);
  expect(await Promise.all([replica.propose(add(1)), replica.propose(add(2))])).toEqual([1, 3]);
  // The engine kept ticking while the state machine was blocked.
  await until('the ticks are reported', () => replica.metrics().turnDelayUs.count > 50);
  expect(replica.status().counters.leading).toBe(1);
});

test.each<[TransportFault, string]>([
  ['exit', 'it exited unexpectedly'],
  ['throw', 'injected transport failure'],
])('the replica stops and reports why if the engine thread dies: %s', async (fault, message) => {
  const logged: object[] = [];
  const logger: Logger = { ...silentLogger, error: (fields) => void logged.push(fields) };
  const replica = await start(fault, { logger });
  const stopped = new Promise((resolve) => replica.on('stopped', resolve));
  const call = replica.propose(add(1));
  await expect(call).rejects.toMatchObject({
    code: expect.stringMatching(/RSL_(CLOSED|OUTCOME_UNKNOWN)/) as string,
  });
  expect(await stopped).toMatchObject({ error: { code: 'RSL_ENGINE_FAILED' } });
  expect(replica.status()).toMatchObject({
    state: 'stopped',
    reason: { code: 'RSL_ENGINE_FAILED' },
  });
  expect(replica.status().reason?.message).toContain(message);
  expect(logged).toMatchObject([{ code: 'RSL_ENGINE_FAILED' }]);
});

test('detects that the engine thread exited while the calling thread was blocked', async () => {
  // The `running` message and the exit event then arrive together.
  const block = (): void => {
    for (const untilMs = performance.now() + 2_000; performance.now() < untilMs;);
  };
  const open = async (): Promise<number> => {
    setImmediate(block);
    return 0;
  };
  const replica = await start('exit', { stateMachine: Object.assign(createCounter(), { open }) });
  const stopped = new Promise((resolve) => replica.on('stopped', resolve));
  expect(await stopped).toMatchObject({ error: { code: 'RSL_ENGINE_FAILED' } });
});

test('a state machine failure stops the replica and its engine', async () => {
  const stateMachine = createCounter();
  const execute = stateMachine.execute.bind(stateMachine);
  stateMachine.execute = (batch, results) => {
    if (batch.count > 0) throw new Error('broken');
    execute(batch, results);
  };
  const replica = await start('none', { stateMachine });
  const stopped = new Promise((resolve) => replica.on('stopped', resolve));
  await replica.createGroup(members);
  await expect(replica.propose(add(1))).rejects.toMatchObject({ outcome: 'unknown' });
  expect(await stopped).toMatchObject({ error: { code: 'RSL_STATE_MACHINE_FAILED' } });
});

test('rejects quiesceAfterMs', async () => {
  const starting = start('none', { timings: { quiesceAfterMs: 5_000 } });
  await expect(starting).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    option: 'timings.quiesceAfterMs',
  });
});

test('rejects ports that fail to open or cannot be opened on another thread', async () => {
  await expect(start('open')).rejects.toMatchObject({ message: 'injected open failure' });
  await expect(start('none', { log: memoryLog() })).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    option: 'log',
  });
  const options = { notCloneable: () => undefined };
  const transport = { ...singleNodeTransport(), remote: { module: 'x', name: 'y', options } };
  await expect(start('none', { transport })).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    option: 'isolation',
  });
  const missingExport = {
    ...singleNodeTransport(),
    remote: { module: 'node:os', name: 'y', options: 1 },
  };
  await expect(start('none', { transport: missingExport })).rejects.toThrow(
    'exports no function y',
  );
});

test('the engine thread exits when the calling thread is terminated', async () => {
  // Otherwise the engine could remain leader with no application to execute its commands.
  const tickCount = new Int32Array(new SharedArrayBuffer(4));
  const file = new URL('../worker/caller-thread.ts', import.meta.url);
  const worker = new Worker(file, { workerData: tickCount.buffer });
  await until('the engine thread is running', () => Atomics.load(tickCount, 0) > 2);
  await worker.terminate();
  const ticks = Atomics.load(tickCount, 0);
  await new Promise((resolve) => setTimeout(resolve, 300));
  expect(Atomics.load(tickCount, 0)).toBe(ticks);
});

test('reports the error that the engine thread sent just before it exited', async () => {
  const missingExport = {
    ...singleNodeTransport(),
    remote: { module: 'node:os', name: 'y', options: 1 },
  };
  const starting = start('none', { transport: missingExport });
  const rejection = expect(starting).rejects.toThrow('exports no function y');
  // Block until the engine thread has sent the error and exited.
  for (const untilMs = performance.now() + 2_000; performance.now() < untilMs;);
  await rejection;
});
