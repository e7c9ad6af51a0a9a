/** The limits on requests that are small in bytes, but have very many commands or arguments. */
import { bundleOf, Database, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { bundleLimits } from '../../../src/bundle/inspect-bundle.ts';
import { textCodec } from '../../../src/codec/index.ts';
import { infoCommands } from '../../../src/server-commands/info.ts';
import { ServerUnderTest } from '../../server-under-test.ts';

const repeat = <T>(count: number, item: T): T[] => Array.from({ length: count }, () => item);
const excess = 'a request may have at most 10 commands, including EXEC, and 20 arguments in all';

function lowerLimits(): void {
  const realLimits = { ...bundleLimits };
  Object.assign(bundleLimits, { commandsMax: 10, argumentsMax: 20 });
  onTestFinished(() => void Object.assign(bundleLimits, realLimits));
}

async function connect() {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  return await server.client();
}

test.each([
  ['commands', (extra: number) => bundleOf(...repeat(10 + extra, 'PING'))],
  ['commands in transactions', (extra: number) => bundleOf(['PING'], repeat(7 + extra, 'PING'))],
  ['arguments', (extra: number) => bundleOf('GET a', `EXISTS${' '.repeat(19 + extra)}`)],
  ['watched keys', (extra: number) => bundleOf(`EXISTS${' '.repeat(19 + extra)}`, ['PING'])],
])('a bundle with too many %s is refused before the log, and as a query', (_, encode) => {
  lowerLimits();
  const { machine } = new Database();
  for (const check of [
    (bundle: Buffer) => machine.commandVersion(bundle, 0, bundle.length),
    (bundle: Buffer) => machine.query(bundle),
  ]) {
    expect(() => check(encode(0))).not.toThrow();
    expect(() => check(encode(1))).toThrow(excess);
  }
});

test('a logged bundle executes even if it exceeds the limits for new ones', () => {
  lowerLimits();
  const database = new Database();
  database.runBundle(...repeat(11, 'INCR a'));
  expect(database.machine.keyspace.usedBytes).toBeGreaterThan(0);
});

test('only a transaction may continue once a bundle is full', async () => {
  const { machine } = new Database();
  const pings = repeat(bundleLimits.fullAtCommands - 1, 'PING');
  expect(() => machine.query(bundleOf(...pings, ['PING', 'PING']))).not.toThrow();
  expect(() => machine.query(bundleOf(...pings, 'PING', 'PING'))).toThrow('more than 4096');
  const client = await connect();
  client.send('INCR a\n'.repeat(9_000));
  expect((await client.replies(9_000)).at(-1)).toBe(9_000);
});

test('failing commands count as work in a transaction, but not outside one', () => {
  const database = new Database();
  const failures = repeat(100, 'ZRANGE a 0 x');
  database.runBundle(...failures);
  const { workMeter } = database.machine.keyspace;
  expect(workMeter.steps + workMeter.cheapSteps).toBe(0);
  database.runBundle(failures);
  expect(workMeter.steps + workMeter.cheapSteps).toBe(25_000);
});

test('a bundle with a truncated argument is refused before the log', () => {
  const bundle = Uint8Array.of(2, 2, stateCommandNamed('get').id, 1);
  expect(() => new Database().machine.commandVersion(bundle, 0, 4)).toThrow('unexpected end');
});

test('the codec refuses a transaction that the server would refuse', () => {
  lowerLimits();
  expect(() => textCodec.encodeCommand({ multi: repeat(9, ['PING']) })).not.toThrow();
  expect(() => textCodec.encodeCommand({ multi: repeat(10, ['PING']) })).toThrow(excess);
});

test('a transaction is discarded once too many commands or arguments are queued', async () => {
  lowerLimits();
  const client = await connect();
  for (const queued of [repeat(10, ['INCR', 'a']), repeat(3, ['DEL', ...repeat(7, 'a')])]) {
    const replies = await client.pipeline(['MULTI'], ...queued, ['EXEC']);
    expect(replies.slice(-3)).toEqual([
      'QUEUED',
      respError(`ERR ${excess}; send less at a time`),
      respError('EXECABORT Transaction discarded because of previous errors.'),
    ]);
  }
});

test('a pipeline of transactions is split into bundles that are within the limits', async () => {
  lowerLimits();
  const client = await connect();
  const transaction = [['MULTI'], ...repeat(9, ['INCR', 'a']), ['EXEC'], ['INCR', 'a']];
  const replies = await client.pipeline(
    ...repeat(5, transaction).flat(),
    ...repeat(30, ['INCR', 'a']),
  );
  expect(replies.at(-1)).toBe(80);
});

test.each(['PING', 'LLEN a'])('a long pipeline of %s lets the event loop turn', async (line) => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const client = await server.client();
  let [inTurn, inTurnMax] = [0, 0];
  const command = stateCommandNamed(line.slice(0, 4));
  const spy = vi.spyOn(command, 'execute').mockImplementation((_, __, reply) => {
    if (inTurn++ === 0) setImmediate(() => (inTurn = 0));
    inTurnMax = Math.max(inTurnMax, inTurn);
    server.work.ms += 1;
    reply.integer(1);
  });
  onTestFinished(() => spy.mockRestore());
  client.send(`${line}\n`.repeat(300));
  expect(await client.replies(300)).toEqual(repeat(300, 1));
  expect(inTurnMax).toBeLessThanOrEqual(32);
});

