/**
 * How a recovered group treats the replicas and clients of the old group. Uses real stores and an
 * in-memory network.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Replica, type SessionId, silentLogger, startReplica } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { MemoryNetwork, memoryTransport } from '@rsl/testing';
import { type ConfigChange, configChange } from '@rsl/config-change';
import { fileLog } from '@rsl/log-file';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { recover } from 'rsl/src/backup/recover.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type Reply, textCodec } from '../../src/codec/index.ts';
import { createReplayMachine } from '../../src/cli/program.ts';
import { KeyValueMachine } from '../../src/key-value-machine.ts';

let folder: string;
let network: MemoryNetwork;
/** Keyed by data directory. */
const running = new Map<string, RunningReplica>();

interface RunningReplica {
  readonly change: ConfigChange;
  readonly machine: KeyValueMachine;
  readonly replica: Replica;
}

const memberAt = (id: number) => ({ id, addresses: { memory: `memory:${id}` } });
const dataDirectory = (group: string, id: number): string => join(folder, group, `${id}`);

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
  const change = configChange(withInternalOptions({ lingerMs: 0 }));
  const store = fileSnapshots(join(directory, 'snapshots'));
  const replica = await startReplica({
    group: 'tested',
    self: id,
    stateMachine: machine,
    log: fileLog(join(directory, 'log'), { sync: 'none', segmentBytes: 1_048_576 }),
    transport: memoryTransport(network, `memory:${id}`),
    peers: peers.filter((peer) => peer !== id).map(memberAt),
    snapshots: snapshots({ store }),
    configChange: change,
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

const setKey = ({ replica }: RunningReplica, key: string) =>
  replica.propose(textCodec.encodeCommand(['SET', key, 'x']));

async function countKeys({ machine, replica }: RunningReplica): Promise<number> {
  await replica.barrier('linearizable');
  return machine.keyspace.size;
}

/** Creates a group of three, writes three keys, and stops all members. */
async function createOldGroup(): Promise<void> {
  const ids = [1, 2, 3];
  const [first] = await Promise.all(ids.map((id) => start(dataDirectory('old', id), id, ids)));
  await first?.replica.createGroup(ids.map(memberAt));
  for (const key of ['a', 'b', 'c']) await setKey(first as RunningReplica, key);
  const third = running.get(dataDirectory('old', 3)) as RunningReplica;
  await third.replica.barrier('linearizable');
  for (const id of ids) await stop(dataDirectory('old', id));
}

const recoverOptions = () => ({
  data: dataDirectory('old', 3),
  to: dataDirectory('new', 3),
  skipSlot: [],
  yes: false,
  builtIn: createReplayMachine,
});

/** An operator who gives `answer` at the prompt. `printed` collects the output. */
function createOperator(answer: string) {
  const printed: string[] = [];
  const print = (text: string): void => void printed.push(text);
  return { printed, operator: { print, prompt: async () => answer } };
}

test('recover writes nothing unless the operator types the name of the old group', async () => {
  await createOldGroup();
  for (const answer of ['', 'yes']) {
    const { operator, printed } = createOperator(answer);
    await expect(recover(recoverOptions(), operator)).rejects.toMatchObject({
      code: 'RSL_INVALID_OPTION',
    });
    expect(printed.join('\n')).toMatch(/"tested".*with 3 keys.*may be lost.*at memory:2/s);
  }
  // The old store still works.
  const third = await start(dataDirectory('old', 3), 3);
  expect(third.replica.status().members).toHaveLength(3);
  await expect(recover(recoverOptions(), createOperator('tested').operator)).rejects.toMatchObject({
    code: 'RSL_STORAGE_LOCKED',
  });
});

test('the new group rejects replicas of the old group, even a majority of them', async () => {
  await createOldGroup();
  const print = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await recover(recoverOptions(), createOperator('tested').operator).finally(() =>
    print.mockRestore(),
  );
  await expect(start(dataDirectory('old', 3), 3)).rejects.toMatchObject({
    code: 'RSL_WRONG_STORE',
  });

  // Despite the warning, the other two are restarted. As a majority, they revive the old group.
  const old1 = await start(dataDirectory('old', 1), 1);
  const old2 = await start(dataDirectory('old', 2), 2);
  const recovered = await start(dataDirectory('new', 3), 3, []);
  expect(await recovered.replica.createGroup([memberAt(3)])).toBe('created');
  await stop(dataDirectory('new', 3));
  const new3 = await start(dataDirectory('new', 3), 3, [1, 2]);
  await setKey(new3, 'new');
  await setKey(old1, 'old');
  await setKey(old2, 'older');
  expect(await Promise.all([old1, old2, new3].map(countKeys))).toEqual([5, 5, 4]);
  const added = new3.change.change({ add: [memberAt(1)] }, { timeoutMs: 2_000 });
  await expect(added).rejects.toMatchObject({ code: 'RSL_CHANGE_UNFINISHED' });
  const { configuration, counters, members } = new3.replica.status();
  expect([configuration, ...members.map(({ id }) => id)]).toEqual([1, 3]);
  expect(counters['framesDroppedWrongGroup']).toBeGreaterThan(0);

  // The correct procedure: the old replicas stay down, and a new member has an empty directory.
  for (const id of [1, 2]) await stop(dataDirectory('old', id));
  const new1 = await start(dataDirectory('new', 1), 1);
  await new3.change.change({ add: [memberAt(1)] }, { timeoutMs: 20_000 });
  await setKey(new1, 'later');
  expect(await Promise.all([new1, new3].map(countKeys))).toEqual([5, 5]);
});

test('a command resent from a session of the old group gets its original result', async () => {
  /** Proposes INCR with sequence number 1, so that a second call is a resend. */
  const increment = ({ replica }: RunningReplica, session: SessionId): Promise<Reply> =>
    new Promise((resolve, reject) => {
      const result = (_: number, bytes: Uint8Array): void => {
        resolve(textCodec.decodeResult(Uint8Array.from(bytes)));
      };
      const part = { session, firstSequence: 1, acknowledged: 0 };
      const commands = [textCodec.encodeCommand(['INCR', 'n'])];
      replica.relay.propose(part, commands, { result, error: (_, error) => reject(error) });
    });
  const old = await start(dataDirectory('old', 3), 3);
  await old.replica.createGroup([memberAt(3)]);
  const session = await old.replica.relay.open(60_000);
  expect(await increment(old, session)).toBe(1);
  await stop(dataDirectory('old', 3));
  const print = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await recover(recoverOptions(), createOperator('tested').operator).finally(() =>
    print.mockRestore(),
  );
  const recovered = await start(dataDirectory('new', 3), 3);
  await recovered.replica.createGroup([memberAt(3)]);
  expect(await increment(recovered, session)).toBe(1);
});
