/** Tests that no single command can stop or hang a group that runs a defined machine. */
import { ApplicationError, type Logger, type RslError, silentLogger } from '@rsl/core';
import { createConnectedFixture, sendFailure } from '@rsl/fixtures/client/request-dispatcher.ts';
import { bytesOf, Cluster, textOf } from '@rsl/fixtures/core/cluster.ts';
import { defineMachine } from '@rsl/machine';
import { packTokens, tags } from '@rsl/machine/src/values/tokens.ts';
import { DigestMachine, MemoryClientNetwork } from '@rsl/testing';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { propertyRuns } from '../../properties/runs.ts';
import {
  at,
  codeOf,
  conditionsOf,
  pass,
  restart,
  run,
  startGroup,
  stateless,
} from '../../divergence/fixture.ts';

const echo = () => stateless((args) => args);
const adder = () => stateless((args) => (args as { add: number }).add + 1);
const { codec } = echo().create();

/** A call of `run` whose argument is raw MessagePack. */
const callWithBytes = (...bytes: number[]): Uint8Array =>
  Uint8Array.of(0x92, 0xa3, ...bytesOf('run'), ...bytes);
const truncatedCall = callWithBytes();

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
    expect(await codeOf(at(cluster, id).propose(run({ add: 1 })))).toBe('ok');
  await pass(1_600);
  expect(conditionsOf(cluster)).toEqual(['serving', 'serving', 'serving']);
}

/** Each level is an array with two references to the level below, so the value has 2^60 leaves. */
function referenceBomb(): Uint8Array {
  const levels = Array.from({ length: 60 }, (_, id) => {
    const below = id === 0 ? [0] : [0xd6, 0x70, 0, 0, 0, id - 1];
    return [0xd6, 0x69, 0, 0, 0, id, 0x92, ...below, ...below];
  });
  return callWithBytes(0xdc, 0, levels.length, ...levels.flat());
}

test('commands that cannot be decoded fail, and the group continues', async () => {
  const cluster = await startGroup(echo);
  const unreadable = 'RSL_COMMAND_UNREADABLE not-executed';
  const extension = callWithBytes(0xd4, 0, 0);
  const hugeArray = callWithBytes(0xdd, 0xff, 0xff, 0xff, 0xff);
  const nestedBytes = callWithBytes(...Array.from({ length: 1_000 }, () => 0x91), 0);
  const levels = Array.from({ length: 1_000 }, () => [null, tags.array, 1]);
  const nestedTokens = packTokens(['run', ...levels.flat(), 0]);
  const named = [extension, truncatedCall, hugeArray, nestedBytes, nestedTokens, referenceBomb()];
  const all = [...named, Uint8Array.of(0x92, 1), new Uint8Array(0)];
  for (const bytes of all) expect(await proposeBytes(cluster, bytes)).toBe(unreadable);
  expect(at(cluster, 1).status().counters.commandExceptions).toBe(all.length);
  await expectSurvival(cluster);
});

test("a remote client's bad commands fail with the right outcome, in the same way", async () => {
  const cluster = await startGroup(adder, { clientNetwork: new MemoryClientNetwork() });
  const client = cluster.client({ connectTo: 'any' });
  onTestFinished(() => client.close());
  const propose = async (bytes: Uint8Array): Promise<unknown> =>
    codec.decodeResult(await client.propose(bytes));
  expect(await failureOf(propose(codec.encodeCommand(run(null))))).toBe(
    'RSL_COMMAND_EXCEPTION executed',
  );
  expect(await failureOf(propose(referenceBomb()))).toBe('RSL_COMMAND_UNREADABLE not-executed');
  expect(await propose(codec.encodeCommand(run({ add: 1 })))).toBe(2);
  await expectSurvival(cluster);
});

