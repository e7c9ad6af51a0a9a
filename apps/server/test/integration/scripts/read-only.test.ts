/** Checks that reads, including scripts and transactions, stay out of the log and its state. */
import { RslError } from '@rsl/core';
import { bundleOf, Database } from '@rsl/fixtures/server/database.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Args } from '../../../src/args.ts';
import { textCodec } from '../../../src/codec/command-codec.ts';
import { sha1Of } from '../../../src/lua/lua-engine.ts';
import { roleOfStateCommand } from '../../../src/state-commands/command.ts';
import { stateCommands } from '../../../src/state-commands/state-commands.ts';
import { ServerUnderTest } from '../../server-under-test.ts';

const shaOf = (source: string): string => sha1Of(Buffer.from(source));
const errorWith = (text: string) => ({ text: expect.stringContaining(text) });
const get = "return redis.call('get', 'k')";
const costly = 'for i = 1, 2e5 do end';

async function start() {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const { machine, replica } = server;
  const proposeMany = vi.spyOn(replica, 'proposeMany');
  const loggedBytes = (): number[] => proposeMany.mock.calls.map(([[bytes]]) => bytes?.length ?? 0);
  return { client: await server.client(), loggedBytes, machine, replica, server };
}

function query({ machine }: Database, ...words: string[]): unknown {
  try {
    return textCodec.decodeQueryResult?.(machine.query(textCodec.encodeCommand(words)));
  } catch (error) {
    return String(error);
  }
}

test('no command that a read-only client may send is a write', () => {
  const allowed = stateCommands.filter((command) => roleOfStateCommand(command) === 'read-only');
  expect(allowed.filter(({ kind }) => kind === 'write')).toEqual([]);
});

test('EVALSHA_RO finds the script of an EVAL_RO until SCRIPT FLUSH', async () => {
  const { client, replica, server } = await start();
  const [other, run] = [await server.client(), ['EVALSHA_RO', shaOf('return 7'), 0]];
  const replies = await client.pipeline(run, ['EVAL_RO', 'return 7', 0], run);
  expect(replies).toEqual([errorWith('NOSCRIPT'), 7, 7]);
  expect(await other.call(...run)).toBe(7);
  expect(new Set(replica.calls)).toEqual(new Set(['linearizable']));
  await other.call('SCRIPT', 'FLUSH');
  expect(await client.call(...run)).toEqual(errorWith('NOSCRIPT'));
});

test('a script that has run only as a read can be used by its hash in the log', async () => {
  const { client, server } = await start();
  const replies = await client.pipeline(['EVAL_RO', get, 0], ['EVALSHA', shaOf(get), 0]);
  expect(replies).toEqual([null, null]);
  await client.call('EVAL_RO', 'return 7', 0);
  const other = await server.client();
  const queued = [['MULTI'], ['INCR', 'n'], ['EVALSHA_RO', shaOf('return 7'), 0], ['EXEC']];
  expect((await other.pipeline(...queued)).at(-1)).toEqual([1, 7]);
});

test('a script with the flag no-writes is a read', async () => {
  const { client, loggedBytes } = await start();
  const [sent, loaded] = [1, 2].map((n) => `#!lua flags=no-writes\nreturn ${n}`) as [
    string,
    string,
  ];
  await client.call('SCRIPT', 'LOAD', loaded);
  const runs = [
    ['EVAL', sent, 0],
    ['EVALSHA', shaOf(sent), 0],
    ['EVALSHA', shaOf(loaded), 0],
  ];
  expect(await client.pipeline(...runs)).toEqual([1, 1, 2]);
  expect((await client.pipeline(['MULTI'], ...runs, ['EXEC'])).at(-1)).toEqual([1, 1, 2]);
  expect(loggedBytes()).toHaveLength(1);
});

test('read-only scripts keep their place in a pipeline, whatever they wait for', async () => {
  const { client } = await start();
  const sources = [get, `${costly} ${get}`, `${costly} redis.call('time') ${get}`];
  const commands = sources.flatMap((source, i) => [
    ['SET', 'k', i],
    ['GET', 'k'],
    ['EVAL_RO', source, 0],
    ['GET', 'k'],
  ]);
  const expected = sources.flatMap((_, i) => ['OK', `${i}`, `${i}`, `${i}`]);
  expect(await client.pipeline(...commands)).toEqual(expected);
});

