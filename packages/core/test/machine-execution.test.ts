/** Tests how a defined machine executes slots: application errors, contexts and persistence. */
import { ApplicationError, type Replica, type StateMachine } from '@rsl/core';
import { Cluster, clusterMode, until } from '@rsl/fixtures/core/cluster.ts';
import { noSavepoints } from '@rsl/fixtures/core/no-savepoints.ts';
import {
  defineMachine,
  type Invocation,
  type MachineInstance,
  onDisk,
  type Store,
} from '@rsl/machine';
import { DigestMachine } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
  clusterMode.useWorker = false;
});

const replicaOf = (id: number): Replica<Invocation, unknown> =>
  cluster?.replica(id) as unknown as Replica<Invocation, unknown>;

test('an ApplicationError fails and undoes its command, and the replicas continue', async () => {
  const account = defineMachine({
    state: () => ({ balance: 10, withdrawals: 0 }),
    commands: {
      withdraw(state, amount: number) {
        state.withdrawals += 1;
        if (amount > state.balance) {
          throw new ApplicationError('insufficient-funds', `only ${state.balance} are left`, {
            missing: amount - state.balance,
          });
        }
        return (state.balance -= amount);
      },
    },
  });
  cluster = await new Cluster({ machine: () => account.create() }).createGroup();
  const withdraw = (id: number, args: number) => replicaOf(id).propose({ name: 'withdraw', args });
  expect(await withdraw(1, 4)).toBe(6);
  const error = await withdraw(2, 9).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(ApplicationError);
  expect(error).toMatchObject({
    code: 'insufficient-funds',
    message: 'only 6 are left',
    data: { missing: 3 },
  });
  expect(await withdraw(3, 6)).toBe(0);
  for (const id of cluster.ids) await replicaOf(id).barrier('linearizable');
  const states = [...cluster.machines.values()].map(
    (machine) => (machine as MachineInstance).state,
  );
  expect(states).toEqual([1, 2, 3].map(() => ({ balance: 0, withdrawals: 2 })));
});

/** Executes `commands` as one slot and returns the results. Result 1 is marked as not wanted. */
function executeSlot(machine: StateMachine, slot: number, ...commands: Uint8Array[]): Uint8Array[] {
  const results: Uint8Array[] = [];
  const ends = commands.map((_, i) =>
    commands.slice(0, i + 1).reduce((sum, { length }) => sum + length, 0),
  );
  machine.execute(
    {
      slot,
      timeMs: 5,
      version: 1,
      live: true,
      memoryBytesMax: 2 ** 30,
      requestSnapshot: () => {},
      count: commands.length,
      bytes: Buffer.concat(commands),
      start: (i) => ends[i - 1] ?? 0,
      end: (i) => ends[i] ?? 0,
      session: () => undefined,
    },
    { isWanted: (i) => i !== 1, push: (result) => results.push(result), recordError() {} },
  );
  return results;
}

test('a command gets its slot and its offset, in which failed commands count', async () => {
  const machine = defineMachine({
    state: () => ({}),
    commands: {
      locate: (_, __: undefined, { slot, offset }) => `${slot}.${offset}`,
      reject() {
        throw new ApplicationError('rejected', 'the command was rejected');
      },
    },
  });
  cluster = await new Cluster({ replicas: 1, machine: () => machine.create() }).createGroup();
  const call = (name: string) =>
    replicaOf(1)
      .propose({ name })
      .catch(() => 'failed');
  // Calls share a slot only once their handlers have been timed.
  for (const name of ['locate', 'reject']) await call(name);
  const slot = replicaOf(1).executedThrough + 1;
  const results = await Promise.all(['locate', 'reject', 'locate'].map(call));
  expect(results).toEqual([`${slot}.0`, 'failed', `${slot}.2`]);
});