test('a resent command gets the error of its first attempt', async () => {
  const cluster = await startGroup(adder);
  const session = await at(cluster, 1).relay.open(30_000);
  const send = (id: number): Promise<unknown> =>
    new Promise<Uint8Array>((resolve, reject) => {
      const range = { session, firstSequence: 1, acknowledged: 0 };
      at(cluster, id).relay.propose(range, [codec.encodeCommand(run(null))], {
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
  const thrower = stateless((args) => {
    if (typeof args === 'number') throw values[args];
  });
  const cluster = await startGroup(() => thrower, { logger });
  for (const index of values.keys())
    expect(await codeOf(at(cluster, 1).propose(run(index)))).toBe('RSL_COMMAND_EXCEPTION');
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
    expect(await codeOf(at(cluster, 1).propose(run(null)))).toBe('RSL_COMMAND_EXCEPTION');
  expect(lines).toEqual(['a command failed with an exception']);
  expect(at(cluster, 1).status().counters.commandExceptions).toBe(2);
});

test('a result that cannot be encoded fails only its caller', async () => {
  const revoked = Proxy.revocable({}, {});
  revoked.revoke();
  const results = [Symbol('result'), () => 0, new WeakMap(), [revoked.proxy]];
  const cluster = await startGroup(() => stateless((index) => results[index as number]));
  for (const index of results.keys())
    expect(await failureOf(at(cluster, 1).propose(run(index)))).toBe('RSL_RESULT_GONE executed');
  await expectSurvival(cluster);
});

test('a stream omits a command that cannot be decoded, and continues', async () => {
  const cluster = await startGroup(echo);
  const stream = at(cluster, 2).executed();
  await proposeBytes(cluster, truncatedCall);
  await at(cluster, 1).propose(run('next'));
  for await (const { commands } of stream) {
    if (commands.length === 0) continue;
    expect(commands).toEqual([run('next')]);
    break;
  }
});

test('a command whose version is NaN, infinite or a fraction is refused', async () => {
  const commandVersion = (bytes: Uint8Array, start: number, end: number): number =>
    Number(textOf(bytes.subarray(start, end)));
  const machine = () => Object.assign(new DigestMachine(), { commandVersion });
  const cluster = await new Cluster({ machine }).createGroup();
  onTestFinished(() => cluster.close());
  const propose = (id: number, version: number): Promise<string> =>
    codeOf(cluster.replica(id).propose(bytesOf(String(version))));
  for (const version of [NaN, Infinity, 1.5, 2 ** 16, 2 ** 32 + 1])
    expect(await propose(1, version)).toBe('RSL_VERSION_NOT_ACTIVE');
  expect(await propose(1, -1)).toBe('ok');
  for (const id of cluster.ids) await restart(cluster, id);
  for (const id of cluster.ids) expect(await propose(id, 1)).toBe('ok');
});

test('a command that is not a Uint8Array is refused before it is queued', async () => {
  const cluster = await new Cluster({ replicas: 1 }).createGroup();
  onTestFinished(() => cluster.close());
  for (const command of ['text', 7, null, {}, [1], new Uint16Array(2), new ArrayBuffer(2)])
    expect(await codeOf(cluster.replica(1).propose(command as never))).toBe('RSL_INVALID_OPTION');
  expect(await codeOf(cluster.replica(1).propose(Buffer.of(1)))).toBe('ok');
});

test('extreme session fields from a client fail only their calls', async () => {
  const cluster = await startGroup(echo);
  const { relay } = at(cluster, 1);
  const max = Number.MAX_SAFE_INTEGER;
  const session = await relay.open(30_000);
  const send = (id: string, firstSequence: number, acknowledged: number): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const listener = { result: resolve, error: (_: number, error: RslError) => reject(error) };
      relay.propose(
        { session: id, firstSequence, acknowledged },
        [codec.encodeCommand(run())],
        listener,
      );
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
  const command = Buffer.from(codec.encodeCommand(run(Uint8Array.of(1))));
  expect(Object.getPrototypeOf(codec.decodeCommand?.(command).args)).toBe(Uint8Array.prototype);
});

test('a result may have over 65,535 items, and an argument may be near its limit', async () => {
  const entries = Array.from({ length: 32_768 }, (_, i): [string, number] => [`k${i}`, 0]);
  const cluster = await startGroup(() => stateless((args) => [args, new Map(entries)]));
  const object = Object.fromEntries(entries.slice(0, 10_000));
  expect(await at(cluster, 1).propose(run(object))).toEqual([object, new Map(entries)]);
});

test('decoding a command does not depend on the commands before it', async () => {
  const decode = (bytes: Uint8Array): unknown => {
    try {
      return codec.decodeCommand?.(bytes);
    } catch {
      return 'unreadable';
    }
  };
  const values = fc.anything({ withDate: true, withMap: true, withSet: true });
  const damaged = fc.tuple(values, fc.nat(), fc.nat(255)).map(([value, position, byte]) => {
    const bytes = Uint8Array.from(codec.encodeCommand(run(value)));
    return bytes.with(position % bytes.length, byte);
  });
  const property = fc.property(damaged, damaged, (command, other) => {
    const first = decode(command);
    decode(other);
    expect(decode(command)).toEqual(first);
  });
  await fc.assert(property, propertyRuns(2, 300));
});

test('refuses an async handler, whose exceptions it could not catch', () => {
  const commands = { run: async () => 0 } as never;
  expect(() => defineMachine({ state: () => ({}), commands })).toThrow('must be synchronous');
});
