import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Replica, type SessionId, silentLogger, startReplica } from '@rsl/core';
import { MemoryNetwork, memoryTransport } from '@rsl/core/testing';
import { type ConfigChange, configChange } from '@rsl/config-change';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type Reply, textCodec } from '../../src/codec/index.ts';
import { KeyValueMachine } from '../../src/key-value-machine.ts';
import { recover } from '../../src/recover/recover.ts';

// Replicas of the old group that come back all the same: on a network in memory, with real stores.

let folder: string;
let network: MemoryNetwork;
/** By directory. */
const running = new Map<string, Running>();

interface Running {
  readonly change: ConfigChange;
  readonly machine: KeyValueMachine;
  readonly replica: Replica;
}

const memberAt = (id: number) => ({ id, addresses: { memory: `memory:${id}` } });
const data = (of: string, id: number): string => join(folder, of, `${id}`);

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rsl-recovered-'));
  network = new MemoryNetwork();
});

afterEach(async () => {
  for (const directory of running.keys()) await stop(directory);
  rmSync(folder, { recursive: true });
});

async function start(directory: string, id: number, peers: readonly number[] = []) {
  const machine = new KeyValueMachine(65_536);
  const change = configChange({ lingerMs: 0 });
  const store = fileSnapshots(join(directory, 'snapshots'));
  const replica = await startReplica({
    group: 'tested',
    self: id,
    stateMachine: machine,
    log: fileLog(join(directory, 'log'), { sync: 'none', segmentBytes: 1_048_576 }),
    transport: memoryTransport(network, `memory:${id}`),
    peers: peers.filter((peer) => peer !== id).map(memberAt),
    layers: [snapshots({ store }), change],
    logger: silentLogger,
  });
  const started = { change, machine, replica };
  running.set(directory, started);
  return started;
}

async function stop(directory: string): Promise<void> {
  await running.get(directory)?.replica.close();
  running.delete(directory);
}

const set = ({ replica }: Running, key: string) =>
  replica.propose(textCodec.encodeCommand(['SET', key, 'x']));

async function keysOf({ machine, replica }: Running): Promise<number> {
  await replica.barrier('linearizable');
  return machine.keyspace.size;
}

/** Of three members, with three keys; all have stopped. */
async function oldGroup(): Promise<void> {
  const ids = [1, 2, 3];
  const [first] = await Promise.all(ids.map((id) => start(data('old', id), id, ids)));
  await first?.replica.bootstrap(ids.map(memberAt));
  for (const key of ['a', 'b', 'c']) await set(first as Running, key);
  const third = running.get(data('old', 3)) as Running;
  await third.replica.barrier('linearizable');
  for (const id of ids) await stop(data('old', id));
}

const given = () => ({ data: data('old', 3), to: data('new', 3), skipSlot: [], yes: false });

/** Somebody who answers, and what that one was told. */
function answering(answer: string) {
  const told: string[] = [];
  const tell = (text: string): void => void told.push(text);
  return { told, by: { print: tell, prompt: async () => answer } };
}

test('nothing is written before the name of the old group is given', async () => {
  await oldGroup();
  for (const answer of ['', 'yes']) {
    const { by, told } = answering(answer);
    await expect(recover(given(), by)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
    expect(told.join('\n')).toMatch(/"tested".*with 3 keys.*may be lost.*at memory:2/s);
  }
  // The old store is as good as before.
  const third = await start(data('old', 3), 3);
  expect(third.replica.status().members).toHaveLength(3);
  await expect(recover(given(), answering('tested').by)).rejects.toMatchObject({
    code: 'RSL_STORAGE_LOCKED',
  });
});

test('stores of the old group are refused by the new one, a majority of them as well', async () => {
  await oldGroup();
  const print = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await recover(given(), answering('tested').by).finally(() => print.mockRestore());
  await expect(start(data('old', 3), 3)).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });

  // Against all advice the others are there again: a majority, which goes on as what it was.
  const one = await start(data('old', 1), 1);
  const two = await start(data('old', 2), 2);
  const three = await start(data('new', 3), 3, [1, 2]);
  expect(await three.replica.bootstrap([memberAt(3)])).toBe('bootstrapped');
  await set(three, 'new');
  await set(one, 'old');
  await set(two, 'older');
  expect(await Promise.all([one, two, three].map(keysOf))).toEqual([5, 5, 4]);
  const added = three.change.change({ add: [memberAt(1)] }, { timeoutMs: 2_000 });
  await expect(added).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
  const { configuration, counters, members } = three.replica.status();
  expect([configuration, ...members.map(({ id }) => id)]).toEqual([1, 3]);
  expect(counters['framesDroppedWrongGroup']).toBeGreaterThan(0);

  // As it should be: nobody of the old group runs, and who comes has an empty directory.
  for (const id of [1, 2]) await stop(data('old', id));
  const again = await start(data('new', 1), 1);
  await three.change.change({ add: [memberAt(1)] }, { timeoutMs: 20_000 });
  await set(again, 'later');
  expect(await Promise.all([again, three].map(keysOf))).toEqual([5, 5]);
});

test('a client that sends again what it had sent to the old group hears the same', async () => {
  /** As its first command, whoever is asked. */
  const increment = ({ replica }: Running, session: SessionId): Promise<Reply> =>
    new Promise((resolve, reject) => {
      const result = (_: number, bytes: Uint8Array): void => {
        resolve(textCodec.decodeResult(Uint8Array.from(bytes)));
      };
      const part = { session, firstSequence: 1, acknowledged: 0 };
      const commands = [textCodec.encodeCommand(['INCR', 'n'])];
      replica.relay.propose(part, commands, { result, error: (_, error) => reject(error) });
    });
  const old = await start(data('old', 3), 3);
  await old.replica.bootstrap([memberAt(3)]);
  const session = await old.replica.relay.open(60_000);
  expect(await increment(old, session)).toBe(1);
  await stop(data('old', 3));
  const print = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await recover(given(), answering('tested').by).finally(() => print.mockRestore());
  const next = await start(data('new', 3), 3);
  await next.replica.bootstrap([memberAt(3)]);
  expect(await increment(next, session)).toBe(1);
});
