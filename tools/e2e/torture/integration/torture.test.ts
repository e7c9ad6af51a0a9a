/** Checks that the torture suite gives the right verdict on servers with known bugs. */
import pWaitFor from 'p-wait-for';
import { expect, test } from 'vitest';
import { hangTimeoutMs } from '../../../cluster/deadline.ts';
import { FakeCluster, type InjectedBug } from '../fake-cluster.ts';
import { History } from '../history.ts';
import { type FailureKind, checkHistory, TortureFailure } from '../check-history.ts';
import { applyCommand, redisModel, type RedisInput } from '../redis-model.ts';
import { generateSchedule, type Fault, runSchedule } from '../fault-schedule.ts';
import { createRandom, runTorture } from '../torture.ts';
import { Workload } from '../workload.ts';

const operationsMin = 750;
/** Used only where the server never replies, so the result is the same for any timeout. */
const shortTimeoutMs = 20;
const options = {
  seed: 1,
  clientsPerReplica: 2,
  sessionClients: 0,
  retriesAsNew: false,
  pauseMsMax: 0,
  replyTimeoutMs: hangTimeoutMs,
  reconnectDelayMs: 5,
  startTimeoutMs: hangTimeoutMs,
  serveTimeoutMs: hangTimeoutMs,
  convergeTimeoutMs: hangTimeoutMs,
};

/** Runs the torture suite against a fake cluster with this bug. */
async function runAgainstBug(bug: InjectedBug): Promise<FailureKind | 'ok'> {
  const cluster = await FakeCluster.create(bug);
  const history = new History();
  const waitForOperations = (): Promise<void> =>
    pWaitFor(() => history.acknowledged >= operationsMin, { interval: 1 });
  const serveTimeoutMs = bug.includes('hangs') ? shortTimeoutMs : hangTimeoutMs;
  try {
    await runTorture(cluster, { ...options, serveTimeoutMs }, history, waitForOperations);
    return 'ok';
  } catch (error) {
    if (error instanceof TortureFailure) return error.kind;
    throw error;
  } finally {
    cluster.close();
  }
}

const verdicts: Readonly<Record<InjectedBug, FailureKind | 'ok'>> = {
  'sends a malformed reply': 'contract',
  'has no bug': 'ok',
  'loses an acknowledged write': 'safety',
  'serves a stale read': 'safety',
  'executes a write twice': 'safety',
  'executes a rejected write': 'safety',
  'has a different state on one replica': 'safety',
  'has a different snapshot on one replica': 'safety',
  'reports a violation': 'safety',
  'hangs after the faults': 'liveness',
  'serves a stale read and hangs': 'safety',
  'returns an unexpected error': 'contract',
};

for (const [bug, verdict] of Object.entries(verdicts)) {
  test(
    `reports "${verdict}" for a server that ${bug}`,
    async () => {
      expect(await runAgainstBug(bug as InjectedBug)).toBe(verdict);
    },
    hangTimeoutMs,
  );
}

test('reports an unexpected process exit as a contract failure', async () => {
  const cluster = await FakeCluster.create('has no bug');
  const crashedCluster = Object.assign(cluster, { unexpectedExits: ['replica 1: SIGSEGV'] });
  await expect(
    runTorture(crashedCluster, options, new History(), () => Promise.resolve()),
  ).rejects.toMatchObject({ kind: 'contract' });
  Object.assign(cluster, { endpoints: [{ host: '127.0.0.1', port: 1 }] });
  await expect(
    runTorture(crashedCluster, { ...options, startTimeoutMs: shortTimeoutMs }, new History(), () =>
      Promise.resolve(),
    ),
  ).rejects.toMatchObject({ kind: 'contract' });
  cluster.close();
});

