/** End-to-end tests of `Replica.executed`. */
import { type ExecutedSlot, type Replica, startReplica } from '@rsl/core';
import { bytesOf, clock, Cluster, proposeAll, textOf, until } from '@rsl/fixtures/core/cluster.ts';
import { defineMachine, type Invocation } from '@rsl/machine';
import { DigestMachine, MemoryDisk, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

/** Reads whole slots until it has at least `commandCount` commands. */
async function read(
  stream: AsyncIterable<ExecutedSlot>,
  commandCount: number,
): Promise<{ readonly slots: number[]; readonly texts: string[]; readonly last: number }> {
  const slots: number[] = [];
  const texts: string[] = [];
  for await (const item of stream) {
    slots.push(item.slot);
    texts.push(...item.commands.map(textOf));
    if (texts.length >= commandCount) break;
  }
  return { slots, texts, last: slots.at(-1) ?? 0 };
}

const errorCodeOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'no error',
    ({ code }: { readonly code: string }) => code,
  );

const firstItemOf = (stream: AsyncIterable<ExecutedSlot>) => stream[Symbol.asyncIterator]().next();

test('every replica streams the same slots, once each and in order', async () => {
  cluster = await new Cluster().createGroup();
  const names = Array.from({ length: 200 }, (_, i) => `command ${i}`);
  const live = read(cluster.replica(2).executed({ from: 1 }), names.length);
  for (const name of names) await cluster.replica(1 + (name.length % 3)).propose(bytesOf(name));
  const streamed = await live;
  expect(streamed.texts).toEqual(names);
  expect(streamed.slots).toEqual(streamed.slots.map((_, i) => i + 1));
  for (const id of cluster.ids) {
    await cluster.replica(id).barrier({ atLeast: streamed.last });
    expect(await read(cluster.replica(id).executed({ from: 1 }), names.length)).toEqual(streamed);
  }
});

test('a consumer can resume at the next slot on another replica', async () => {
  cluster = await new Cluster().createGroup();
  const names = Array.from({ length: 60 }, (_, i) => `command ${i}`);
  const done = proposeAll(cluster.replica(1), names);
  const texts: string[] = [];
  let from = 1;
  for (let i = 0; texts.length < names.length; i += 1) {
    const part = await read(cluster.replica(1 + (i % 3)).executed({ from }), 1);
    texts.push(...part.texts);
    from = part.last + 1;
  }
  expect(texts).toEqual(names);
  await done;
});

test('streams a resent session command once, and omits session control commands', async () => {
  cluster = await new Cluster().createGroup();
  const replica = cluster.replica(1);
  const session = await replica.relay.open(5_000);
  const send = (firstSequence: number, ...texts: string[]): Promise<void> =>
    new Promise((resolve, reject) => {
      let remaining = texts.length;
      const part = { session, firstSequence, acknowledged: 0 };
      const result = (): void => {
        remaining -= 1;
        if (remaining === 0) resolve();
      };
      replica.relay.propose(part, texts.map(bytesOf), { result, error: (_, e) => reject(e) });
    });
  await send(1, 'a', 'b');
  await send(1, 'a', 'b', 'c');
  await send(2, 'b');
  await replica.relay.keepAlive(session, 3);
  await replica.relay.close(session);
  await replica.propose(bytesOf('end'));
  expect((await read(replica.executed({ from: 1 }), 4)).texts).toEqual(['a', 'b', 'c', 'end']);
});

test('streams a skipped slot without its commands', async () => {
  cluster = await new Cluster({ replicas: 1 }).createGroup();
  const slot = Number(textOf(await cluster.replica(1).propose(bytesOf('poison'))).split('.')[0]);
  await cluster.stop(1);
  cluster.skip = [slot];
  cluster.acceptMismatchAt = slot;
  await cluster.start(1);
  await cluster.leader();
  await cluster.replica(1).propose(bytesOf('b'));
  const { slots, texts } = await read(cluster.replica(1).executed({ from: 1 }), 1);
  expect([slots.includes(slot), texts]).toEqual([true, ['b']]);
});

test('each slot carries the replicated time, which never decreases', async () => {
  cluster = await new Cluster().createGroup();
  await proposeAll(cluster.replica(1), ['a', 'b', 'c']);
  const times: number[] = [];
  for await (const { commands, timeMs } of cluster.replica(1).executed({ from: 1 })) {
    times.push(timeMs);
    if (commands.some((command) => textOf(command) === 'c')) break;
  }
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(times.at(-1)).toBeGreaterThan(0);
});

