/** Tests `typed` state machines: application errors, slot hooks, persistence and msgpack. */
import {
  ApplicationError,
  type CommandFailedError,
  type CommandContext,
  msgpack,
  type Replica,
  type SlotContext,
  type StateMachine,
  type TypedStateMachine,
  typed,
} from '@rsl/core';
import { afterEach, expect, test } from 'vitest';
import { Cluster, until } from './cluster.ts';

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

type Withdraw = { readonly amount: number } | 'fault';

/** Handles withdrawals. `attempts` also counts the ones that fail. */
class Account implements TypedStateMachine<Withdraw, number, unknown> {
  balance = 10;
  attempts = 0;

  execute(command: Withdraw): number {
    this.attempts += 1;
    if (command === 'fault') throw new Error('injected bug');
    const { amount } = command;
    if (amount > this.balance) {
      throw new ApplicationError('insufficient-funds', `only ${this.balance} are left`, {
        missing: amount - this.balance,
      });
    }
    this.balance -= amount;
    return this.balance;
  }

  snapshot(): unknown {
    return [this.balance, this.attempts];
  }

  restore(state: unknown): void {
    [this.balance, this.attempts] = state as [number, number];
  }
}

async function startAccountCluster(onException: 'reject' | 'stop' = 'reject') {
  const machines = new Map<number, Account>();
  const machine = (id: number): StateMachine => {
    const account = new Account();
    machines.set(id, account);
    return typed(Object.assign(account, { onException }));
  };
  cluster = await new Cluster({ machine }).bootstrap();
  const replicaOf = (id: number): Replica<Withdraw, number> =>
    cluster?.replica(id) as unknown as Replica<Withdraw, number>;
  return { replicaOf, cluster, machines };
}

