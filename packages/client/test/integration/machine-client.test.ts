/** End-to-end tests of a defined machine through a remote client. */
import { ApplicationError, type Replica, type RslError } from '@rsl/core';
import { Cluster, type ClusterOptions, clock, until } from '@rsl/fixtures/core/cluster.ts';
import { type Commands, defineMachine, machineCodec, type Queries } from '@rsl/machine';
import { type ClientOptions, machineCalls } from '@rsl/client';
import { MemoryClientNetwork } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';

interface Account {
  balance: bigint;
}

let schemaRuns = 0;

const bank = defineMachine({
  state: () => ({ accounts: new Map<string, Account>(), total: 0 }),
  schemas: {
    text: z.number().nonnegative(),
    add: z
      .number()
      .positive()
      .transform((n) => {
        schemaRuns += 1;
        return 10 * n;
      }),
  },
  commands: {
    add: (state, n) => (state.total += n),
    put(state, { id, account }: { id: string; account: Account }) {
      state.accounts.set(id, account);
      return account;
    },
    deposit(state, { id, amount }: { id: string; amount: bigint }) {
      const account = state.accounts.get(id);
      if (!account) throw new ApplicationError('no-such-account', `no account ${id}`, { id });
      return (account.balance += amount);
    },
    open: (state, id: string) => void state.accounts.set(id, { balance: 0n }),
    openBadly(state, id: string) {
      state.total += 1;
      state.accounts.set(id, { balance: Math.abs as never });
    },
    crash(): void {
      throw new TypeError('a bug');
    },
  },
  queries: {
    total: (state) => state.total,
    account: (state, id: string) => state.accounts.get(id),
    nothing: () => null,
    text: (_, length: number) => 'x'.repeat(length),
    require(_, id: string): void {
      throw new ApplicationError('no-such-account', `no account ${id}`, { id });
    },
    broken(): void {
      throw new TypeError('a bug');
    },
  },
});

type AnyCalls = Record<'depsit' | 'totl', () => Promise<unknown>>;

async function startBank(options: ClusterOptions = {}) {
  const network = new MemoryClientNetwork();
  const machine = () => bank.create();
  const cluster = await new Cluster({ clientNetwork: network, machine, ...options }).createGroup();
  const clients: { close(): Promise<void> }[] = [];
  onTestFinished(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await cluster.close();
  });
  const connect = (overrides: Partial<ClientOptions> = {}) => {
    const client = cluster.client({ codec: machineCodec() as never, ...overrides });
    clients.push(client);
    return { client, ...machineCalls<typeof bank>(client as never) };
  };
  const leader = await cluster.leader();
  const instance = cluster.machines.get(leader.id) as ReturnType<typeof machine>;
  const local = { commands: instance.commands(leader as never), queries: instance.queries(leader) };
  return { cluster, connect, instance, leader, local, network };
}

const errorOf = (call: Promise<unknown>): Promise<RslError> =>
  call.then(
    () => expect.unreachable('the call succeeded'),
    (error: RslError) => error,
  );

const outcomeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.catch(({ code }: RslError) => code);

test('passes objects, undefined and null in both directions', async () => {
  const { commands, queries } = (await startBank()).connect();
  const account = { balance: 0n };
  expect(await commands.put({ id: 'a', account })).toStrictEqual(account);
  expect(await commands.deposit({ id: 'a', amount: 2n ** 70n })).toBe(2n ** 70n);
  expect(await queries.account('a')).toStrictEqual({ balance: 2n ** 70n });
  expect(await commands.open('b')).toBeUndefined();
  expect(await queries.account('c')).toBeUndefined();
  expect(await queries.nothing()).toBeNull();
});

test('fails only the call that contains an instance of a class, before the log', async () => {
  class Savings {
    balance = 0n;
  }
  const { commands } = (await startBank()).connect();
  const [put, add] = [errorOf(commands.put({ id: 'a', account: new Savings() })), commands.add(1)];
  expect(await put).toMatchObject({
    code: 'RSL_UNSUPPORTED_VALUE',
    message: expect.stringContaining('args.account') as string,
  });
  expect(await add).toBe(10);
});

test('gets the path of an unsupported value that a command stores, which is undone', async () => {
  const { commands, queries } = (await startBank()).connect();
  expect(await errorOf(commands.openBadly('a'))).toMatchObject({
    code: 'RSL_UNSUPPORTED_VALUE',
    message: expect.stringContaining('balance is a function') as string,
  });
  expect([await queries.total(), await queries.account('a')]).toEqual([0, undefined]);
});

test('proposes the output of a schema, which runs once per command', async () => {
  const { commands } = (await startBank()).connect();
  schemaRuns = 0;
  const calls = [1, -1, -2, 2, 3, -3].map((n) => outcomeOf(commands.add(n)));
  const invalid = 'RSL_INVALID_ARGUMENT';
  expect(await Promise.all(calls)).toEqual([10, invalid, invalid, 30, 60, invalid]);
  expect(schemaRuns).toBe(3);
});

test('reports the rejection of a first command that waited for a redirect', async () => {
  const { cluster, connect } = await startBank();
  const addresses = [`client:${(await cluster.follower()).id}`];
  expect(await outcomeOf(connect({ addresses }).commands.add(-1))).toBe('RSL_INVALID_ARGUMENT');
});

