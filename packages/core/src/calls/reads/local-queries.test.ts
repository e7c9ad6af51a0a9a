/** Tests how the queries of local callers share the event loop. */
import { expect, test } from 'vitest';
import type { CallOptions } from '../../api/api.ts';
import type { RslError } from '../../errors/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import { WorkShare } from '../work-share.ts';
import { LocalQueries } from './local-queries.ts';

/** Each query takes 4 ms. */
function createFixture() {
  const state = { nowMs: 0, isReadable: true, refusedCount: 0, ranCount: 0, barrierCount: 0 };
  const deferred: (() => void)[] = [];
  const clock = { nowMs: () => state.nowMs, defer: (run) => void deferred.push(run) } as Clock;
  const application = Object.assign(state, {
    onRefused: (count: number) => void (state.refusedCount += count),
    refusals: { checkRead() {} },
  });
  const barrier = async (): Promise<number> => {
    state.barrierCount += 1;
    return state.isReadable ? 1 : new Promise(() => {});
  };
  const pacer = new LocalQueries(
    { barrier, confirm: () => undefined },
    application,
    new WorkShare(clock).queries,
  );
  const query = (): string => ((state.nowMs += 4), (state.ranCount += 1), 'result');
  const ask = (count: number, options: CallOptions): Promise<string>[] =>
    Array.from({ length: count }, () =>
      pacer.run('local', options, query).catch(({ code }: RslError) => code),
    );
  /** Runs one pass of the event loop, and returns how many queries ran in it. */
  async function pass(): Promise<number> {
    const before = state.ranCount;
    for (let i = 0; i < 2; i += 1) for (const run of deferred.splice(0)) run();
    for (let i = 0; i < 10; i += 1) await Promise.resolve();
    return state.ranCount - before;
  }
  return { ask, pass, state };
}

test('runs queries for 10 ms at a time, and refuses those that have waited too long', async () => {
  const { ask, pass, state } = createFixture();
  const outcomes = Promise.all([...ask(100, { timeoutMs: 200 }), ...ask(1, { timeoutMs: 9_000 })]);
  for (let i = 0; i < 20; i += 1) expect(await pass()).toBeLessThanOrEqual(3);
  expect(state.nowMs).toBeLessThan(150);
  const refused = (await outcomes).filter((outcome) => outcome === 'RSL_OVERLOADED');
  expect([refused.length, state.refusedCount]).toEqual([101 - state.ranCount, refused.length]);
  expect((await outcomes).at(-1)).toBe('result');
});

test('a waiting query ends when its signal aborts', async () => {
  const { ask, pass } = createFixture();
  const controller = new AbortController();
  const outcomes = Promise.all(ask(4, { signal: controller.signal }));
  await pass();
  controller.abort();
  expect(await outcomes).toEqual(['result', 'result', 'result', 'RSL_ABORTED']);
});

test('a waiting query does not read a snapshot that has begun to load', async () => {
  const { ask, pass, state } = createFixture();
  void Promise.all(ask(4, {}));
  await pass();
  state.isReadable = false;
  expect(await pass()).toBe(0);
  expect(state.barrierCount).toBe(5);
});