test('a stream that falls behind fails with the oldest slot that is still retained', async () => {
  cluster = await new Cluster({ limits: { streamBytesMax: 4_096 } }).createGroup();
  const replica = cluster.replica(1);
  const stream = replica.executed({ from: 1 })[Symbol.asyncIterator]();
  expect((await stream.next()).value).toMatchObject({ slot: 1 });
  for (let i = 0; i < 40; i += 1) await replica.propose(bytesOf(`command ${i}`));
  const error = await stream.next().catch((caught: unknown) => caught);
  expect(error).toMatchObject({ code: 'RSL_STREAM_BEHIND', slot: 2, outcome: 'none' });
  expect(await stream.next()).toEqual({ done: true, value: undefined });
  const { firstSlot } = error as { readonly firstSlot: number };
  expect((await firstItemOf(replica.executed({ from: firstSlot }))).value).toMatchObject({
    slot: firstSlot,
  });
  expect(await errorCodeOf(firstItemOf(replica.executed({ from: firstSlot - 1 })))).toBe(
    'RSL_STREAM_BEHIND',
  );
  const from = replica.executedThrough + 1;
  const fresh = read(replica.executed({ from }), 1);
  await replica.propose(bytesOf('fresh'));
  expect((await fresh).texts).toEqual(['fresh']);
});

test('a slow consumer does not block the replica', async () => {
  cluster = await new Cluster({ limits: { streamBytesMax: 4_096 } }).createGroup();
  const replica = cluster.replica(1);
  const slow = replica.executed({ from: 1 })[Symbol.asyncIterator]();
  await slow.next();
  const results = await proposeAll(
    replica,
    Array.from({ length: 5_000 }, (_, i) => `command ${i}`),
  );
  expect(results.every((result) => /^\d+\.\d+$/.test(result))).toBe(true);
  await slow.return?.();
});

test('a stream yields to the event loop while it reads a backlog', async () => {
  // Delivering all retained slots in microtasks would keep the replica from voting.
  cluster = await new Cluster().createGroup();
  const replica = cluster.replica(1);
  const command = new Uint8Array(100_000);
  await Promise.all(Array.from({ length: 20 }, () => replica.propose(command)));
  let turns = 0;
  let isDone = false;
  const turn = (): void => {
    turns += 1;
    if (!isDone) setImmediate(turn);
  };
  setImmediate(turn);
  let bytes = 0;
  for await (const { commands } of replica.executed({ from: 1 })) {
    for (const { length } of commands) bytes += length;
    if (bytes === 20 * command.length) break;
  }
  isDone = true;
  expect(turns).toBeGreaterThanOrEqual(4);
});

test('a waiting stream fails on an abort, and ends when the replica closes', async () => {
  cluster = await new Cluster().createGroup();
  const replica = cluster.replica(1);
  const controller = new AbortController();
  const [aborted, closed] = [
    errorCodeOf(firstItemOf(replica.executed({ from: 1_000, signal: controller.signal }))),
    firstItemOf(replica.executed({ from: 1_000 })),
  ];
  controller.abort();
  expect(await aborted).toBe('RSL_ABORTED');
  expect(
    await errorCodeOf(firstItemOf(replica.executed({ from: 1, signal: controller.signal }))),
  ).toBe('RSL_ABORTED');
  await cluster.stop(1);
  expect((await closed).done).toBe(true);
  expect((await firstItemOf(replica.executed({ from: 1 }))).done).toBe(true);
});

test('throws synchronously for an invalid start slot', async () => {
  cluster = new Cluster();
  const replica = await cluster.start(1);
  for (const from of [0, -1, 1.5, Number.NaN, 2 ** 53]) {
    expect(() => replica.executed({ from })).toThrowError(
      expect.objectContaining({ code: 'RSL_INVALID_OPTION', option: 'from' }) as Error,
    );
  }
});

const adder = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state, amount: number) => (state.total += amount) },
});
const add = (args: number): Invocation => ({ name: 'add', args });

async function startSingleReplica<C, R>(
  disk: MemoryDisk,
  stateMachine: Parameters<typeof startReplica<C, R>>[0]['stateMachine'],
): Promise<Replica<C, R>> {
  const transport = memoryTransport(new MemoryNetwork(), 'memory:1');
  const [group, self, log] = ['alone', 1, memoryLog({ disk })];
  const replica = await startReplica<C, R>({ group, self, stateMachine, log, transport, clock });
  if (replica.status().configuration === 0)
    await replica.createGroup([{ id: 1, addresses: { memory: 'memory:1' } }]);
  return replica;
}

test('streams decoded commands of a defined machine, including replayed ones', async () => {
  cluster = new Cluster();
  const disk = new MemoryDisk();
  const before = await startSingleReplica(disk, adder.create());
  await before.propose(add(5));
  await before.close();
  const replica = await startSingleReplica(disk, adder.create());
  await replica.propose(add(6));
  const commands: Invocation[] = [];
  for await (const slot of replica.executed({ from: 1 })) {
    commands.push(...slot.commands);
    if (commands.length === 2) break;
  }
  expect(commands).toEqual([add(5), add(6)]);
  await replica.close();
});

test('throws if the codec has no decodeCommand', async () => {
  cluster = new Cluster();
  const codec = { encodeCommand: bytesOf, decodeResult: textOf };
  const machine = Object.assign(new DigestMachine(), { codec });
  const replica = await startSingleReplica(new MemoryDisk(), machine);
  expect(() => replica.executed()).toThrowError(/decodeCommand/);
  await until('a leader', () => replica.status().state === 'leader');
  await replica.close();
});
