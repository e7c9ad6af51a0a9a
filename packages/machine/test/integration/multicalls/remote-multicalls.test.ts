/** Tests that a remote client's call behaves the same in a multicall as on its own. */
import { ApplicationError, type Heap, sessionLimits } from '@rsl/core';
import { clock, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { errorWith, MachineGroup } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { SeededRandom } from '@rsl/testing';
import { describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import type { MachineCodec } from '../../../src/codec/machine-codec.ts';
import { multicallHeader } from '../../../src/codec/multicall-format.ts';
import { packTokens, tags } from '../../../src/values/tokens.ts';

class Unsupported {}

const recorder = defineMachine({
  state: () => ({ log: [] as unknown[] }),
  schemas: {
    strict: z.object({ n: z.number().int() }),
    trimmed: z.object({ text: z.string().trim(), tag: z.string().default('none') }),
    padded: z.number().transform((n) => String(n).padEnd(20_000)),
    zeros: z.number().transform((length) => Array.from({ length }, () => 0)),
    loose: z.looseObject({ note: z.string().nullable().default(null) }),
  },
  commands: {
    echo: ({ log }, value: unknown) => (log.push(value), value),
    strict: ({ log }, { n }) => log.push(n),
    trimmed: (_state, args) => args,
    padded: (_state, text) => text.length,
    zeros: (_state, zeros) => zeros.length,
    loose: (_state, args) => Object.keys(args).length,
    noArgument() {},
    session: (_state, _args: undefined, { session }) => session,
    large: (_state, bytes: number) => 'x'.repeat(bytes),
    clear: ({ log }) => log.splice(0).length,
    fail(_state, kind: 'application' | 'exception' | 'result' | 'class') {
      if (kind === 'result') return { f() {} };
      if (kind === 'class') return new Unsupported();
      throw kind === 'application' ? new ApplicationError('no', 'refused', 7n) : new TypeError('a');
    },
  },
  freesMemory: ['clear'],
});

const times = <T>(count: number, create: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => create(i));

const outcomesOf = (calls: readonly Promise<unknown>[]): Promise<unknown[]> =>
  Promise.all(calls.map((call) => call.catch(({ code }: { code: string }) => code)));

type GroupOptions = Omit<NonNullable<ConstructorParameters<typeof MachineGroup>[1]>, 'store'>;
type ClientOptions = Parameters<MachineGroup<unknown, unknown, unknown>['connect']>[0];

/** Starts a group and a client. A client coalesces calls only once it knows a replica's limits. */
async function start(groupOptions?: GroupOptions, clientOptions?: ClientOptions) {
  const group = await new MachineGroup(recorder, groupOptions).createGroup();
  const { client, commands } = group.connect(clientOptions);
  await commands.noArgument();
  const leader = await group.cluster.leader();
  const machine = group.machine(leader.id);
  const execute = machine.execute.bind(machine);
  let commandCount = 0;
  machine.execute = (batch, results) => {
    commandCount += batch.count;
    execute(batch, results);
  };
  /** Multicalls stay small until their commands are known to be fast. */
  const warmUp = async (call: () => Promise<unknown>): Promise<void> => {
    await Promise.all(times(64, call));
    await commands.clear();
    commandCount = 0;
  };
  return { client, commands, group, leader, warmUp, commandsExecuted: () => commandCount };
}

test.each([
  { calls: 500, commandsMin: 500, commandsMax: 500 },
  { calls: 8_000, commandsMin: 1_000, commandsMax: 2_500 },
])('a burst of $calls calls that were never timed is cut into small pieces', async (expected) => {
  const { commands, commandsExecuted } = await start();
  await Promise.all(times(expected.calls, (n) => commands.strict({ n }, { timeoutMs: 60_000 })));
  expect(commandsExecuted()).toBeGreaterThanOrEqual(expected.commandsMin);
  expect(commandsExecuted()).toBeLessThanOrEqual(expected.commandsMax);
});

test('a burst executes in order, in few commands, and in the session', async () => {
  const { client, commands, commandsExecuted, group, warmUp } = await start();
  await warmUp(() => commands.echo(0));
  const shapes = [
    (i: number) => ({ id: `a${i % 2}`, amount: i }),
    (i: number) => ({ bytes: Uint8Array.of(i), nested: [new Map([[i, { n: 1 }]])] }),
    (i: number) => (i % 100 === 0 ? 'large'.repeat(3_000) : undefined),
  ];
  const values = times(600, (i) => shapes[Math.floor(i / 7) % 3]?.(i));
  // An exclusive call is not coalesced, and must not overtake the calls before it.
  const calls = values.map((value, i) =>
    commands.echo(value, i === 333 ? { exclusive: true } : undefined),
  );
  const session = commands.session();
  expect(await Promise.all(calls)).toStrictEqual(values);
  expect(await session).toBe(client.session);
  expect(commandsExecuted()).toBeLessThan(30);
  for (const { log } of await group.states()) expect(log).toStrictEqual(values);
});

test('calls from separate callbacks share a multicall until the client sends', async () => {
  const { commands, commandsExecuted, warmUp } = await start();
  await warmUp(() => commands.echo(0));
  const calls = [];
  for (let i = 0; i < 50; i += 1) calls.push(commands.echo(await Promise.resolve(i)));
  expect(await Promise.all(calls)).toEqual(times(50, Number));
  expect(commandsExecuted()).toBe(2);
});

test('each call gets the result or error that it would get on its own', async () => {
  const { commands, commandsExecuted, group, warmUp } = await start();
  const untyped = commands as unknown as Record<string, (...args: unknown[]) => Promise<unknown>>;
  const calls: [string, unknown][] = [
    ['echo', Uint8Array.of(1)],
    ['echo', () => {}],
    ['echo', new Unsupported()],
    ['strict', { n: 1.5 }],
    ['trimmed', { text: ' a ' }],
    ['trimmed', { text: 'a', tag: 'b' }],
    ['noArgument', undefined],
    ['noArgument', { timeoutMs: 1 }],
    ['unknown', 1],
    ...['application', 'exception', 'result', 'class'].map((kind): [string, string] => [
      'fail',
      kind,
    ]),
  ];
  const describeError = (error: Error) => ({
    ...Object.fromEntries(Object.entries(error)),
    slot: undefined,
    message: error.message.replace(/slot \d+/, ''),
  });
  const run = (options?: object) =>
    Promise.all(
      times(3, () => calls)
        .flat()
        .map(async ([name, args]) => untyped[name]?.(args, options).catch(describeError)),
    );
  await warmUp(() => run());
  const together = await run();
  expect(commandsExecuted()).toBeLessThan(3);
  expect(together).toEqual(await run({}));
  expect(together[3]).toMatchObject({ code: 'RSL_INVALID_ARGUMENT', issues: [{ path: ['n'] }] });
  expect(together[4]).toEqual({ text: 'a', tag: 'none' });
  expect(together[10]).toMatchObject({ message: expect.stringMatching(/: a$/) });
  for (const { log } of await group.states()) expect(log).toEqual(times(6, () => Uint8Array.of(1)));
});

test('a multicall whose calls are all refused stays out of the log', async () => {
  const { commands, commandsExecuted } = await start();
  const calls = times(20, (i) => commands.strict(i % 2 === 0 ? { n: 0.5 } : (i as never)));
  const errors = await Promise.all(calls.map((call) => call.catch((error: unknown) => error)));
  expect(errors).toMatchObject(
    times(20, (i) => ({ issues: [{ path: i % 2 === 0 ? ['n'] : [] }] })),
  );
  expect(commandsExecuted()).toBe(0);
});

test('Replica.executed lists the calls that were not refused', async () => {
  const { commands, group } = await start();
  const stream = group.replica(3).executed();
  await outcomesOf(times(10, (n) => commands.strict({ n: n % 2 === 0 ? n : 0.5 })));
  const streamed = [];
  for await (const slot of stream) {
    streamed.push(...slot.commands.filter(({ name }) => name === 'strict').map(({ args }) => args));
    if (streamed.length >= 5) break;
  }
  expect(streamed).toEqual(times(5, (i) => ({ n: 2 * i })));
});

test.each([1, 2, 3])(
  'calls execute once while connections and leaders fail (seed %i)',
  async (seed) => {
    const { commands, group, warmUp } = await start();
    await warmUp(() => commands.strict({ n: 0 }));
    const random = new SeededRandom(seed);
    const calls: Promise<unknown>[] = [];
    const isValid = (n: number): boolean => n % 7 !== 3;
    for (let round = 0; round < 12; round += 1) {
      for (let n = calls.length, end = n + random.nextInt(400); n < end; n += 1)
        calls.push(commands.strict({ n: isValid(n) ? n : 0.5 }).catch((error: unknown) => error));
      const { id } = await group.cluster.leader();
      for (let passes = random.nextInt(12); passes > 0; passes -= 1)
        await new Promise<void>((resolve) => clock.defer(resolve));
      if (round % 4 === 3) await group.restart(id);
      else group.clientNetwork.resetConnections(`client:${id}`);
      await Promise.all(calls);
    }
    const outcomes = await Promise.all(calls);
    const log = (await group.states())[0]?.log ?? [];
    expect(log.toSorted((a, b) => Number(a) - Number(b))).toEqual(
      times(calls.length, Number).filter(isValid),
    );
    const refusal = { code: 'RSL_INVALID_ARGUMENT', issues: [{ path: ['n'] }] };
    expect(outcomes).toMatchObject(
      outcomes.map((_, n) => (isValid(n) ? log.indexOf(n) + 1 : refusal)),
    );
  },
);

describe('limits', () => {
  test('results may together be larger than a frame', async () => {
    const { commands } = await start();
    const results = await Promise.all(times(100, (i) => commands.large(200_000 + i)));
    expect(results.map(({ length }) => length)).toEqual(times(100, (i) => 200_000 + i));
  });

  test('calls whose results are gone have an unknown outcome', async () => {
    const { commands, group, leader, warmUp } = await start();
    await warmUp(() => commands.large(0));
    const executedThrough = leader.executedThrough;
    const calls = outcomesOf(
      times(6, () => commands.large(sessionLimits.sessionResultBytesMax / 4)),
    );
    await until('the execution', () => leader.executedThrough > executedThrough);
    group.clientNetwork.resetConnections(`client:${leader.id}`);
    expect((await calls).slice(1)).toEqual(times(5, () => 'RSL_OUTCOME_UNKNOWN'));
  });

  test("each call counts towards the client's pendingCommandsMax", async () => {
    const { commands } = await start({}, { limits: { pendingCommandsMax: 50 } });
    for (let round = 0; round < 2; round += 1) {
      const outcomes = await outcomesOf(times(60, (i) => commands.echo(i)));
      expect(outcomes).toEqual(times(60, (i) => (i < 50 ? i : 'RSL_OVERLOADED')));
    }
  });

  test("clients wait until their calls fit in the replica's pendingCommandsMax", async () => {
    const { commands, group, leader } = await start({ limits: { pendingCommandsMax: 50 } });
    const other = group.connect().commands;
    await other.noArgument();
    const calls = [commands, other].flatMap((one) => times(300, (i) => one.echo(i)));
    expect(await Promise.all(calls)).toEqual(times(600, (i) => i % 300));
    expect(leader.metrics().batchCommands.max).toBeLessThanOrEqual(50);
  });

  test('a session has no more calls in flight than it may have commands', async () => {
    const { commands, leader } = await start();
    await Promise.all(times(9_000, (i) => commands.echo(i, i < 8_000 ? undefined : {})));
    expect(leader.metrics().batchCommands.max).toBeLessThanOrEqual(sessionLimits.sessionWindowMax);
  });

  test('a burst succeeds if the size limit for commands is low', async () => {
    const { commands } = await start({ limits: { commandBytesMax: 2_048, batchBytesMax: 2_048 } });
    const values = times(100, (i) => String(i).padEnd(100));
    expect(await Promise.all(values.map((value) => commands.echo(value)))).toEqual(values);
  });

  test('calls that schemas make too large together fail once, and then go alone', async () => {
    const { commands, warmUp } = await start();
    await warmUp(() => commands.padded(0));
    const calls = times(100, (i) => commands.padded(i).catch((error: unknown) => error));
    expect((await Promise.all(calls))[99]).toEqual(errorWith('RSL_COMMAND_TOO_LARGE', 'retry'));
    expect(await Promise.all(times(100, (i) => commands.padded(i)))).toEqual(
      times(100, () => 20_000),
    );
  });

  test('calls to which schemas give too many items together are sent alone too', async () => {
    const { commands, warmUp } = await start();
    await warmUp(() => commands.zeros(1));
    const calls = times(3, () => commands.zeros(32_000).catch((error: unknown) => error));
    expect((await Promise.all(calls))[2]).toEqual(errorWith('RSL_COMMAND_TOO_LARGE', 'retry'));
    expect(await Promise.all(times(3, () => commands.zeros(32_000)))).toEqual(
      times(3, () => 32_000),
    );
  });

  test('calls with long property names succeed', async () => {
    const { commands } = await start();
    const values = times(20, (i) => ({ ['k'.repeat(100)]: i }));
    expect(await Promise.all(values.map((value) => commands.echo(value)))).toEqual(values);
  });

  test('while a heap is full, only the calls that free memory execute', async () => {
    let oldBytes = 0;
    const heap = (): Heap => ({
      sizeBytes: 2 ** 30,
      measure: () => ({ oldBytes, youngBytes: 0 }),
      collectGarbage: () => wait(0),
    });
    const { commands, leader } = await start({ heap });
    await commands.echo(0);
    oldBytes = 0.9 * 2 ** 30;
    await until('the alarm', () => leader.status().alarms.some(({ kind }) => kind === 'heap-full'));
    const calls = times(8, (i) => (i % 2 === 0 ? commands.echo(i) : commands.clear()));
    expect(await outcomesOf(calls)).toEqual([1, 0, 0, 0].flatMap((n) => ['RSL_HEAP_FULL', n]));
  });

  test.each([
    ['too many calls', [300, 2, 'echo', 0, true, 0, 299, 1, ...times(299, () => 0)], 'TOO_LARGE'],
    ['too many bytes', [1, 2, 'echo', 'x'.repeat(9_000)], 'TOO_LARGE'],
    ['more calls than it claims', [1, 2, 'echo', 0, true, 0, 2, 1, 0, 0], 'UNREADABLE'],
    ['a count that is not an unsigned integer', [1n, 2, 'echo', 0], 'UNREADABLE'],
    [
      'a run that would repeat a long property name',
      [2, 6, 'loose', null, tags.object, 2, 'k'.repeat(4_000), 0, true, 0, 1, 1, 0],
      'UNREADABLE',
    ],
    ['a forged refusal', [1, 2, false, 'RSL_HEAP_FULL'], 'UNREADABLE'],
  ])('a multicall with %s is refused', async (_, tokens, code) => {
    const { client, commandsExecuted } = await start();
    const error = await new Promise((resolve) => {
      const listener = { result: resolve, error: (_i: number, cause: unknown) => resolve(cause) };
      client.proposeMany([packTokens([multicallHeader, ...tokens])], listener);
    });
    expect(error).toMatchObject({ code: `RSL_COMMAND_${code}` });
    expect(commandsExecuted()).toBe(0);
  });
});

test('a multicall that is resent with more calls gets no errors of other clients', async () => {
  const { leader } = await start();
  const [own, other] = [await leader.relay.open(10_000), await leader.relay.open(10_000)];
  const failedCallsOf = (session: string, tokens: readonly unknown[]) =>
    new Promise((resolve, reject) => {
      const failed: number[] = [];
      leader.relay.propose(
        { session, firstSequence: 1, acknowledged: 0 },
        [packTokens([multicallHeader, ...tokens])],
        { result: () => resolve(failed), error: (_, error) => reject(error) },
        { onCallFailed: (_, call) => void failed.push(call) },
      );
    });
  const inOneSlot = [
    failedCallsOf(own, [1, 2, 'echo', 0]),
    failedCallsOf(other, [1, 2, 'fail', 'exception']),
  ];
  expect(await Promise.all(inOneSlot)).toEqual([[], [0]]);
  expect(await failedCallsOf(own, [2, 2, 'echo', 0, true, 0, 1, 1, 0])).toEqual([]);
});

test('closing the client sends the calls of an open multicall first', async () => {
  const { client, commands } = await start();
  const calls = outcomesOf(times(30, (i) => commands.echo(i)));
  const closed = client.close();
  const late = outcomesOf(times(3, (i) => commands.echo(i)));
  expect(await calls).toEqual(times(30, Number));
  expect(await late).toEqual(times(3, () => 'RSL_CLOSED'));
  await closed;
});

describe('the replica that validates a command', () => {
  const gate = { refusalOf: () => undefined, onRefused: () => expect.unreachable() };
  const multicallOf = (name: string, key: string, value: unknown): Uint8Array =>
    packTokens([true, 2, 6, name, null, tags.object, 2, key, value, true, 0, 1, 1, value]);

  test('encodes it again only if a schema has changed it', () => {
    const { codec } = recorder.create();
    const unchanged = [multicallOf('echo', 'n', 1), multicallOf('strict', 'n', 1)];
    for (const bytes of unchanged) expect(codec.validateCommand?.(bytes, gate)).toBe(bytes);
    const single = packTokens(['strict', null, tags.object, 2, 'n', 1]);
    expect(codec.validateCommand?.(single)).toBe(single);
    const changed = codec.validateCommand?.(multicallOf('trimmed', 'text', ' a'), gate);
    const args = { text: 'a', tag: 'none' };
    expect(codec.decodeCommands?.(changed as Uint8Array)).toEqual(
      times(2, () => ({ name: 'trimmed', args })),
    );
  });

  test('does not decode it again, unlike the other replicas', async () => {
    const { commands, group, leader, warmUp } = await start();
    await warmUp(() => Promise.all([commands.echo(''), commands.strict({ n: 0 })]));
    await group.states();
    const spies = group.cluster.ids.map((id) =>
      vi.spyOn(group.machine(id).codec as MachineCodec, 'decodeAny'),
    );
    const text = 'x'.repeat(300);
    await Promise.all(
      times(200, (n) => (n % 2 === 0 ? commands.echo(text) : commands.strict({ n }))),
    );
    await group.states();
    const hasDecoded = spies.map(({ mock }) => mock.calls.length > 0);
    expect(hasDecoded).toEqual(group.cluster.ids.map((id) => id !== leader.id));
  });

  test('does not give a handler the objects that a schema has seen', async () => {
    const seen: unknown[] = [];
    const validate = (value: unknown) => (seen.push(value), { value });
    const machine = defineMachine({
      state: () => ({ log: [] as unknown[] }),
      schemas: { add: { '~standard': { version: 1, vendor: 'test', validate } } },
      commands: { add: ({ log }, value: unknown) => log.push(value) },
    });
    const group = await new MachineGroup(machine).createGroup();
    const { commands } = group.connect();
    await commands.add({ text: 'x'.repeat(300) });
    await Promise.all(times(10, (n) => commands.add({ n, text: 'x'.repeat(300) })));
    expect(seen).toHaveLength(11);
    for (const { log } of await group.states())
      expect(log.filter((one) => seen.includes(one))).toEqual([]);
  });
});
