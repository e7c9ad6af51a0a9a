/** Tests mistakes that compile, and that would otherwise give a wrong state or a wrong outcome. */
import {
  ApplicationError,
  type Factory,
  RslError,
  startReplica,
  type StateMachine,
} from '@rsl/core';
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, machineCodec, onDisk } from '@rsl/machine';
import type { LogStore } from '@rsl/core/protocol';
import { memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { storeWith } from '../../fake-store.ts';

const invalid = (text: string): Error => errorWith('RSL_INVALID_OPTION', text);

const counter = defineMachine({
  state: () => ({ count: 0 }),
  commands: { increment: (state) => (state.count += 1) },
});

describe('an ApplicationError', () => {
  class Limit {
    max = 1;
  }
  const refuse = (_: object, kind: 'none' | 'class' | 'function' | 'getter'): never => {
    const getter = Object.defineProperty({}, 'f', { get: () => expect.unreachable() });
    const data = { none: undefined, class: new Limit(), function: { f() {} }, getter }[kind];
    throw new ApplicationError('refused', 'no funds', data);
  };
  const machine = defineMachine({
    state: () => ({}),
    commands: { refuse },
    queries: { refuse },
  });

  test('reports that its command executed, so that retry code does not repeat it', async () => {
    const { commands } = new Solo(machine.create());
    await expect(commands.refuse('none')).rejects.toMatchObject({ outcome: 'executed' });
  });

  test('keeps its code if its data cannot reach the caller', async () => {
    // RSL_RESULT_GONE would tell the caller that a refused command had succeeded.
    const group = await new MachineGroup(machine).createGroup();
    const remote = group.connect();
    const refusal = (text: string) => ({
      name: 'ApplicationError',
      code: 'refused',
      message: expect.stringMatching(`^no funds .*${text}`),
      data: undefined,
    });
    for (const calls of [group.commands(), group.queries(), remote.commands, remote.queries]) {
      await expect(calls.refuse('function')).rejects.toMatchObject(refusal('error.data.f is a fu'));
      await expect(calls.refuse('getter')).rejects.toMatchObject(refusal('error.data.f is a get'));
      await expect(calls.refuse('class')).rejects.toMatchObject(refusal('instance of Limit'));
    }
  });
});

describe('a constant', () => {
  const idle = Object.freeze({ name: 'idle' });

  test('in the initial state behaves the same with and without a restore', async () => {
    const machine = defineMachine({
      state: () => ({ phase: idle, previous: {} }),
      commands: {
        isIdle(state) {
          state.previous = idle;
          return state.phase === idle;
        },
      },
    });
    const live = new Solo(machine.create());
    const restored = await new Solo(machine.create()).restoreFrom(live);
    expect(await restored.commands.isIdle()).toBe(await live.commands.isIdle());
    expect(restored.save()).toEqual(live.save());
  });

  test('that a command stores is copied, so that nothing shares it', async () => {
    const defaults = { theme: 'dark' };
    const machine = defineMachine({
      state: () => ({ users: new Map<string, typeof defaults>() }),
      commands: {
        add: ({ users }, id: string) => void users.set(id, defaults),
        lighten: ({ users }, id: string) =>
          void Object.assign(users.get(id) ?? {}, { theme: 'light' }),
      },
    });
    const [changed, other] = [new Solo(machine.create()), new Solo(machine.create())];
    for (const id of 'ab') for (const { commands } of [changed, other]) await commands.add(id);
    await changed.commands.lighten('a');
    const themesOf = ({ machine }: typeof other) =>
      Array.from(machine.state.users.values(), ({ theme }) => theme);
    expect(themesOf(changed)).toEqual(['light', 'dark']);
    expect([...themesOf(other), defaults.theme]).toEqual(['dark', 'dark', 'dark']);
  });
});

test('a query that freezes a part of the state is caught', async () => {
  const machine = defineMachine({
    state: () => ({ items: [1] }),
    commands: {},
    queries: { items: (state) => Object.freeze(state.items) },
  });
  const { queries } = new Solo(machine.create());
  await expect(queries.items()).rejects.toEqual(
    errorWith('RSL_QUERY_FAILED', 'state.items is part of the state'),
  );
});

test('an instance that is reused for a restart does not execute the log again', async () => {
  const instance = counter.create();
  const group = new MachineGroup(counter);
  group.releases.set(1, { ...counter, create: () => instance });
  await (await group.createGroup()).commands().increment();
  await group.cluster.stop(1);
  await expect(group.cluster.start(1)).rejects.toEqual(invalid('uses or has used it'));
  // A wrapper hides the instance from `startReplica`, so the instance checks too.
  expect(() => new Solo(instance).execute()).toThrow('create() for each start');
  expect(instance.state.count).toBe(1);
});

test('a byte-level machine serves one replica, but survives a start that fails early', async () => {
  const stateMachine: StateMachine = { execute() {}, save: () => [], async load() {} };
  const network = new MemoryNetwork();
  const start = (address: string, log: Factory<LogStore> = memoryLog()) =>
    startReplica({
      group: 'g',
      self: 1,
      stateMachine,
      log,
      transport: memoryTransport(network, address),
    });
  const locked = new RslError('RSL_STORAGE_LOCKED', 'in use');
  await expect(start('a', { open: () => Promise.reject(locked) })).rejects.toBe(locked);
  const first = start('b');
  await expect(start('c')).rejects.toEqual(invalid('uses or has used it'));
  await (await first).close();
  await expect(start('d')).rejects.toEqual(invalid('uses or has used it'));
});

test('the queries of an instance refuse a replica that runs another instance', async () => {
  const group = await new MachineGroup(counter).createGroup();
  expect(() => counter.create().queries(group.replica(1))).toThrow('runs another instance');
  expect(() => group.machine(2).queries(group.replica(1))).toThrow('runs another instance');
});

describe('without the development checks', () => {
  const shop = defineMachine({
    state: () => ({ stock: 1, ranking: [1, 2], buffer: new ArrayBuffer(1) }),
    commands: {
      take(state, isBroken: boolean) {
        if (isBroken) state.stock -= 1;
        throw new ApplicationError('sold-out', 'nothing is left');
      },
      detach: ({ buffer }) => void structuredClone(buffer, { transfer: [buffer] }),
      count: (state) => (state.stock += 1),
    },
    queries: { last: ({ ranking }, isBroken: boolean) => (isBroken ? ranking.reverse()[0] : 0) },
  });

  test('a query that changes the state fails, even after many correct calls', async () => {
    const { queries } = new Solo(shop.create());
    const failure = errorWith('RSL_QUERY_FAILED', 'cannot change state.ranking,');
    await expect(queries.last(true)).rejects.toEqual(failure);
    for (let i = 0; i < 2_000; i += 1) await queries.last(false);
    for (let i = 0; i < 100; i += 1) await expect(queries.last(true)).rejects.toEqual(failure);
  });

  test('a command that changes the state and then throws is undone', async () => {
    const { commands, machine } = new Solo(shop.create());
    for (const isBroken of [false, true, true])
      await expect(commands.take(isBroken)).rejects.toMatchObject({ code: 'sold-out' });
    expect(machine.state.stock).toBe(1);
  });

  test('a command that detaches a buffer of the state fails, and is undone', async () => {
    const { commands, machine } = new Solo(shop.create());
    await expect(commands.detach()).rejects.toEqual(
      errorWith('RSL_UNSUPPORTED_VALUE', 'state.buffer has a detached buffer'),
    );
    expect(machine.state.buffer.byteLength).toBe(1);
    expect(await commands.count()).toBe(2);
  });
});

test.each<[string, unknown]>([
  ['spreading an instance', { ...counter.create(), version: 1 }],
  ['pass machine.create()', counter],
])('startReplica refuses a state machine without methods with "%s"', async (text, machine) => {
  const options = { group: 'g', self: 1, log: {} as never, transport: {} as never };
  const started = startReplica({ ...options, stateMachine: machine as StateMachine });
  await expect(started).rejects.toEqual(invalid(text));
});

test('a release that moves the state between memory and disk refuses a snapshot', async () => {
  const plain = new Solo(counter.create());
  const options = storeWith({ load: () => expect.unreachable() });
  const stored = new Solo(defineMachine({ state: onDisk(), commands: {} }).create(options));
  await expect(plain.restoreFrom(stored)).rejects.toThrow('saved from a state on disk');
  await expect(stored.restoreFrom(plain)).rejects.toThrow('saved from a state in memory');
});

test.each<[string, object]>([
  ['queries: expected a plain object', { queries: [() => {}] }],
  ['migrate: expected a plain object', { migrate: new Map([[2, () => {}]]) }],
])('a list or map in place of names is refused with "%s"', (text, overrides) => {
  const definition = { state: () => ({}), commands: {}, ...overrides };
  expect(() => defineMachine(definition)).toThrow(invalid(text));
});

test('the options of a remote command are refused in place of its argument', () => {
  const bytes = machineCodec().encodeCommand({ name: 'increment', args: { timeoutMs: 5 } });
  expect(() => counter.create().codec.validateCommand?.(bytes)).toThrow(
    invalid('as the second argument'),
  );
});

test('no result or exception of a handler stops the group or raises an alarm', async () => {
  const revoked = Proxy.revocable({}, {});
  revoked.revoke();
  const throwing = (target: object, key: string): object =>
    Object.defineProperty(target, key, { enumerable: true, get: () => expect.unreachable() });
  const values: (() => unknown)[] = [
    () => revoked.proxy,
    () => ({ nested: revoked.proxy }),
    () => throwing({}, 'then'),
    () => throwing(new Error('odd'), 'message'),
    () => throwing(new Error('odd'), 'name'),
    () => throwing(new ApplicationError('odd', 'odd'), 'data'),
    () => Object.assign(new ApplicationError('odd', 'odd'), { message: () => {} }),
    () => Object.assign(new ApplicationError('odd', 'odd'), { code: Object.create(null) }),
    () => new ApplicationError('odd', '\ud800', revoked.proxy),
    () => Symbol('odd'),
    () => Object.create(null),
    () => 1n << 400_000n,
    () => Array.from({ length: 300 }).reduce((next) => ({ next }), {}),
  ];
  const run = (_: object, { i, isThrown }: { i: number; isThrown: boolean }): unknown => {
    const value = values[i]?.();
    if (isThrown) throw value;
    return value;
  };
  const machine = defineMachine({ state: () => ({}), commands: { run }, queries: { run } });
  const group = await new MachineGroup(machine).createGroup();
  const remote = group.connect();
  for (const i of values.keys()) {
    for (const isThrown of [false, true]) {
      const args = { i, isThrown };
      await Promise.allSettled([group.queries().run(args), remote.queries.run(args)]);
      for (const commands of [group.commands(), remote.commands]) {
        const outcome = await commands.run(args).then(
          () => 'executed',
          (error: ApplicationError) => error.outcome,
        );
        expect({ ...args, outcome }).toEqual({ ...args, outcome: 'executed' });
      }
    }
  }
  await group.states();
  for (const id of group.cluster.ids)
    expect(group.replica(id).status()).toMatchObject({ reason: undefined, alarms: [] });
});
