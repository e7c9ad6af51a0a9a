/** Tests that no single command can stop or hang a group of typed state machines. */
import { ApplicationError, type Logger, type RslError, silentLogger, typed } from '@rsl/core';
import { MemoryClientNetwork } from '@rsl/core/testing';
import { expect, onTestFinished, test } from 'vitest';
import { msgpack } from '../../src/typed.ts';
import { Cluster } from '../cluster.ts';
import { createConnectedFixture, sendFailure } from '../request-dispatcher-fixture.ts';
import { at, codeOf, conditionsOf, pass, reach, restart, startGroup } from './fixture.ts';

const echo = () => ({ execute: (command: unknown) => command });
const adder = () => ({ execute: (command: unknown) => (command as { add: number }).add + 1 });

const failureOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    ({ code, outcome }: RslError) => `${code} ${outcome}`,
  );

const proposeBytes = (cluster: Cluster, bytes: Uint8Array): Promise<string> =>
  new Promise((resolve) => {
    at(cluster, 1).proposeMany([bytes], {
      result: () => resolve('ok'),
      error: (_, { code, outcome }) => resolve(`${code} ${outcome}`),
    });
  });

/** Checks that every replica serves commands, also after it has replayed its log. */
async function expectSurvival(cluster: Cluster): Promise<void> {
  for (const id of cluster.ids) await restart(cluster, id);
  for (const id of cluster.ids)
    expect(await codeOf(at(cluster, id).propose({ add: 1 }))).toBe('ok');
  await pass(1_600);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'serving']);
}

/** Each level is an array with two references to the level below, so the value has 2^60 leaves. */
function referenceBomb(): Uint8Array {
  const levels = Array.from({ length: 60 }, (_, id) => {
    const below = id === 0 ? [0] : [0xd6, 0x70, 0, 0, 0, id - 1];
    return [0xd6, 0x69, 0, 0, 0, id, 0x92, ...below, ...below];
  });
  return Uint8Array.from([0xdc, 0, levels.length, ...levels.flat()]);
}

test('commands that cannot be decoded fail, and the group continues', async () => {
  const cluster = await startGroup(echo);
  const unreadable = 'RSL_COMMAND_UNREADABLE not-executed';
  expect(await failureOf(at(cluster, 1).propose(new Map([[{ x: 1 }, 'point']])))).toBe(unreadable);
  const nested = Uint8Array.from([...Array.from({ length: 1_000 }, () => 0x91), 0]);
  const hugeArray = Uint8Array.of(0xdd, 0xff, 0xff, 0xff, 0xff);
  for (const bytes of [Uint8Array.of(0x92, 1), new Uint8Array(0), hugeArray, nested])
    expect(await proposeBytes(cluster, bytes)).toBe(unreadable);
  expect(await proposeBytes(cluster, referenceBomb())).toBe(unreadable);
  await expectSurvival(cluster);
});

test("a remote client's bad commands fail with the right outcome, in the same way", async () => {
  const cluster = await startGroup(adder, { clientNetwork: new MemoryClientNetwork() });
  const { codec } = typed({ ...adder(), snapshot: () => 0, restore() {} });
  const client = cluster.client({ connectTo: 'any' });
  onTestFinished(() => client.close());
  const propose = async (bytes: Uint8Array): Promise<unknown> =>
    codec.decodeResult(await client.propose(bytes));
  expect(await failureOf(propose(msgpack.encode(null)))).toBe('RSL_COMMAND_EXCEPTION executed');
  expect(await failureOf(propose(referenceBomb()))).toBe('RSL_COMMAND_UNREADABLE not-executed');
  expect(await propose(msgpack.encode({ add: 1 }))).toBe(2);
  await expectSurvival(cluster);
});

test('a resent command gets the error of its first attempt', async () => {
  const cluster = await startGroup(adder);
  const { codec } = typed({ ...adder(), snapshot: () => 0, restore() {} });
  const session = await at(cluster, 1).relay.open(30_000);
  const send = (id: number): Promise<unknown> =>
    new Promise<Uint8Array>((resolve, reject) => {
      const range = { session, firstSequence: 1, acknowledged: 0 };
      at(cluster, id).relay.propose(range, [msgpack.encode(null)], {
        result: (_, bytes) => resolve(bytes),
        error: (_, error) => reject(error),
      });
    }).then((bytes) => codec.decodeResult(bytes));
  expect(await failureOf(send(1))).toBe('RSL_COMMAND_EXCEPTION executed');
  expect(await failureOf(send(2))).toBe('RSL_COMMAND_EXCEPTION executed');
  expect(at(cluster, 2).status().counters.commandExceptions).toBe(1);
});

test('a client does not report a resent command as not executed', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x');
  sendFailure(replicas.last, 1, 'RSL_OUTCOME_UNKNOWN', 'unknown');
  await wait(20);
  sendFailure(replicas.last, 1, 'RSL_DIVERGED', 'not-executed');
  expect(outcomes).toEqual(['x: RSL_OUTCOME_UNKNOWN']);
});

test('any thrown value fails only its command', async () => {
  const revoked = Proxy.revocable({}, {});
  revoked.revoke();
  const unreadable = {
    get(): never {
      throw new Error('unreadable');
    },
  };
  const values: unknown[] = [
    undefined,
    null,
    Symbol('thrown'),
    1n,
    Object.create(null),
    revoked.proxy,
    Object.assign(new Error('replaced'), { message: undefined }),
    Object.assign(new Error('replaced'), { message: 7, name: Object.create(null) }),
    Object.defineProperties(new Error('replaced'), { message: unreadable, name: unreadable }),
    new ApplicationError('replaced', 'its code cannot be printed'),
  ];
  Object.assign(values.at(-1) as object, { code: { toString: 1 } });
  const logger: Logger = { ...silentLogger, warn: (fields) => void JSON.stringify(fields) };
  const execute = (command: unknown): void => {
    if (typeof command === 'number') throw values[command];
  };
  const cluster = await startGroup(() => ({ execute }), { logger });
  for (const index of values.keys())
    expect(await codeOf(at(cluster, 1).propose(index))).toBe('RSL_COMMAND_EXCEPTION');
  await expectSurvival(cluster);
});