test('a transaction of reads is not logged, and still obeys WATCH', async () => {
  const { client, loggedBytes, server } = await start();
  const reads = [['MULTI'], ['GET', 'k'], ['EVAL_RO', `${costly} return 7`, 0], ['EXEC']];
  expect((await client.pipeline(...reads)).at(-1)).toEqual([null, 7]);
  expect((await client.pipeline(['WATCH', 'k'], ...reads)).at(-1)).toEqual([null, 7]);
  expect((await client.pipeline(['WATCH', 'k'], ['MULTI'], ['EXEC'])).at(-1)).toEqual([]);
  await client.call('WATCH', 'k');
  expect(loggedBytes()).toEqual([]);
  await (await server.client()).call('SET', 'k', 1);
  expect((await client.pipeline(...reads)).at(-1)).toBeNull();
  expect(loggedBytes()).toHaveLength(1);
});

test.each([
  [[['PTTL', 'k']]],
  [[['EVAL_RO', "return select(2, pcall(redis.pcall, 'pttl', 'k'))", 0]]],
  [[['MULTI'], ['PTTL', 'k'], ['EXEC']]],
])('%j sees the current time, and logs only a TIME command', async (commands) => {
  const { client, loggedBytes, replica } = await start();
  await client.call('SET', 'k', 1, 'PX', 5_000);
  replica.timeMs += 2_000;
  expect((await client.pipeline(...commands)).flat().at(-1)).toBe(3_000);
  expect(loggedBytes().slice(1)).toEqual([bundleOf('TIME').length]);
});

test('clients share a proposal for the time, which survives a leader change', async () => {
  const { client, loggedBytes, replica, server } = await start();
  const others = await Promise.all([1, 2, 3].map(() => server.client()));
  replica.pause();
  const replies = Promise.all([client, ...others].map((each) => each.call('TTL', 'k')));
  await vi.waitUntil(() => replica.calls.length === 4, { timeout: 60_000 });
  replica.failNext(new RslError('RSL_OUTCOME_UNKNOWN', 'the leader changed'));
  replica.resume();
  expect(await replies).toEqual([-2, -2, -2, -2]);
  expect(loggedBytes()).toHaveLength(2);
});

test('endless read-only scripts let other clients run, and use none of their budget', async () => {
  const { client, machine, server } = await start();
  const other = await server.client();
  const endless = ['EVAL_RO', 'while true do end', 0];
  const replies = client.pipeline(endless, endless, endless, ['SET', 'k', 'done']);
  await vi.waitUntil(() => machine.refusals['too-costly'] > 0, { interval: 1, timeout: 60_000 });
  expect(await other.call('EVAL', `${costly} return 7`, 0)).toBe(7);
  expect((await replies)[2]).toEqual(
    errorWith('more than 1000000 steps of work, the limit for reads'),
  );
  expect(machine.refusals).toEqual({ busy: 0, memory: 0, 'too-costly': 3 });
  expect(machine.keyspace.scripts.meter.levels.costly).toBeLessThan(200_000);
});

test('a discarded transaction does not copy the sources of its scripts', async () => {
  const { client } = await start();
  await client.call('EVAL_RO', get, 0);
  const copy = vi.spyOn(Args, 'of');
  onTestFinished(() => copy.mockRestore());
  await client.pipeline(['MULTI'], ['EVALSHA_RO', shaOf(get), 0], ['DISCARD']);
  expect(copy).not.toHaveBeenCalled();
});

