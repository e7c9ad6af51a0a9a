/** `testMachine`, which runs a machine in a unit test. */
import { ApplicationError, defaultLimits } from '@rsl/core';
import { errorWith, MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import {
  type Commands,
  defineMachine,
  effect,
  onDisk,
  testMachine,
  timer,
  type Watch,
} from '@rsl/machine';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { z } from 'zod';
import { storeWith } from '../../fake-store.ts';
import { createDisk, storedMailer, storeOn } from '../../stored-mailer.ts';

const startMs = Date.UTC(2030, 0, 1);
const mistake = (text: string): Error => errorWith('RSL_INVALID_MACHINE', text);

const leases = defineMachine({
  state: () => ({
    held: new Map<string, { untilMs: number; session: string | undefined }>(),
    log: [] as string[],
  }),
  migrate: { 2: ({ log }) => void log.push('migrated') },
  schemas: { take: z.object({ key: z.string().trim(), ms: z.number() }) },
  effects: { expired: effect<string>(), taken: effect<{ at: Date }>({ backlogMax: 3 }) },
  timers: { expire: timer<string>() },
  commands: {
    take({ held }, { key, ms }, { effects, now, session, timeMs, timers }) {
      if (held.has(key)) throw new ApplicationError('held', `${key} is held`, { key });
      held.set(key, { untilMs: timeMs + ms, session });
      timers.after(ms).expire(key);
      effects.taken({ at: now });
      return held.get(key);
    },
    expire({ held, log }, key: string, { effects, timeMs }) {
      held.delete(key);
      log.push(`${key} at ${timeMs - startMs}`);
      effects.expired(key);
    },
    note: ({ log }, text: string) => void log.push(text),
    roll: (_, __: undefined, { random }) => random(),
    crash: () => JSON.parse('{') as unknown,
    returnFunction: () => () => {},
    readClock: () => performance.now(),
    changeAndThrow({ log }) {
      log.push('partial');
      throw new ApplicationError('late', 'too late');
    },
    storeFunction: ({ log }) => void log.push((() => {}) as never),
  },
  queries: {
    isHeld: ({ held }, key: string) => held.has(key),
    log: ({ log }) => log,
    crash: () => JSON.parse('{') as unknown,
  },
  sessionEnded({ held }, ended) {
    for (const [key, { session }] of held) if (session === ended) held.delete(key);
  },
});

describe('watches', () => {
  const yielded = (value: unknown) => ({ done: false, value });
  const done = { done: true, value: undefined };

  test('yield the current result, and then what commands and timers change', async () => {
    const tested = await testMachine(leases);
    const { commands, watch } = tested;
    const isHeld = watch.isHeld('a');
    expectTypeOf(isHeld).toEqualTypeOf<Watch<boolean>>();
    expect(await isHeld.next()).toEqual(yielded(false));
    const next = isHeld.next();
    await commands.take({ key: 'b', ms: 5 });
    await tested.restart();
    await commands.take({ key: 'a', ms: 5 });
    expect(await next).toEqual(yielded(true));
    await tested.advanceTime(5);
    expect(await isHeld.next()).toEqual(yielded(false));
  });

  test('skip the results that a busy consumer has missed', async () => {
    const { commands, watch } = await testMachine(leases);
    const log = watch.log();
    await log.next();
    for (const text of ['a', 'b']) await commands.note(text);
    expect(await log.next()).toEqual(yielded(['a', 'b']));
  });

  test('end on return, on an abort, on an error of the query, and on close', async () => {
    const tested = await testMachine(leases);
    const controller = new AbortController();
    const watches = [{}, { signal: controller.signal }, {}].map((options) =>
      tested.watch.log(undefined, options),
    );
    for (const watch of watches) await watch.next();
    const [returned, aborted, closed] = watches.map((watch) => watch.next());
    await watches[0]?.return();
    expect(await returned).toEqual(done);
    controller.abort();
    await expect(aborted).rejects.toMatchObject({ code: 'RSL_ABORTED' });
    await expect(tested.watch.crash().next()).rejects.toMatchObject({ code: 'RSL_QUERY_FAILED' });
    await tested.close();
    expect(await closed).toEqual(done);
  });
});

describe('calls', () => {
  test('run on the unmigrated initial state, with schemas, and return copies', async () => {
    const tested = await testMachine(leases);
    const { commands, queries } = tested;
    expectTypeOf(commands).toEqualTypeOf<Commands<typeof leases>>();
    const lease = await commands.take({ key: ' a ', ms: 5 });
    expect(lease).toEqual({ untilMs: startMs + 5, session: undefined });
    Object.assign(lease ?? {}, { untilMs: 0 });
    expect(tested.state.held.get('a')?.untilMs).toBe(startMs + 5);
    tested.state.log.push('changed');
    (await queries.log()).push('changed');
    expect([await queries.isHeld('a'), tested.state.log]).toEqual([true, []]);
  });

  test('fail as they do in a group', async () => {
    const group = await new MachineGroup(leases).createGroup();
    const real = { commands: group.commands(), queries: group.queries() };
    const errorsOf = async ({ commands, queries }: typeof real) => {
      await commands.take({ key: 'a', ms: 1e9 });
      const signal = AbortSignal.abort();
      const calls = await Promise.allSettled([
        commands.take({ key: 'a', ms: 1 }),
        commands.take({ key: 1 } as never),
        commands.note((() => {}) as never),
        commands.note(new Uint8Array(defaultLimits.commandBytesMax) as never),
        commands.note('a', { signal }),
        commands.note('a', { timeout: 1 } as never),
        commands.note('a', { timeoutMs: -1 }),
        commands.crash(),
        commands.returnFunction(),
        commands.readClock(),
        commands.changeAndThrow(),
        commands.storeFunction(),
        queries.crash(),
        queries.log(undefined, { signal }),
        queries.log(undefined, { consistency: 'any' as never }),
      ]);
      return calls.map((call) => {
        const { cause, code, data, outcome } = (call as PromiseRejectedResult).reason;
        return { code, outcome, data, cause: cause?.name };
      });
    };
    expect(await errorsOf(await testMachine(leases))).toEqual(await errorsOf(real));
  });

  test('are the same in every run', async () => {
    const run = async () => {
      const tested = await testMachine(leases);
      await tested.commands.take({ key: 'a', ms: 1 });
      return [await tested.commands.roll(), await tested.commands.roll(), tested.effects];
    };
    const first = await run();
    expect(await run()).toEqual(first);
    expect(first[0]).not.toBe(first[1]);
  });

  test('in a session pass its ID, until it ends', async () => {
    const tested = await testMachine(leases);
    const [ann, bob] = [await tested.openSession(), await tested.openSession()];
    expect(await ann.commands.take({ key: 'a', ms: 9 })).toMatchObject({ session: ann.id });
    await tested.restart();
    await bob.commands.take({ key: 'b', ms: 9 });
    await ann.close();
    await ann.close();
    expect([...tested.state.held.keys()]).toEqual(['b']);
    await expect(ann.commands.roll()).rejects.toMatchObject({ code: 'RSL_SESSION_EXPIRED' });
  });
});

describe('mistakes', () => {
  test.each([
    ['changeAndThrow', 'late'],
    ['storeFunction', 'RSL_UNSUPPORTED_VALUE'],
  ] as const)('%s fails only its own call, and is undone', async (name, code) => {
    const { commands, queries } = await testMachine(leases);
    await expect(commands[name]()).rejects.toMatchObject({ code });
    expect(await queries.log()).toEqual([]);
  });

  test('a timer that throws fails the call in which it ran, and can be retried', async () => {
    const machine = defineMachine({
      state: () => ({ text: '{', value: undefined as unknown }),
      timers: { parse: timer() },
      commands: {
        parseLater: (_, ms: number, { timers }) => timers.after(ms).parse(),
        parse: (state) => void (state.value = JSON.parse(state.text)),
        set: (state, text: string) => void (state.text = text),
      },
    });
    const tested = await testMachine(machine);
    const id = await tested.commands.parseLater(10);
    await expect(tested.advanceTime(20)).rejects.toMatchObject({
      code: 'RSL_STATE_MACHINE_FAILED',
      cause: { name: 'SyntaxError' },
    });
    expect([tested.timeMs, tested.timers]).toEqual([startMs + 10, []]);
    expect(await tested.setAside.list()).toMatchObject([{ id, error: 'SyntaxError' }]);
    await tested.commands.set('1');
    expect(await tested.setAside.retry([id])).toBe(1);
    await tested.advanceTime(0);
    expect(tested.state.value).toBe(1);
  });

  test('bad input is refused by name', async () => {
    const tested = await testMachine(leases);
    const calls = await Promise.allSettled([
      testMachine(leases.create() as never),
      testMachine(leases, { time: 1 } as never),
      testMachine(leases, { timeMs: new Date() as never }),
      testMachine(leases, { edit: {} as never }),
      testMachine(leases, { edit: (state) => ({ ...state }) }),
      tested.advanceTime(-1),
      tested.advanceTime(Number.NaN),
      tested.resetTime(startMs + 1),
      tested.runEffects({ expired() {} } as never),
      tested.completeEffects([{ id: 'other' }]),
      tested.completeEffects({ id: 'other' } as never),
    ]);
    const options = calls.map((call) => (call as PromiseRejectedResult).reason.option);
    expect(options.join(' ')).toBe(
      'machine time timeMs edit edit ms ms timeMs effects.taken effects.0 effects',
    );
  });
});

describe('time', () => {
  test('each timer fires at its own time, in order', async () => {
    const tested = await testMachine(leases);
    for (const ms of [300, 100, 200]) await tested.commands.take({ key: `${ms}`, ms });
    expect(tested.timers.map(({ args }) => args)).toEqual(['100', '200', '300']);
    await tested.advanceTime(299);
    expect(tested.state.log).toEqual(['100 at 100', '200 at 200']);
    expect(tested.timeMs).toBe(startMs + 299);
    await tested.advanceTime(1);
    expect(tested.state.log.at(-1)).toBe('300 at 300');
  });

  test('a reset moves the delayed timers', async () => {
    const tested = await testMachine(leases, { timeMs: 5_000 });
    await tested.commands.take({ key: 'a', ms: 10 });
    await tested.resetTime(1_000);
    expect([tested.timeMs, tested.timers[0]?.dueAtMs]).toEqual([1_000, 1_010]);
  });

  const ticker = defineMachine({
    state: () => ({ count: 0 }),
    timers: { tick: timer(), count: timer() },
    commands: {
      tick: (_, __: void, { timers }) => void timers.after(0).tick(),
      count: (state) => void (state.count += 1),
      countOften(_, times: number, { timers }) {
        for (let i = 0; i < times; i += 1) timers.at(5).count();
      },
    },
  });

  test('one call runs a limited number of slots', async () => {
    const tested = await testMachine(ticker);
    await tested.commands.tick();
    await expect(tested.advanceTime(1)).rejects.toEqual(mistake('keeps scheduling itself'));
  });

  test('timers of one time may be spread over many slots', async () => {
    const tested = await testMachine(ticker);
    await tested.commands.countOften(3_000);
    await tested.advanceTime(0);
    expect([tested.state.count, tested.timers]).toEqual([3_000, []]);
  });
});

describe('effects', () => {
  test('are listed with their types, and fill the backlog until they are completed', async () => {
    const tested = await testMachine(leases);
    const take = (key: string) => tested.commands.take({ key, ms: 1e6 });
    for (const key of ['a', 'b', 'c']) await take(key);
    const [first, ...others] = tested.effects;
    expect(first).toMatchObject({ name: 'taken', payload: { at: new Date(startMs) } });
    if (first?.name === 'taken') expectTypeOf(first.payload).toEqualTypeOf<{ at: Date }>();
    await expect(take('d')).rejects.toMatchObject({ code: 'RSL_EFFECT_BACKLOG_FULL' });
    await tested.completeEffects(others);
    expect(tested.effects).toEqual([first]);
    await take('d');
    await tested.completeEffects();
    expect(tested.effects).toEqual([]);
  });

  test('one that fails stays pending with its ID, and holds up no other', async () => {
    const tested = await testMachine(leases);
    await tested.commands.take({ key: 'a', ms: 1 });
    await tested.advanceTime(1);
    const id = tested.effects[0]?.id;
    const run = () =>
      tested.runEffects({
        async taken(_, context) {
          if (context.attempt === 1) throw new Error('down');
          await context.commands.note(context.id);
        },
        expired: (key, { commands }) => commands.note(`told ${key}`),
      });
    await expect(run()).rejects.toThrow('down');
    expect(tested.effects).toMatchObject([{ id }]);
    await run();
    expect([tested.state.log.slice(-2), tested.effects]).toEqual([['told a', id], []]);
  });
});

describe('restarts', () => {
  test('keep the state, the time and the effects, and refuse calls meanwhile', async () => {
    const tested = await testMachine(leases, { edit: ({ log }) => log.push('edited') });
    const { commands } = tested;
    await commands.take({ key: 'a', ms: 10 });
    await tested.advanceTime(9);
    const { effects, state } = tested;
    const restarted = tested.restart();
    await expect(commands.roll()).rejects.toThrow('await restart() first');
    await restarted;
    expect([tested.state, tested.effects]).toEqual([state, effects]);
    await tested.advanceTime(1);
    await commands.note('end');
    expect(tested.state.log).toEqual(['edited', 'a at 10', 'end']);
  });

  test('open, save, close and load a state on disk, which a later test can continue', async () => {
    const disk = createDisk();
    const options = storeOn(disk);
    const tested = await testMachine(storedMailer, { ...options, edit: (s) => (s.sent = 10) });
    await tested.commands.send('a');
    await tested.restart();
    await tested.close();
    await tested.close();
    expect([disk.openCount, disk.data.sent]).toEqual([0, 11]);
    await expect(tested.commands.send('b')).rejects.toMatchObject({ code: 'RSL_CLOSED' });
    await using next = await testMachine(storedMailer, options);
    await next.commands.send('b');
    expect(next.effects.map(({ payload }) => payload)).toEqual(['a', 'b']);
  });

  test('a new state on disk runs the migrations, and one that throws fails the start', async () => {
    const migrate = { 2: () => expect.fail('broken') };
    const machine = defineMachine({ state: onDisk(), commands: {}, migrate });
    await expect(testMachine(machine, storeWith())).rejects.toEqual(
      errorWith('RSL_UPGRADE_FAILED', 'migration 2 failed: broken'),
    );
  });

  test('a start that fails closes the machine', async () => {
    const disk = createDisk();
    const started = testMachine(storedMailer, { ...storeOn(disk), edit: () => JSON.parse('{') });
    await expect(started).rejects.toMatchObject({ option: 'edit' });
    expect(disk.openCount).toBe(0);
  });
});
