/** Tests that a call in a burst, which travels in a multicall, behaves like a call on its own. */
import { ApplicationError } from '@rsl/core';
import { clusterMode, until } from '@rsl/fixtures/core/cluster.ts';
import { errorWith, MachineGroup, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { expect, onTestFinished, test, vi } from 'vitest';
import { packTokens } from '../../../src/values/tokens.ts';

/** How many calls of a burst a replica proposes individually. */
const singleCallsPerBurst = 16;

const recorder = defineMachine({
  state: () => ({ log: [] as unknown[] }),
  commands: {
    echo({ log }, value: unknown) {
      log.push(value);
      return value;
    },
    position: (_state, _args: undefined, { offset, random, slot }) => [slot, offset, random()],
    fail(_state, kind: 'application' | 'exception' | 'result') {
      if (kind === 'result') return { f() {} };
      throw kind === 'application' ? new ApplicationError('no', 'refused', 7n) : new TypeError('a');
    },
  },
});

const times = <T>(count: number, create: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => create(i));

/** Multicalls stay small until their commands are known to be fast. */
async function warmUp(echo: (value: unknown) => Promise<unknown>) {
  const results = [];
  for (let round = 0; round < 5; round += 1)
    results.push(...(await Promise.all(times(15, (i) => echo(i)))));
  return results;
}

test.each([1, 2])('a burst on replica %i executes in order, in few commands', async (id) => {
  const group = await new MachineGroup(recorder).createGroup();
  const commands = group.commands(id);
  const stream = group.replica(3).executed();
  const earlier = await warmUp(commands.echo);
  const shapes = [
    (i: number) => ({ id: `a${i % 2}`, amount: i }),
    (i: number) => ({ bytes: Uint8Array.of(i), nested: [new Map([[i, -0]])] }),
    (i: number) => (i % 100 === 0 ? 'large'.repeat(3_000) : undefined),
  ];
  const values = times(600, (i) => shapes[Math.floor(i / 7) % 3]?.(i));
  // An exclusive call is not coalesced, and must not overtake the calls before it.
  const calls = values.map((value, i) =>
    commands.echo(value, i === 333 ? { exclusive: true } : undefined),
  );
  expect(group.replica(id).status().pendingCommands).toBeLessThan(50);
  expect(await Promise.all(calls)).toStrictEqual(values);
  const all = [...earlier, ...values];
  for (const { log } of await group.states()) expect(log).toStrictEqual(all);
  const streamed = [];
  for await (const slot of stream) {
    streamed.push(...slot.commands.map(({ args }) => args));
    if (streamed.length >= all.length) break;
  }
  expect(streamed).toStrictEqual(all);
});

test('a burst of similar calls is split into multicalls that every replica accepts', async () => {
  const group = await new MachineGroup(recorder).createGroup();
  const commands = group.commands();
  // Each call takes 3 KB, and a multicall holds at most 31 KiB.
  const values = times(singleCallsPerBurst + 100, (n) => ({ n, text: '€'.repeat(1_000) }));
  const calls = values.map((value) => commands.echo(value));
  expect(group.replica(1).status().pendingCommands).toBeGreaterThanOrEqual(singleCallsPerBurst + 9);
  expect(await Promise.all(calls)).toStrictEqual(values);
});

test('only the burst after a large burst is coalesced from its first call', async () => {
  const group = await new MachineGroup(recorder).createGroup();
  const commands = group.commands();
  await warmUp(commands.echo);
  const commandCounts = [];
  for (const count of [200, 5, 5]) {
    const calls = times(count, (i) => commands.echo(i));
    await Promise.resolve(); // Ends the burst.
    commandCounts.push(group.replica(1).status().pendingCommands);
    expect(await Promise.all(calls)).toEqual(times(count, (i) => i));
  }
  expect(commandCounts).toEqual([singleCallsPerBurst + 1, 1, 5]);
});

test.each([
  ['a similar call', { n: -1 }, undefined],
  ['a different call', 'inner', undefined],
  ['an individual call', 'inner', {}],
])('a Proxy argument can make %s while it is read', async (_, inner, options) => {
  const commands = (await new MachineGroup(recorder).createGroup()).commands();
  let innerCall: Promise<unknown> | undefined;
  const ownKeys = (): string[] => {
    innerCall ??= commands.echo(inner, options);
    return ['n'];
  };
  const calls = times(40, (n) => commands.echo(n === 30 ? new Proxy({ n }, { ownKeys }) : { n }));
  expect(await Promise.all([...calls, innerCall])).toEqual([...times(40, (n) => ({ n })), inner]);
});

test('a schema runs once for a call that is too large for a multicall', async () => {
  const validate = vi.fn((value: unknown) => ({ value }));
  const machine = defineMachine({
    state: () => ({}),
    schemas: { echo: { '~standard': { version: 1, vendor: 'test', validate } } },
    commands: { echo: (_state, value: unknown) => value },
  });
  const commands = (await new MachineGroup(machine).createGroup()).commands();
  const values = times(30, (i) => String(i).padEnd(6_000));
  expect(await Promise.all(values.map((value) => commands.echo(value)))).toEqual(values);
  expect(validate).toHaveBeenCalledTimes(values.length);
});

test('an argument is copied when the call is made', async () => {
  const commands = (await new MachineGroup(recorder).createGroup()).commands();
  const reused = { n: 0, bytes: Uint8Array.of(0) };
  const calls = times(50, (n) => {
    reused.n = reused.bytes[0] = n;
    return commands.echo(reused);
  });
  expect(await Promise.all(calls)).toEqual(times(50, (n) => ({ n, bytes: Uint8Array.of(n) })));
});

test('each call has its own offset and random numbers', async () => {
  const commands = (await new MachineGroup(recorder).createGroup()).commands();
  const results = await Promise.all(times(100, () => commands.position()));
  expect(new Set(results.map(([slot, offset]) => `${slot}.${offset}`)).size).toBe(100);
  expect(new Set(results.map(([, , random]) => random)).size).toBe(100);
});

test('an exclusive call in a burst has a slot of its own, in its turn', async () => {
  const commands = (await new MachineGroup(recorder).createGroup()).commands();
  const calls = times(100, (i) =>
    commands.position(undefined, i === 50 ? { exclusive: true } : undefined),
  );
  const slots = (await Promise.all(calls)).map(([slot = 0]) => slot);
  const ownSlot = slots[50] ?? 0;
  expect(slots.map((slot) => Math.sign(slot - ownSlot))).toEqual(
    times(100, (i) => Math.sign(i - 50)),
  );
});

test('each call fails alone, with the error that it would get on its own', async () => {
  const commands = (await new MachineGroup(recorder).createGroup()).commands(2);
  const calls = [
    () => commands.fail('application'),
    () => commands.echo(Uint8Array.of(1)),
    () => commands.fail('exception'),
    () => commands.fail('result'),
    () => commands.echo(() => {}),
  ];
  const outcomes = await Promise.all(
    times(100, async (i) => calls[i % 5]?.().catch((e: unknown) => e)),
  );
  const expected = [
    expect.objectContaining({ name: 'ApplicationError', code: 'no', data: 7n }),
    Uint8Array.of(1),
    expect.objectContaining({ code: 'RSL_COMMAND_EXCEPTION', cause: new TypeError('a') }),
    errorWith('RSL_RESULT_GONE', 'result.f is a function'),
    errorWith('RSL_UNSUPPORTED_VALUE', 'args is a function'),
  ];
  expect(outcomes).toEqual(times(100, (i) => expected[i % 5]));
});

test.each([false, true])(
  'multicalls execute once across a leader change and a replay (worker: %s)',
  async (useWorker) => {
    clusterMode.useWorker = useWorker;
    onTestFinished(() => void (clusterMode.useWorker = false));
    const group = await new MachineGroup(recorder).createGroup();
    const { id: leader } = await group.cluster.leader();
    const commands = group.commands((leader % 3) + 1);
    // The multicall is forwarded to a leader that never receives it.
    group.cluster.shouldDeliver = (from, to) => from !== leader && to !== leader;
    const calls = times(100, (i) => (i === 50 ? commands.fail('application') : commands.echo(i)));
    const outcomes = await Promise.all(calls.map((call) => call.catch(({ code }) => code)));
    expect(outcomes).toEqual(times(100, (i) => (i === 50 ? 'no' : i)));
    group.cluster.shouldDeliver = () => true;
    await group.states();
    await group.restart(leader);
    const executed = times(100, (i) => i).filter((i) => i !== 50);
    for (const { log } of await group.states()) expect(log).toEqual(executed);
  },
);

test("a call that the group's release lacks fails alone", async () => {
  const next = defineMachine({
    state: () => ({ log: [] as unknown[] }),
    commands: { echo: ({ log }, value: unknown) => (log.push(value), value), clear() {} },
  });
  const group = await new MachineGroup(withReleases(recorder)).createGroup();
  await group.restart(3, withReleases(recorder, next));
  const commands = group.commands(3) as unknown as Record<string, (n?: number) => Promise<unknown>>;
  const codeOf = ({ code }: { code: string }): string => code;
  const calls = times(40, async (i) => commands[i === 30 ? 'clear' : 'echo']?.(i).catch(codeOf));
  expect(await Promise.all(calls)).toEqual(
    times(40, (i) => (i === 30 ? 'RSL_VERSION_NOT_ACTIVE' : i)),
  );
});

test('coalesced calls count towards pendingCommandsMax, until they have ended', async () => {
  const limits = { pendingCommandsMax: 50 };
  const commands = (await new MachineGroup(recorder, { limits }).createGroup()).commands();
  for (let round = 0; round < 2; round += 1) {
    const calls = times(60, (i) => commands.echo(i).catch(({ code }: { code: string }) => code));
    expect(await Promise.all(calls)).toEqual(times(60, (i) => (i < 50 ? i : 'RSL_OVERLOADED')));
  }
});

test('single calls leave less room for coalesced calls', async () => {
  const limits = { pendingCommandsMax: 50 };
  const commands = (await new MachineGroup(recorder, { limits }).createGroup()).commands();
  const calls = times(60, (i) =>
    commands.echo(i, i < 20 ? {} : undefined).catch(({ code }: { code: string }) => code),
  );
  expect(await Promise.all(calls)).toEqual(times(60, (i) => (i < 50 ? i : 'RSL_OVERLOADED')));
});

test('a burst fills pendingBytesMax before a call is refused', async () => {
  const limits = { pendingBytesMax: 4_000 };
  const commands = (await new MachineGroup(recorder, { limits }).createGroup()).commands();
  const calls = times(60, (i) => commands.echo(String(i).padEnd(92)));
  const outcomes = (await Promise.allSettled(calls)).map(({ status }) => status);
  // Each call takes 100 bytes.
  expect(outcomes).toEqual(times(60, (i) => (i < 40 ? 'fulfilled' : 'rejected')));
});

test('a burst of small calls succeeds if another member has a low size limit', async () => {
  const limits = {};
  const group = await new MachineGroup(recorder, { limits }).createGroup();
  Object.assign(limits, {
    commandBytesMax: 2_048,
    batchBytesMax: 2_048,
  });
  await group.restart(3);
  await until('the limit', () => group.replica(1).status().settings.payloadBytesMax === 2_048);
  const commands = group.commands();
  const values = times(100, (i) => String(i).padEnd(100));
  expect(await Promise.all(values.map((value) => commands.echo(value)))).toEqual(values);
});

test('the calls of a queued multicall succeed if the size limit drops below it', async () => {
  const limits = {};
  const group = await new MachineGroup(recorder, { limits }).createGroup();
  const commands = group.commands();
  await commands.echo(0);
  for (const id of [2, 3]) await group.cluster.stop(id);
  await until('no leader', () => group.replica(1).status().leader === undefined);
  const values = times(100, (i) => String(i).padEnd(100));
  const results = Promise.all(values.map((value) => commands.echo(value)));
  Object.assign(limits, { commandBytesMax: 2_048, batchBytesMax: 2_048 });
  for (const id of [2, 3]) await group.cluster.start(id);
  expect(await results).toEqual(values);
});

test('a command proposed on the replica does not overtake an open multicall', async () => {
  const group = await new MachineGroup(recorder).createGroup();
  const commands = group.commands();
  const propose = (args: number) => group.replica(1).propose({ name: 'echo', args });
  await Promise.all(times(40, (i) => (i === 30 ? propose(i) : commands.echo(i))));
  for (const { log } of await group.states()) expect(log).toEqual(times(40, (i) => i));
});

test('closing the replica rejects the calls of an open multicall', async () => {
  const group = await new MachineGroup(recorder).createGroup();
  const commands = group.commands();
  const calls = times(30, (i) => commands.echo(i).catch((error: unknown) => error));
  void group.replica(1).close();
  expect(await Promise.all(calls)).toEqual(times(30, () => errorWith('RSL_CLOSED', '')));
});

test.each([
  [[true, 5]],
  [[true, 1, -9, 'echo']],
  [[true, 1, 2, 'echo', 1, 'x']],
  [[true, 2, 2, 'echo', 1]],
])('the malformed multicall %j executes nothing', async (tokens) => {
  const group = await new MachineGroup(recorder).createGroup();
  const error = await new Promise((resolve) => {
    const listener = { result: resolve, error: (_: number, e: unknown) => resolve(e) };
    group.replica(1).proposeMany([packTokens(tokens)], listener);
  });
  expect(error).toMatchObject({ code: 'RSL_COMMAND_UNREADABLE' });
  for (const { log } of await group.states()) expect(log).toEqual([]);
});

test('a multicall is refused if nothing would check the roles of its calls', () => {
  const multicall = packTokens([true, 1, 2, 'echo', 1]);
  expect(() => recorder.create().codec.validateCommand?.(multicall)).toThrow(
    'the call has no name',
  );
});

test.each(['result', 'error'])('a different %s beside a failed call is detected', async (kind) => {
  const release = (isOdd: boolean) =>
    defineMachine({
      state: () => ({}),
      commands: {
        run(_state, n: number) {
          const isLast = n === singleCallsPerBurst + 1;
          if (n === singleCallsPerBurst || (isLast && kind === 'error'))
            throw new ApplicationError(isLast && isOdd ? 'odd' : 'no', 'refused');
          return isLast && isOdd;
        },
      },
    });
  const group = await new MachineGroup(release(false)).createGroup();
  await group.restart(3, release(true));
  const replica = group.replica(3);
  replica.on('error', () => {});
  const commands = group.commands();
  // Results are compared in a sample of the slots, which is one in nine for these.
  for (let round = 0; round < 100; round += 1)
    await Promise.allSettled(times(singleCallsPerBurst + 2, (n) => commands.run(n)));
  await until('replica 3 to stop', () => replica.status().state === 'stopped');
  expect(replica.status().reason?.code).toBe('RSL_DIVERGED');
});