test('an ApplicationError fails only its command, and the replicas continue', async () => {
  const { replicaOf, cluster: group, machines } = await startAccountCluster();
  expect(await replicaOf(1).propose({ amount: 4 })).toBe(6);
  const error = await replicaOf(2)
    .propose({ amount: 9 })
    .then(
      () => undefined,
      (thrown: unknown) => thrown as CommandFailedError,
    );
  expect(error).toMatchObject({
    name: 'CommandFailedError',
    code: 'RSL_APPLICATION',
    outcome: 'executed',
    applicationCode: 'insufficient-funds',
    message: 'only 6 are left',
    data: { missing: 3 },
  });
  expect(await replicaOf(3).propose({ amount: 6 })).toBe(0);
  for (const id of group.ids) await replicaOf(id).barrier('linearizable');
  // The increment before the throw is not rolled back on any replica.
  const states = [...machines.values()].map((account) => account.snapshot());
  expect(states).toEqual([1, 2, 3].map(() => [0, 3]));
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

/** Records the calls to its hooks, and each successful command. */
class HookRecorder implements TypedStateMachine<string, string, string[]> {
  readonly calls: string[] = [];

  beginSlot({ slot, timeMs, live }: SlotContext): void {
    this.calls.push(`begin ${slot} ${timeMs} ${live}`);
  }

  execute(command: string, { slot, offset }: CommandContext): string {
    if (command === 'fault') throw new Error('a fault');
    if (command === 'reject') throw new ApplicationError('rejected', 'the command was rejected');
    this.calls.push(`${command} ${slot}.${offset}`);
    return command;
  }

  endSlot({ slot }: SlotContext): void {
    this.calls.push(`end ${slot}`);
  }

  snapshot(): string[] {
    return this.calls;
  }

  restore(): void {}
}

test('calls beginSlot and endSlot around every slot, even an empty one', () => {
  const recorder = new HookRecorder();
  const machine = typed(recorder);
  const [a, rejected, b] = ['a', 'reject', 'b'].map((text) => machine.codec.encodeCommand(text));
  executeSlot(machine, 3, a as Uint8Array, rejected as Uint8Array, b as Uint8Array);
  executeSlot(machine, 4);
  const expected = ['begin 3 5 true', 'a 3.0', 'b 3.2', 'end 3', 'begin 4 5 true', 'end 4'];
  expect(recorder.calls).toEqual(expected);
});

test('does not call endSlot after an exception that stops the replica', () => {
  // A machine that commits a transaction in endSlot must not commit half of a slot.
  const recorder = new HookRecorder();
  const machine = typed(Object.assign(recorder, { onException: 'stop' as const }));
  const fault = machine.codec.encodeCommand('fault');
  expect(() => executeSlot(machine, 3, fault)).toThrow('a fault');
  expect(recorder.calls).toEqual(['begin 3 5 true']);
});

test('distinguishes a result from an identical-looking error, and omits unwanted results', () => {
  const machine = typed({
    execute: (command: string): unknown => {
      if (command === 'throw') throw new ApplicationError('code', 'message');
      return ['code', 'message', undefined];
    },
    snapshot: () => 0,
    restore: () => {},
  });
  const { codec } = machine;
  const succeed = codec.encodeCommand('return');
  const fail = codec.encodeCommand('throw');
  const [value, unwanted, error] = executeSlot(machine, 1, succeed, succeed, fail);
  expect(codec.decodeResult(value as Uint8Array)).toEqual(['code', 'message', undefined]);
  expect(unwanted).toHaveLength(0);
  expect(() => codec.decodeResult(error as Uint8Array)).toThrowError(
    expect.objectContaining({ applicationCode: 'code', data: undefined }) as Error,
  );
});

test('with onException stop, an exception stops every replica that executes it', async () => {
  // The third replica may never learn the decision, because the quorum is gone.
  const { replicaOf, cluster: group } = await startAccountCluster('stop');
  const call = replicaOf(1).propose('fault');
  const rejection = expect(call).rejects.toMatchObject({ outcome: 'unknown' });
  const stopped = (): number[] =>
    group.ids.filter((id) => replicaOf(id).status().state === 'stopped');
  await until('a majority to stop', () => stopped().length >= 2);
  for (const id of stopped()) {
    expect(replicaOf(id).status().reason?.code).toBe('RSL_STATE_MACHINE_FAILED');
    expect(replicaOf(id).status().reason?.message).toMatch(/slot \d+: injected bug.*skip: \[/);
  }
  await group.close();
  await rejection;
});

test('a persistent machine reports its slot in open, so nothing executes twice', async () => {
  const disk = { slot: 0, commands: [] as string[] };
  const machine = (): StateMachine => {
    let transaction: string[] = [];
    return typed<string, number, string[]>({
      open: async () => disk.slot,
      beginSlot: () => void (transaction = []),
      execute: (command) => transaction.push(command),
      endSlot: ({ slot }) => {
        disk.commands.push(...transaction);
        disk.slot = slot;
      },
      snapshot: () => disk.commands,
      restore: () => {},
    });
  };
  cluster = await new Cluster({ replicas: 1, machine }).bootstrap();
  const replica = (): Replica<string, number> =>
    cluster?.replica(1) as unknown as Replica<string, number>;
  await replica().propose('a');
  await replica().propose('b');
  await cluster.stop(1);
  await cluster.start(1);
  await cluster.leader();
  await replica().propose('c');
  expect(disk.commands).toEqual(['a', 'b', 'c']);
});

test('msgpack round-trips plain data, but decodes a Map as an object and a Set as an array', () => {
  const roundTrip = (value: unknown): unknown => msgpack.decode(msgpack.encode(value));
  const plain = { n: 1.5, text: 'x', yes: true, none: null, list: [1, { a: [] }], at: new Date(7) };
  expect(roundTrip(plain)).toEqual(plain);
  expect(roundTrip(Uint8Array.of(1, 2))).toEqual(Buffer.from([1, 2]));
  // A state machine with a Map or Set in its state must rebuild it in `restore`.
  expect(roundTrip(new Map([[1, 'a']]))).toEqual({ 1: 'a' });
  expect(roundTrip(new Set([1]))).toEqual([1]);
});