test('detects a missing or duplicate value without the linearizability checker', () => {
  const push = (value: string, startMs: number, output: number | undefined) => ({
    client: '1',
    input: { command: 'RPUSH', key: 'list:1', value } satisfies RedisInput,
    output,
    startMs,
    endMs: startMs + 1,
  });
  const read = (output: readonly string[]) => ({
    client: '2',
    input: { command: 'LRANGE', key: 'list:1' } satisfies RedisInput,
    output,
    startMs: 10,
    endMs: 11,
  });
  const history = [push('a', 0, 1), push('b', 2, undefined)];
  expect(checkHistory([...history, read(['a'])])).toEqual({ keys: 1 });
  expect(checkHistory([...history, read(['a', 'b'])])).toEqual({ keys: 1 });
  expect(() => checkHistory([...history, read(['b'])])).toThrow('appears 0 times');
  expect(() => checkHistory([...history, read(['a', 'b', 'b'])])).toThrow('appears 2 times');
});

test('the seed determines the schedule and the workload', () => {
  const schedule = (seed: number) =>
    generateSchedule(createRandom(seed, 'schedule'), { replicas: 3, durationMs: 60_000 });
  expect(schedule(7)).toEqual(schedule(7));
  expect(schedule(7)).not.toEqual(schedule(8));
  for (const { replicas, fromMs, untilMs } of schedule(7)) {
    expect(new Set(replicas).size).toBe(replicas.length);
    expect(fromMs).toBeLessThan(untilMs);
    expect(untilMs).toBeLessThanOrEqual(60_000);
  }
  const kinds = new Set([1, 2, 3].flatMap((seed) => schedule(seed).map(({ kind }) => kind)));
  expect(kinds.size).toBe(8);
  const firstCommand = (seed: number) => new Workload(createRandom(seed, 'workload')).next('1');
  expect(firstCommand(7)).toEqual(firstCommand(7));
});

test('the schedule waits for progress only while no fault is active', async () => {
  const events: string[] = [];
  const fault = (fromMs: number, untilMs: number): Fault => ({
    kind: 'kill',
    replicas: [0],
    fromMs,
    untilMs,
  });
  await runSchedule(
    [fault(0, 2), fault(1, 3), fault(4, 5)],
    { inject: () => events.push('begin'), revert: () => events.push('end') },
    async () => void events.push('progress'),
  );
  expect(events.join(' ')).toBe('progress begin begin end end progress begin end');
});

test('a hot key with many unknown writes is replaced', () => {
  const workload = new Workload(createRandom(1, 'workload'), (key) =>
    key.endsWith('-0') ? 10 : 0,
  );
  const keys = Array.from({ length: 50 }, () => workload.next('1').key);
  const hot = keys.filter((key) => key.includes(':hot-')).map((key) => key.split(':')[1]);
  expect(new Set(hot)).toEqual(new Set(['hot-1']));
});

test('the model replies as Redis does', () => {
  const replies: unknown[] = [];
  const run = (
    state: string | readonly string[] | null,
    ...inputs: readonly RedisInput[]
  ): void => {
    for (const input of inputs) {
      const { state: nextState, output } = applyCommand(state, input);
      expect(redisModel.step(state, input, output)).toEqual({ ok: true, state: nextState });
      expect(redisModel.step(state, input, 'something else').ok).toBe(false);
      replies.push(output);
      state = nextState;
    }
  };
  const key = 'k';
  run(
    null,
    { command: 'SETNX', key, value: '5' },
    { command: 'SETNX', key, value: '6' },
    { command: 'INCR', key },
    { command: 'APPEND', key, value: 'x' },
    { command: 'STRLEN', key },
    { command: 'GETSET', key, value: 'y' },
    { command: 'DEL', key },
    { command: 'DEL', key },
    { command: 'GET', key },
    { command: 'LPOP', key },
    { command: 'RPUSH', key, value: 'b' },
    { command: 'LPUSH', key, value: 'a' },
    { command: 'LRANGE', key },
    { command: 'LPOP', key },
    { command: 'LPOP', key },
    { command: 'LLEN', key },
    { command: 'SET', key, value: 'z' },
  );
  expect([replies.slice(0, 9), replies.slice(9)]).toEqual([
    [1, 0, 6, 2, 2, '6x', 1, 0, null],
    [null, 1, 2, ['a', 'b'], 'a', 'b', 0, 'OK'],
  ]);
});