test('commands such as INFO in a transaction that writes let the event loop turn', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const client = await server.client();
  let [inTurn, inTurnMax] = [0, 0];
  const info = infoCommands.find(({ name }) => name === 'info') as {
    run(...args: unknown[]): unknown;
  };
  const run = info.run.bind(info);
  const spy = vi.spyOn(info, 'run').mockImplementation((...args) => {
    if (inTurn++ === 0) setImmediate(() => (inTurn = 0));
    inTurnMax = Math.max(inTurnMax, inTurn);
    server.work.ms += 1;
    return run(...args);
  });
  onTestFinished(() => spy.mockRestore());
  const infos = repeat(100, ['INFO', 'clients']);
  const replies = await client.pipeline(['MULTI'], ['SET', 'a', 1], ...infos, ['EXEC']);
  expect(replies.at(-1)).toHaveLength(101);
  expect(inTurnMax).toBe(10);
});

test('cheap reads do not let the costly reads behind them run together', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const clients = await Promise.all(repeat(40, 0).map(() => server.client()));
  let [inTurn, inTurnMax] = [0, 0];
  const spy = vi.spyOn(stateCommandNamed('LLEN'), 'execute').mockImplementation((_, __, reply) => {
    if (inTurn++ === 0) setImmediate(() => (inTurn = 0));
    inTurnMax = Math.max(inTurnMax, inTurn);
    server.work.ms += 10;
    reply.integer(1);
  });
  onTestFinished(() => spy.mockRestore());
  server.replica.pause();
  const replies = [];
  for (const [i, client] of clients.entries()) {
    replies.push(client.call(i === 0 || i >= 20 ? 'LLEN' : 'GET', 'a'));
    await expect.poll(() => server.replica.calls.length, { interval: 1 }).toBe(i + 1);
  }
  server.replica.resume();
  await Promise.all(replies);
  expect(inTurnMax).toBe(1);
});

test('CONFIG GET refuses patterns that would take long to match', async () => {
  const client = await connect();
  expect(await client.call('CONFIG', 'GET', `*[${'0'.repeat(20_000)}]`)).toEqual(
    respError('ERR the patterns may have at most 16384 bytes in all'),
  );
});

test('without authentication, each connection pays for its own long reads', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const charge = vi.spyOn(server.workShare.requests, 'charge');
  for (const client of [await server.client(), await server.client()])
    await client.pipeline(['LLEN', 'a']);
  expect(new Set(charge.mock.calls.map(([, party]) => party)).size).toBe(2);
});