test('a read that shares its budget with a script may be retried only if that can help', () => {
  const database = new Database();
  for (let i = 0; i < 12; i++) database.run('RPUSH', 'l', ...Array<string>(50_000).fill(''));
  const [script, range] = ['EVAL_RO for\ti=1,1e6\tdo\tend 0', 'LRANGE l 0 -1'];
  const errorsOf = (...commands: (string | string[])[]) =>
    String(database.machine.query(bundleOf(...commands))).match(/^-.*/gm);
  expect([errorsOf(script), errorsOf(range)]).toEqual([null, null]);
  expect(errorsOf(range, script)).toEqual([expect.stringContaining('RSL_OVERLOADED')]);
  expect(errorsOf(script, [range])).toEqual([expect.stringContaining('RSL_OVERLOADED')]);
  expect(errorsOf([script, range])).toEqual([expect.stringContaining('too much work')]);
  expect(errorsOf([range, script])).toEqual([expect.stringContaining('script stopped')]);
});

test('a query may run scripts, within one budget, but has no current time', () => {
  const database = new Database();
  expect(query(database, 'EVAL_RO', 'return 7', '0')).toBe(7);
  expect(query(database, 'EVAL_RO', "redis.pcall('time')", '0')).toContain('propose it instead');
  const flood = bundleOf(...Array<string>(50).fill('EVAL_RO while(1)do(type)(1)end 0'));
  expect(String(database.machine.query(flood)).match(/RSL_OVERLOADED/g)).toHaveLength(49);
});

test('a replica that serves read-only scripts does not diverge from one that does not', () => {
  const [serving, plain] = [new Database(), new Database()];
  const probe = `local t, order = {}, ''
    for i = 1, 9 do t[{}] = i end
    for _, i in pairs(t) do order = order .. i end
    local seen = {order, tostring(t), math.random(1e9), gcinfo(), cjson.encode(1/3), 1/3,
      redis.call('srandmember', 's'), redis.call('dbsize'), redis.call('ping')['ok']}
    return redis.call('rpush', 'seen', table.concat(seen, ' '))`;
  const attacks = [
    'return 7',
    'math.randomseed(1) cjson.encode_number_precision(2) redis.setresp(3)',
    "collectgarbage('stop') local s = ('x'):rep(1e5):rep(20)",
    "local s = 'x' while true do s = s .. s end",
    "return {redis.call('srandmember', 's', -9), redis.call('randomkey'), redis.call('get', 'e')}",
    "redis.pcall('set', 'k', 1) redis.pcall('publish', 'c', 1) redis.pcall('touch', 's')",
    "redis.pcall('sort', 's', 'store', 'k') redis.pcall('getex', 's', 'px', 1) x = 1",
    'local function f() pcall(f) end f()',
    `return 1 --${'x'.repeat(900_000)}`,
    probe,
  ];
  const stateOf = ({ machine, replica }: Database): unknown[] => [
    sha1Of(Buffer.concat([...machine.save(1)])),
    machine.keyspace.scripts.meter.levels,
    replica.recordedErrors,
  ];
  const both = (...words: (string | number)[]): void => {
    expect(serving.run(...words)).toEqual(plain.run(...words));
    expect(stateOf(serving)).toEqual(stateOf(plain));
  };
  both('SADD', 's', 0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
  for (const attack of attacks) {
    both('SET', 'e', 1, 'PX', 1);
    for (const database of [serving, plain]) database.advanceTime(1);
    const run = ['EVAL_RO', attack, '0'];
    serving.machine.query(textCodec.encodeCommand({ multi: [run, run, run] }));
    query(serving, ...run);
    both('EVAL', probe, 0);
    both('EVALSHA_RO', shaOf(attack), 0);
    both('SCRIPT', 'EXISTS', shaOf(attack));
  }
});

test('a logged read-only script runs even on a replica that needs no reply', () => {
  const [asked, silent] = [new Database(), new Database()];
  silent.replica.wantsResults = false;
  for (const database of [asked, silent]) {
    database.run('SETRANGE', 'long', 1e6, 'x');
    database.replica.executeNow(bundleOf('GET long', 'EVAL_RO return(7) 0'));
  }
  expect(silent.machine.keyspace.scripts.toRecords()).toHaveLength(3);
  expect(silent.machine.keyspace.scripts.toRecords()).toEqual(
    asked.machine.keyspace.scripts.toRecords(),
  );
});