test('an exception is logged and counted, even if the logger cannot serialize it', async () => {
  const lines: string[] = [];
  const warn: Logger['warn'] = (fields, message) => {
    if ('err' in fields) throw new Error('cannot serialize');
    lines.push(message);
  };
  const cluster = await startGroup(adder, { replicas: 1, logger: { ...silentLogger, warn } });
  for (let i = 0; i < 2; i += 1)
    expect(await codeOf(at(cluster, 1).propose(null))).toBe('RSL_COMMAND_EXCEPTION');
  expect(lines).toEqual(['a command failed with an exception']);
  expect(at(cluster, 1).status().counters.commandExceptions).toBe(2);
});

test("onException: 'stop' stops the replica, but not for an undecodable command", async () => {
  const cluster = await startGroup(() => ({ ...adder(), onException: 'stop' }), { replicas: 1 });
  expect(await proposeBytes(cluster, Uint8Array.of(0x92, 1))).toMatch('RSL_COMMAND_UNREADABLE');
  await codeOf(at(cluster, 1).propose(null));
  await reach(cluster, 'stopped: RSL_STATE_MACHINE_FAILED');
});

test('a result that cannot be encoded fails only its caller', async () => {
  const cyclic: unknown[] = [];
  cyclic.push(cyclic);
  const results = [Symbol('result'), 1n << 70n, cyclic];
  const cluster = await startGroup(() => ({ execute: (index) => results[index as number] }));
  for (const index of results.keys())
    expect(await failureOf(at(cluster, 1).propose(index))).toBe('RSL_RESULT_GONE executed');
  await expectSurvival(cluster);
});

test('a stream omits a command that cannot be decoded, and continues', async () => {
  const cluster = await startGroup(echo);
  const stream = at(cluster, 2).executed();
  await proposeBytes(cluster, Uint8Array.of(0x92, 1));
  await at(cluster, 1).propose('next');
  for await (const { commands } of stream) {
    if (commands.length === 0) continue;
    expect(commands).toEqual(['next']);
    break;
  }
});

test('a command whose version is NaN, infinite or a fraction is refused', async () => {
  const commandVersion = (command: unknown) => (typeof command === 'number' ? command : 1);
  const cluster = await startGroup(() => ({ ...echo(), commandVersion }));
  for (const version of [NaN, Infinity, 1.5, 2 ** 16, 2 ** 32 + 1])
    expect(await codeOf(at(cluster, 1).propose(version))).toBe('RSL_VERSION_NOT_ACTIVE');
  expect(await codeOf(at(cluster, 1).propose(-1))).toBe('ok');
  await expectSurvival(cluster);
});

test('a command that is not a Uint8Array is refused before it is queued', async () => {
  const cluster = await new Cluster({ replicas: 1 }).bootstrap();
  onTestFinished(() => cluster.close());
  for (const command of ['text', 7, null, {}, [1], new Uint16Array(2), new ArrayBuffer(2)])
    expect(await codeOf(at(cluster, 1).propose(command))).toBe('RSL_INVALID_OPTION');
  expect(await codeOf(at(cluster, 1).propose(Buffer.of(1)))).toBe('ok');
});

test('extreme session fields from a client fail only their calls', async () => {
  const cluster = await startGroup(echo);
  const { relay } = at(cluster, 1);
  const max = Number.MAX_SAFE_INTEGER;
  const session = await relay.open(30_000);
  const send = (id: string, firstSequence: number, acknowledged: number): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const listener = { result: resolve, error: (_: number, error: RslError) => reject(error) };
      relay.propose({ session: id, firstSequence, acknowledged }, [Uint8Array.of(1)], listener);
    });
  for (const id of ['0.0', `${max}.0`, `${2 ** 48}.0`, `1.${2 ** 32 - 1}`, `1.${2 ** 32}`]) {
    for (const call of [relay.keepAlive(id, max), relay.close(id), send(id, 1, 0)].map(codeOf))
      expect(await call).toMatch(/RSL_INVALID_OPTION|RSL_SESSION_EXPIRED/);
  }
  expect(await codeOf(send(session, 2 ** 52, 0))).toBe('RSL_OVERLOADED');
  expect(await codeOf(send(session, 2 ** 52, 2 ** 52 - 1))).toBe('ok');
  await relay.keepAlive(session, max);
  expect(await codeOf(send(session, 1, 0))).toBe('RSL_RESULT_GONE');
  await expectSurvival(cluster);
});

test('a binary value has the same class wherever the bytes of its command came from', () => {
  const { codec } = typed({ ...echo(), snapshot: () => 0, restore() {} });
  const command = Buffer.from(msgpack.encode(Uint8Array.of(1)));
  expect(Buffer.isBuffer(codec.decodeCommand?.(command))).toBe(false);
});

test('the default codec encodes an object with more than 65,535 properties', () => {
  const state = Object.fromEntries(Array.from({ length: 65_536 }, (_, i) => [i, 0]));
  expect(Object.keys(msgpack.decode(msgpack.encode(state)) as object)).toHaveLength(65_536);
});
test('refuses an async `execute`, whose exceptions it could not catch', () => {
  const machine = { execute: async () => 0, snapshot: () => 0, restore() {} };
  expect(() => typed(machine)).toThrow('must be synchronous');
});