test('calls execute and endSlot for every slot, even an empty one', async () => {
  const calls: string[] = [];
  const machine: StateMachine = new DigestMachine(({ commands, slot }) =>
    calls.push(`execute ${slot}: ${commands.length}`),
  );
  machine.endSlot = ({ slot }) => void calls.push(`end ${slot}`);
  cluster = await new Cluster({ replicas: 1, machine: () => machine }).createGroup();
  await cluster.replica(1).propose(Uint8Array.of(1));
  const slot = replicaOf(1).executedThrough;
  // The slot that opens a session has no commands for the machine.
  const session = await replicaOf(1).openSession();
  expect(calls.slice(-4)).toEqual([
    `execute ${slot}: 1`,
    `end ${slot}`,
    `execute ${slot + 1}: 0`,
    `end ${slot + 1}`,
  ]);
  await session.close();
});

test.each(['inline', 'thread'])(
  'a fault of the store stops the replica before it commits (%s)',
  async (isolation) => {
    clusterMode.useWorker = isolation === 'thread';
    const committed: number[] = [];
    const store = (): Store => ({
      ...noSavepoints,
      isStoreFault: () => true,
      open: () => ({ slot: 0, version: 1 }),
      commit: ({ slot }) => void committed.push(slot),
      work: new Map(),
      save: () => [],
      async load() {},
    });
    const machine = defineMachine({
      state: onDisk(),
      commands: {
        succeed() {},
        write() {
          throw new Error('the disk is full');
        },
      },
    });
    cluster = await new Cluster({
      replicas: 1,
      machine: () => machine.create({ store }),
    }).createGroup();
    await replicaOf(1).propose({ name: 'succeed' });
    const slot = replicaOf(1).executedThrough;
    await expect(replicaOf(1).propose({ name: 'write' })).rejects.toMatchObject({
      outcome: 'unknown',
    });
    await until('the replica to stop', () => replicaOf(1).status().state === 'stopped');
    const { code, message } = replicaOf(1).status().reason ?? {};
    expect(code).toBe('RSL_STORAGE_FAILED');
    expect(message).toMatch(/^(?!.*skip).*the disk is full/);
    expect(committed.at(-1)).toBe(slot);
  },
);

test('distinguishes a result from an identical-looking error, and omits unwanted results', () => {
  const fields = { code: 'code', message: 'message', data: undefined };
  const machine = defineMachine({
    state: () => ({}),
    commands: {
      succeed: () => fields,
      fail() {
        throw new ApplicationError('code', 'message');
      },
    },
  }).create();
  const { codec } = machine;
  const succeed = codec.encodeCommand({ name: 'succeed' });
  const fail = codec.encodeCommand({ name: 'fail' });
  const [value, unwanted, error] = executeSlot(machine, 1, succeed, succeed, fail);
  expect(codec.decodeResult(value as Uint8Array)).toEqual(fields);
  expect(unwanted).toHaveLength(0);
  expect(() => codec.decodeResult(error as Uint8Array)).toThrowError(
    expect.objectContaining({ name: 'ApplicationError', ...fields }) as Error,
  );
});

test('a persistent machine reports its slot in open, so nothing executes twice', async () => {
  const disk = { slot: 0, commands: [] as string[] };
  const uncommitted: string[] = [];
  const store = (): Store => ({
    ...noSavepoints,
    open: async () => ({ slot: disk.slot, version: 1 }),
    commit({ slot }) {
      disk.commands.push(...uncommitted.splice(0));
      disk.slot = slot;
    },
    work: new Map(),
    save: () => [],
    async load() {},
  });
  const machine = defineMachine({
    state: onDisk(),
    commands: { append: (_, text: string) => uncommitted.push(text) },
  });
  cluster = await new Cluster({
    replicas: 1,
    machine: () => machine.create({ store }),
  }).createGroup();
  const append = (args: string) => replicaOf(1).propose({ name: 'append', args });
  await append('a');
  await append('b');
  await cluster.stop(1);
  await cluster.start(1);
  await cluster.leader();
  await append('c');
  expect(disk.commands).toEqual(['a', 'b', 'c']);
});