test('a remote caller gets the same errors as a local one', async () => {
  const { connect, instance, leader, local } = await startBank();
  const remote = connect();
  type Calls = { commands: Commands<typeof bank>; queries: Queries<typeof bank> };
  const sameCall = (call: (calls: Calls) => Promise<unknown>) => [call(local), call(remote)];
  const localQuery = async (name: string) =>
    instance.query?.(instance.codec.encodeQuery?.({ name }) as Uint8Array);
  const cases = [
    ['RSL_INVALID_ARGUMENT', () => sameCall(({ commands }) => commands.add(-1))],
    ['no-such-account', () => sameCall((c) => c.commands.deposit({ id: 'a', amount: 1n }))],
    ['no-such-account', () => sameCall(({ queries }) => queries.require('a'))],
    ['RSL_QUERY_FAILED', () => sameCall(({ queries }) => queries.broken())],
    [
      'RSL_VERSION_NOT_ACTIVE',
      () => [
        (leader as Replica<unknown, unknown>).propose({ name: 'depsit' }),
        (remote.commands as unknown as AnyCalls).depsit(),
      ],
    ],
    [
      'RSL_VERSION_NOT_ACTIVE',
      () => [localQuery('totl'), (remote.queries as unknown as AnyCalls).totl()],
    ],
  ] as const;
  for (const [code, call] of cases) {
    const [expected, error] = (await Promise.all(call().map(errorOf))) as [RslError, RslError];
    expect(error.constructor).toBe(expected.constructor);
    expect(error.message).toBe(expected.message);
    expect(new Map(Object.entries(error))).toEqual(new Map(Object.entries(expected)));
    expect(error.code).toBe(code);
    if (code === 'RSL_VERSION_NOT_ACTIVE') expect(error.message).toContain('did you mean');
  }
  expect(await errorOf(remote.commands.crash())).toMatchObject({
    code: 'RSL_COMMAND_EXCEPTION',
    message: expect.stringContaining('a bug') as string,
  });
});

test('more rejected commands than a session window do not block the session', async () => {
  const { client, commands } = (await startBank()).connect();
  await commands.add(1);
  const { session } = client;
  const misspelt = commands as unknown as AnyCalls;
  const rejected = Array.from({ length: 4_100 }, () => outcomeOf(misspelt.depsit()));
  expect(await commands.add(1)).toBe(20);
  expect(new Set(await Promise.all(rejected))).toEqual(new Set(['RSL_VERSION_NOT_ACTIVE']));
  expect(client.session).toBe(session);
});

test('a client whose commands are all rejected keeps its session', async () => {
  const { client, commands } = (await startBank()).connect({ sessionTtlMs: 1_000 });
  await commands.add(1);
  const { session } = client;
  for (let i = 0; i < 12; i += 1) {
    await errorOf(commands.add(-1));
    const untilMs = clock.nowMs() + 200;
    await until('200 ms to pass', () => clock.nowMs() >= untilMs);
  }
  expect([await commands.add(1), client.session]).toEqual([20, session]);
});

test('a query on a follower sees every write that completed before it', async () => {
  const { cluster, connect } = await startBank();
  const writer = connect();
  const addresses = [`client:${(await cluster.follower()).id}`];
  const reader = connect({ addresses, connectTo: 'any' });
  for (let i = 1; i <= 10; i += 1) {
    const earlier = reader.queries.total();
    await writer.commands.add(1);
    expect(await reader.queries.total()).toBe(10 * i);
    await earlier;
    await reader.commands.open('a');
    expect(await reader.queries.account('a', { consistency: 'local' })).toBeDefined();
  }
});

test('serves results that are larger than a command or a batch of results', async () => {
  const { queries } = (await startBank()).connect();
  const lengths = [1, 1_500_000, 2, 300_000, 3];
  const texts = await Promise.all(lengths.map((length) => queries.text(length)));
  expect(texts.map(({ length }) => length)).toEqual(lengths);
});

test('concurrent linearizable queries share a read round, locally and remotely', async () => {
  const { cluster, connect, local } = await startBank();
  const remote = connect();
  await remote.queries.total();
  for (const { queries } of [local, remote]) {
    let frames = 0;
    cluster.shouldDeliver = () => (frames += 1) > 0;
    await Promise.all(Array.from({ length: 1_000 }, () => queries.total()));
    expect(frames).toBeGreaterThan(0);
    expect(frames).toBeLessThan(40); // A client's window needs a few rounds to grow.
  }
});

test('rejects an unknown call option with a suggestion', async () => {
  const { commands, queries } = (await startBank()).connect();
  for (const [call, message] of [
    [commands.add(1, { timeout: 1 } as never), 'did you mean timeoutMs?'],
    [commands.add(1, 2 as never), 'add takes one argument before its options'],
    [queries.account('a', { consistancy: 'local' } as never), 'did you mean consistency?'],
    [queries.account('a', { consistency: 'locl' } as never), 'did you mean local?'],
  ] as const) {
    await expect(call).rejects.toThrow(message);
  }
});

test("a query's schema checks local calls, remote calls and watches", async () => {
  const { connect, local } = await startBank();
  const { queries, watch } = connect();
  for (const call of [local.queries.text, queries.text, (n: number) => watch.text(n).next()])
    expect(await outcomeOf(call(-1))).toBe('RSL_INVALID_ARGUMENT');
  expect((await watch.text(2).next()).value).toBe('xx');
});
