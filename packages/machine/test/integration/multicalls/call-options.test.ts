/**
 * Tests that `timeoutMs` and `signal` have the same effect in a multicall as on a call that travels
 * alone. Each case runs both ways: `propose` never coalesces calls.
 */
import { getEventListeners } from 'node:events';
import type { ProposeOptions, RslError } from '@rsl/core';
import { clock, clusterMode, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { SeededRandom } from '@rsl/testing';
import { describe, expect, onTestFinished, test } from 'vitest';

const recorder = defineMachine({
  state: () => ({ log: [] as number[] }),
  commands: { add: ({ log }, { n }: { n: number; more?: unknown }) => (log.push(n), n) },
});

const times = <T>(count: number, create: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => create(i));
const nextPass = (): Promise<void> => new Promise((resolve) => clock.defer(resolve));
const outcomeOf = ({ code, outcome }: RslError): string => `${code} ${outcome}`;
const aborted = 'RSL_ABORTED not-executed';
const unknown = 'RSL_OUTCOME_UNKNOWN unknown';

const seeds = process.env['RSL_LONG'] === '1' ? [1, 2, 3, 4] : [1];
const cases = ['replica', 'worker', 'client'].flatMap((place) =>
  ['alone', 'in a burst'].map((way) => ({ place, way })),
);

describe.each(cases)('a call on a $place, $way', ({ place, way }) => {
  async function start(limits = {}) {
    clusterMode.useWorker = place === 'worker';
    onTestFinished(() => void (clusterMode.useWorker = false));
    const group = await new MachineGroup(recorder, { limits }).createGroup();
    const { cluster } = group;
    const { id } = await cluster.leader();
    const remote = place === 'client' ? group.connect({ limits }) : undefined;
    const target = (remote?.client ?? group.replica(id)) as ReturnType<typeof group.replica>;
    const commands = remote?.commands ?? group.commands(id);
    const call = (n: number, options?: ProposeOptions): Promise<unknown> => {
      // Vary the shape, so that multicalls have both full entries and runs.
      const args = n % 5 === 4 ? { n, more: [Uint8Array.of(n)] } : { n };
      return way === 'alone'
        ? target.propose({ name: 'add', args }, options)
        : commands.add(args, options);
    };
    const burst = (count: number, optionsOf: (n: number) => ProposeOptions | undefined) =>
      Promise.all(times(count, (n) => call(n, optionsOf(n)).catch(outcomeOf)));
    await call(-1);
    await Promise.all(times(100, () => call(-1))); // Multicalls and windows start small.
    const others = cluster.ids.filter((other) => other !== id);
    /** Leaves the group without a leader, so that calls stay unsent. */
    const stopGroup = async (): Promise<() => Promise<unknown>> => {
      const stopped = remote === undefined ? others : cluster.ids;
      for (const other of stopped) await cluster.stop(other);
      await wait(5_000);
      return () => Promise.all(stopped.map((other) => cluster.start(other)));
    };
    /** Keeps the calls that are sent from being decided. */
    const hangDisks = (): (() => void) => {
      const releases = cluster.ids.map((one) => cluster.hangDisk(one));
      return () => releases.forEach((release) => release());
    };
    const readLog = async (): Promise<number[]> => {
      await call(-1);
      return ((await group.states())[0]?.log ?? []).filter((n) => n >= 0);
    };
    return { burst, call, group, hangDisks, id, others, readLog, stopGroup, target };
  }

  test('takes a command of its own only if it is alone', async () => {
    const { burst, group, id } = await start();
    const machine = group.machine(id);
    const execute = machine.execute.bind(machine);
    let count = 0;
    machine.execute = (batch, results) => ((count += batch.count), execute(batch, results));
    const { signal } = new AbortController();
    const calls = burst(2_000, (n) => ({ timeoutMs: 5_000 + n, signal }));
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    expect(await calls).toEqual(times(2_000, Number));
    expect(getEventListeners(signal, 'abort')).toHaveLength(0);
    expect(count < 200).toBe(way !== 'alone');
  });

  test('fails alone for invalid options, or a signal that has already aborted', async () => {
    const { burst, call, readLog, target } = await start();
    const invalid = [
      ...[0, 1.5, '1', null, 2 ** 31].map((timeoutMs) => ({ timeoutMs })),
      null,
      { timeout: 1 },
      { signal: {} },
      { exclusive: 1 },
      { last: 'yes' },
      { signal: AbortSignal.abort('why'), timeoutMs: 0 },
      ...(place === 'client' ? [{ last: true }] : []),
    ] as ProposeOptions[];
    const describeError = ({ cause, code, message }: RslError) => ({ cause, code, message });
    const before = burst(40, () => ({}));
    const errors = invalid.map((options) => call(99, options).catch(describeError));
    const expected = invalid.map((options) =>
      target.propose({ name: 'add', args: { n: 99 } }, options).catch(describeError),
    );
    expect(await Promise.all(errors)).toEqual(await Promise.all(expected));
    expect(await readLog()).toEqual(await before);
  });

  test.each(['at once', 'while queued'])('never executes if it is aborted %s', async (when) => {
    const { burst, call, readLog, stopGroup } = await start();
    const restart = when === 'at once' ? undefined : await stopGroup();
    const controllers = times(3, () => new AbortController());
    const options = controllers.map(({ signal }) => ({ signal }));
    const calls = burst(200, (n) => options[n % 7]);
    const last = call(200, options[0]).catch((error: unknown) => error);
    for (const controller of controllers.slice(0, 2)) {
      if (restart !== undefined) await wait(50);
      controller.abort('why');
    }
    const message = 'aborted by the caller before it took effect';
    expect(await last).toMatchObject({ code: 'RSL_ABORTED', cause: 'why', message });
    await restart?.();
    expect(await calls).toEqual(times(200, (n) => (n % 7 < 2 ? aborted : n)));
    expect(await readLog()).toEqual(times(200, Number).filter((n) => n % 7 >= 2));
    for (const { signal } of controllers) expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  test('times out at its own deadline, and then never executes', async () => {
    const { call, readLog, stopGroup } = await start();
    const restart = await stopGroup();
    const timeouts = [60_000, 100, undefined, 12_000, 700];
    const startMs = clock.nowMs();
    const calls = times(100, (n) => {
      const timeoutMs = timeouts[n % 5];
      return call(n, timeoutMs === undefined ? undefined : { timeoutMs }).catch((error) => {
        const lateMs = clock.nowMs() - startMs - (timeoutMs ?? 10_000);
        return lateMs >= 0 && lateMs <= 100 ? outcomeOf(error as RslError) : `${lateMs} ms late`;
      });
    });
    await wait(13_000);
    await restart();
    const timedOut = `${place === 'client' ? 'RSL_UNREACHABLE' : 'RSL_NOT_LEADER'} not-executed`;
    expect(await Promise.all(calls)).toEqual(times(100, (n) => (n % 5 === 0 ? n : timedOut)));
    expect(await readLog()).toEqual(times(20, (i) => 5 * i));
  });

  test('has an unknown outcome if it is given up after it was sent, or resent', async () => {
    const { burst, group, hangDisks, id, readLog } = await start();
    const release = hangDisks();
    const [sent, resent] = [new AbortController(), new AbortController()];
    const options = [
      undefined,
      { timeoutMs: 30 },
      { signal: sent.signal },
      { signal: resent.signal },
    ];
    const calls = burst(60, (n) => options[n % 4]);
    await wait(60);
    sent.abort();
    group.clientNetwork.resetConnections(`client:${id}`);
    await nextPass();
    resent.abort();
    await wait(60);
    release();
    expect(await calls).toEqual(times(60, (n) => (n % 4 === 0 ? n : unknown)));
    expect(await readLog()).toEqual(times(60, Number));
  });

  test('frees its room when it is given up', async () => {
    const { burst, readLog, stopGroup } = await start({ pendingCommandsMax: 100 });
    const restart = await stopGroup();
    const controller = new AbortController();
    const first = burst(100, (n) => (n % 2 ? { timeoutMs: 100 } : { signal: controller.signal }));
    expect(await burst(1, () => ({}))).toEqual(['RSL_OVERLOADED not-executed']);
    controller.abort();
    await first;
    const second = burst(100, () => ({}));
    await restart();
    expect(await second).toEqual(times(100, Number));
    expect(await readLog()).toEqual(times(100, Number));
  });

  test('fails on close, and leaves no listener', async () => {
    const { burst, stopGroup, target } = await start();
    await stopGroup();
    const { signal } = new AbortController();
    const before = burst(50, () => ({ signal }));
    await target.close();
    const outcomes = [...(await before), ...(await burst(50, () => ({ signal })))];
    expect(outcomes).toEqual(times(100, () => 'RSL_CLOSED not-executed'));
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  if (place === 'client')
    test('fails if its session expires after it was sent', async () => {
      const { burst, group, id, readLog, target } = await start();
      await group.replica(id).relay.close(Reflect.get(target, 'session'));
      const { signal } = new AbortController();
      const outcomes = await burst(50, () => ({ signal, timeoutMs: 60_000 }));
      expect(outcomes).toEqual(times(50, () => 'RSL_SESSION_EXPIRED unknown'));
      expect(getEventListeners(signal, 'abort')).toEqual([]);
      expect(await readLog()).toEqual([]);
    });

  test.each(seeds)('has a true outcome while leaders fail (seed %i)', async (seed) => {
    const { call, group, hangDisks, id, others, readLog } = await start();
    const random = new SeededRandom(seed);
    const controllers: AbortController[] = [];
    const outcomes: unknown[] = [];
    let pendingCount = 0;
    const callOnce = async (n: number): Promise<void> => {
      if (n === 0 || random.chance(30)) controllers.push(new AbortController());
      const { signal } = random.pick(controllers.slice(-20));
      const options = random.pick([
        undefined,
        { signal },
        { timeoutMs: 1 + random.nextInt(1_500) },
      ]);
      outcomes[n] = await call(n, options).catch(({ outcome }: RslError) => outcome);
      pendingCount -= 1;
    };
    const faults = [
      async () => group.clientNetwork.resetConnections(`client:${random.pick(group.cluster.ids)}`),
      () => group.restart(random.pick(place === 'client' ? [id, ...others] : others)),
      async () => void (await group.cluster.leader()).transferLeadership().catch(() => {}),
      () => wait(random.nextInt(1_500)).then(hangDisks()),
    ];
    for (let round = 0, n = 0; round < 16; round += 1) {
      const fault = random.pick(faults)();
      for (let step = 0; step < 4; step += 1) {
        for (const end = n + random.nextInt(80); n < end; n += 1, pendingCount += 1)
          void callOnce(n);
        for (let passes = random.nextInt(4); passes > 0; passes -= 1) await nextPass();
        for (const controller of controllers.slice(-40)) if (random.chance(15)) controller.abort();
        if (random.chance(50)) await wait(random.nextInt(500));
      }
      await fault;
    }
    await until('all calls to end', () => pendingCount === 0);
    const log = await readLog();
    const executed = new Set(log);
    expect(executed.size).toBe(log.length);
    const expected = outcomes.map((outcome, n) => {
      if (outcome === 'unknown') return outcome;
      return executed.has(n) ? n : 'not-executed';
    });
    expect(outcomes).toEqual(expected);
    expect(outcomes).toEqual(
      expect.arrayContaining(['unknown', 'not-executed', expect.any(Number)]),
    );
  });
});
