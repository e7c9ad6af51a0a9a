/** Side effects: how they are recorded, bounded, saved, and run by the leader. */
import { ApplicationError, silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { errorWith, MachineGroup, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import {
  defineMachine,
  effect,
  type EffectContext,
  type EffectOptions,
  type MachineInstance,
  testMachine,
} from '@rsl/machine';
import { describe, expect, test } from 'vitest';
import { encodeReport, updateKinds } from '../../../src/work/work-commands.ts';

const mailerWith = (options?: EffectOptions) =>
  defineMachine({
    state: () => ({ sent: 0 }),
    effects: { send: effect<string>(options), audit: effect() },
    commands: {
      send(state, text: string, { effects }) {
        state.sent += 1;
        effects.send(text);
      },
      sendAndFail(_, text: string, { effects }) {
        effects.send(text);
        throw new ApplicationError('failed', 'the command failed');
      },
      audit: (_, __: undefined, { effects }) => effects.audit(),
    },
    queries: { sent: ({ sent }) => sent },
  });

const pendingOf = (machine: MachineInstance): number =>
  machine.backlogs?.().effects.find(({ name }) => name === 'send')?.pending ?? Number.NaN;

describe('recording', () => {
  test('discards the effects of a command that throws', async () => {
    const tested = await testMachine(mailerWith());
    await expect(tested.commands.sendAndFail('a')).rejects.toMatchObject({ code: 'failed' });
    await tested.commands.send('b');
    expect(tested.effects).toMatchObject([{ payload: 'b' }]);
  });

  const undone = defineMachine({
    state: () => ({ values: [] as unknown[] }),
    effects: { send: effect<string>({ backlogMax: 2 }) },
    commands: {
      run({ values }, how: 'succeed' | 'refuse' | 'crash' | 'write' | 'commit', { effects }) {
        effects.send(how);
        values.push(how);
        if (how === 'refuse') throw new ApplicationError('no', 'no');
        if (how === 'crash') throw new TypeError('broken');
        if (how === 'write') values.push(() => {});
        if (how === 'commit') values.push({ run() {} });
      },
    },
    sessionEnded(_, __, { effects }) {
      effects.send('hook');
      throw new TypeError('broken');
    },
  });

  test.each([
    ['refuse', 'no'],
    ['crash', 'RSL_COMMAND_EXCEPTION'],
    ['write', 'RSL_UNSUPPORTED_VALUE'],
    ['commit', 'RSL_UNSUPPORTED_VALUE'],
  ] as const)(
    'an undo drops the effects, which take no room in the backlog: %s',
    async (how, code) => {
      const tested = await testMachine(undone);
      for (let i = 0; i < 3; i += 1)
        await expect(tested.commands.run(how)).rejects.toMatchObject({ code });
      await tested.commands.run('succeed');
      await expect(tested.commands.run(how)).rejects.toMatchObject({ code });
      expect(tested.effects).toMatchObject([{ payload: 'succeed' }]);
      expect(tested.state.values).toEqual(['succeed']);
    },
  );

  test('an undo keeps the effects of the other commands of its slot', () => {
    const solo = new Solo(undone.create());
    const encode = (args: string) => solo.machine.codec.encodeCommand({ name: 'run', args });
    solo.executeBytes(['commit', 'succeed', 'crash'].map(encode));
    expect([pendingOf(solo.machine), solo.machine.state.values]).toEqual([1, ['succeed']]);
  });

  test('discards the effects of a hook that throws', async () => {
    const tested = await testMachine(undone);
    await expect((await tested.openSession()).close()).rejects.toThrow('the hook sessionEnded');
    expect(tested.effects).toEqual([]);
  });

  test('refuses an effect after its command has returned', async () => {
    let record = (): void => {};
    const machine = defineMachine({
      state: () => ({}),
      effects: { ping: effect() },
      commands: { keep: (_, __: undefined, { effects }) => void (record = effects.ping) },
    });
    await new Solo(machine.create()).commands.keep();
    expect(record).toThrow(errorWith('RSL_INVALID_MACHINE', 'after their command'));
  });

  test('a command that records into a full backlog is undone and refused', async () => {
    const { commands, machine } = new Solo(mailerWith({ backlogMax: 2 }).create());
    await commands.send('a');
    await commands.send('b');
    await expect(commands.send('c')).rejects.toMatchObject({
      code: 'RSL_EFFECT_BACKLOG_FULL',
      outcome: 'not-executed',
    });
    await commands.audit();
    expect([machine.state.sent, pendingOf(machine)]).toEqual([2, 2]);
  });

  // Small parts of a snapshot are decoded in a shared buffer, and large ones in place.
  test.each([1, 3, 300])('a snapshot holds %i pending effects', async (count) => {
    const machine = mailerWith({ backlogMax: count });
    const source = new Solo(machine.create());
    for (let i = 0; i < count; i += 1) await source.commands.send('x'.repeat(1_000));
    const restored = new Solo(machine.create());
    await restored.commands.audit();
    await restored.restoreFrom(source);
    expect(restored.machine.backlogs?.()).toEqual(source.machine.backlogs?.());
    expect(restored.save().equals(source.save())).toBe(true);
    await expect(restored.commands.send('x')).rejects.toThrow('too many effects of the kind send');
    await expect(restored.commands.send('x')).rejects.toThrow("its context's `commands`");
  });

  test('a snapshot with one small effect can be loaded', async () => {
    const tested = await testMachine(mailerWith());
    await tested.commands.send('a');
    await tested.restart();
    expect(tested.effects).toMatchObject([{ name: 'send', payload: 'a' }]);
  });

  test('the payload counts in the checksum by which a replay is verified', async () => {
    const checksumOf = async (text: string): Promise<number> => {
      const solo = new Solo(mailerWith().create());
      await solo.commands.send(text);
      return solo.machine.releases.slotChecksum;
    };
    expect(await checksumOf('a')).not.toBe(await checksumOf('b'));
    expect(await checksumOf('a')).toBe(await checksumOf('a'));
  });

  test('an effect may be named like a call option', async () => {
    const machine = defineMachine({
      state: () => ({}),
      commands: {},
      effects: { signal: effect() },
    });
    await expect((await testMachine(machine)).runEffects({ signal() {} })).resolves.toBeUndefined();
  });

  test('a declaration must come from `effect`', () => {
    const effects = { send: async () => {} } as never;
    expect(() => defineMachine({ state: () => ({}), commands: {}, effects })).toThrow(
      errorWith('RSL_INVALID_OPTION', 'Pass the function that runs the effect to startNode'),
    );
  });
});

interface Attempt extends EffectContext {
  readonly replica: number;
  readonly text: string;
  readonly atMs: number;
}

async function startGroup(options: EffectOptions, send: (attempt: Attempt) => unknown = () => {}) {
  const group = await new MachineGroup(mailerWith(options)).createGroup();
  const attempts: Attempt[] = [];
  const runOn = (replica: number) => {
    const handlers = {
      send(text: string, context: EffectContext) {
        attempts.push({ ...context, replica, text, atMs: clock.nowMs() });
        return send(attempts.at(-1) as Attempt);
      },
      audit() {},
    };
    const runOptions = { handlers, clock, logger: silentLogger };
    return group.machine(replica).runEffects(group.replica(replica), runOptions);
  };
  const runners = group.cluster.ids.map(runOn);
  const running = (): number[] => [...group.cluster.replicas.keys()];
  const drained = (): Promise<void> =>
    until('no effect to be pending', () => running().every((id) => !pendingOf(group.machine(id))));
  const { id: leader } = await group.cluster.leader();
  return { attempts, commands: group.commands(leader), drained, group, leader, runners, runOn };
}

const never = (): Promise<void> => new Promise(() => {});

describe('running', () => {
  test('the leader runs each effect once, and no restart runs it again', async () => {
    const { attempts, commands, drained, group, leader, runOn } = await startGroup({});
    const texts = Array.from({ length: 600 }, (_, i) => String(i));
    await Promise.all(texts.map((text) => commands.send(text)));
    await drained();
    for (const id of group.cluster.ids) await group.cluster.stop(id);
    for (const id of group.cluster.ids) await group.cluster.start(id).then(() => runOn(id));
    await group.cluster.leader();
    await wait(1_000);
    expect(attempts.map(({ text }) => text)).toEqual(texts);
    expect(new Set(attempts.map(({ id }) => id)).size).toBe(600);
    expect(attempts.every(({ replica }) => replica === leader)).toBe(true);
  });

  test('retries with backoff and the same ID, without holding up other effects', async () => {
    const { attempts, commands, drained, group, leader } = await startGroup(
      withInternalOptions({ backoffMsMax: 400, concurrencyMax: 1 }),
      ({ attempt, text }) => {
        if (text === 'bad' && attempt < 6) throw new Error('refused');
      },
    );
    await Promise.all([commands.send('bad'), commands.send('good')]);
    await drained();
    expect(attempts[1]?.text).toBe('good');
    const bad = attempts.filter(({ text }) => text === 'bad');
    const waits = bad.slice(1).map(({ atMs }, i) => atMs - (bad[i] as Attempt).atMs);
    expect(waits.map((ms) => 100 * Math.floor(ms / 100))).toEqual([100, 200, 400, 400, 400]);
    expect(new Set(bad.map(({ id }) => id)).size).toBe(1);
    expect(group.replica(leader).status().effects[0]).toMatchObject({ failures: 5, pending: 0 });
  });

  test('limits the concurrency, and aborts an attempt that hangs', async () => {
    const options = { concurrencyMax: 2, timeoutMs: 1_000 };
    const { attempts, commands, drained } = await startGroup(options, ({ attempt }) =>
      attempt === 1 ? never() : undefined,
    );
    await Promise.all(['a', 'b', 'c'].map((text) => commands.send(text)));
    await wait(900);
    expect(attempts.map(({ signal }) => signal.aborted)).toEqual([false, false]);
    await drained();
    const aborted = attempts.filter(({ signal }) => signal.aborted).map(({ text }) => text);
    expect([aborted, attempts.length]).toEqual([['a', 'b', 'c'], 6]);
  });

  test('a leader that is cut off aborts and starts nothing, and another takes over', async () => {
    let failing = 0;
    const { attempts, commands, group, leader } = await startGroup({}, ({ replica, text }) => {
      if (replica !== failing) return undefined;
      return text === 'hangs' ? never() : Promise.reject(new Error('refused'));
    });
    failing = leader;
    await Promise.all([commands.send('hangs'), commands.send('fails')]);
    await until('both attempts', () => attempts.length === 2);
    group.cluster.shouldDeliver = (from, to) => from !== leader && to !== leader;
    await wait(5_000);
    expect(attempts.map(({ replica }) => replica === leader)).toEqual([true, true, false, false]);
    expect(attempts[0]?.signal.aborted).toBe(true);
    expect(attempts[2]?.id).toBe(attempts[0]?.id);
  });

  test('a leader that is cut off makes no first attempt either', async () => {
    const { attempts, commands, group, leader } = await startGroup({ concurrencyMax: 1 }, () =>
      wait(100),
    );
    await Promise.all([commands.send('running'), commands.send('queued')]);
    await until('the first attempt', () => attempts.length === 1);
    group.cluster.shouldDeliver = (from, to) => from !== leader && to !== leader;
    await until('the queued effect', () => attempts.some(({ text }) => text === 'queued'));
    expect(attempts.filter(({ replica }) => replica === leader)).toHaveLength(1);
  });

  test('a burst of calls cannot exceed the backlog, which opens again as it drains', async () => {
    let isDown = true;
    const { commands, drained, group } = await startGroup(
      withInternalOptions({ backlogMax: 50, backoffMsMax: 100 }),
      () => (isDown ? Promise.reject(new Error('down')) : undefined),
    );
    const calls = await Promise.allSettled(Array.from({ length: 500 }, () => commands.send('x')));
    expect(calls.filter(({ status }) => status === 'fulfilled')).toHaveLength(50);
    expect(calls[499]).toMatchObject({ reason: { code: 'RSL_EFFECT_BACKLOG_FULL' } });
    const remote = group.connect().commands;
    await expect(remote.send('x')).rejects.toMatchObject({ code: 'RSL_EFFECT_BACKLOG_FULL' });
    isDown = false;
    await drained();
    await remote.send('x');
  });

  test('a deploy can change a backlog that has refused commands', async () => {
    const [small, large] = [mailerWith({ backlogMax: 1 }), mailerWith({ backlogMax: 2 })];
    const group = await new MachineGroup(withReleases(small)).createGroup();
    await group.commands().send('a');
    await expect(group.commands().send('b')).rejects.toThrow('too many effects');
    for (const id of group.cluster.ids) await group.restart(id, withReleases(small, large));
    await until('the new limit', () => group.replica(1).status().effects[0]?.backlogMax === 2);
    await group.commands().send('b');
    await expect(group.commands().send('c')).rejects.toThrow('too many effects');
    expect((await group.states()).map(({ sent }) => sent)).toEqual([2, 2, 2]);
  });

  test('`drain` waits for a running attempt and its completion, but not forever', async () => {
    const { attempts, commands, group, leader, runners } = await startGroup({}, ({ text }) =>
      text === 'slow' ? wait(300) : never(),
    );
    await Promise.all([commands.send('slow'), commands.send('hangs')]);
    await until('both attempts', () => attempts.length === 2);
    const drained = runners[leader - 1]?.drain();
    await commands.send('late');
    await drained;
    expect([pendingOf(group.machine(leader)), attempts.length]).toEqual([2, 2]);
  });

  test('a leader whose code lacks a pending effect says so', async () => {
    const { commands, group, leader } = await startGroup({}, never);
    await commands.send('a');
    const older = new Solo(defineMachine({ state: () => ({}), commands: {} }).create());
    await older.restoreFrom(new Solo(group.machine(leader)));
    const warnings: object[] = [];
    const logger = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) };
    older.machine.runEffects(group.replica(leader), { handlers: {}, clock, logger });
    await until('the warning', () => warnings.length > 0);
    expect(warnings).toMatchObject([{ event: 'effect-unknown', effect: 'send' }]);
  });

  test('a client cannot complete an effect, and streams omit reports', async () => {
    const { commands, drained, group, leader } = await startGroup({});
    const stream = group.replica(leader).executed();
    await commands.send('a');
    await drained();
    await commands.audit();
    const names: string[] = [];
    for await (const slot of stream) if (names.push(...slot.commands.map((c) => c.name)) > 1) break;
    expect(names).toEqual(['send', 'audit']);
    const report = encodeReport([[updateKinds.succeeded, 1, 1]]);
    expect(() => group.machine(leader).codec.validateCommand?.(report)).toThrow(
      expect.objectContaining({ code: 'RSL_COMMAND_UNREADABLE' }),
    );
  });
});
