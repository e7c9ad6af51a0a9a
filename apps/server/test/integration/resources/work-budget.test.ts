/** The limits on the work of commands, of transactions, and of many of them together. */
import { bundleOf, Database, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { SetValue } from '../../../src/state/collections/item-table.ts';
import { Work, workLimits } from '../../../src/state/work.ts';
import { ServerUnderTest } from '../../server-under-test.ts';

const realLimits = { ...workLimits };
/** Reading the list takes 5,000 steps, so it can be read four times. */
const items = Array.from({ length: 4_000 }, () => '');
const readAll = 'LRANGE list 0 -1';
const repeat = (count: number, line: string): string[] => Array.from({ length: count }, () => line);

beforeEach(() => {
  Object.assign(workLimits, { stepsMax: 20_000, readStepsMax: 20_000 });
  Object.assign(workLimits, { stepsPerMs: 10, stepsPerSlot: 1 });
});

afterEach(() => {
  Object.assign(workLimits, realLimits);
  vi.restoreAllMocks();
});

function createDatabase(): Database {
  const database = new Database();
  database.run('RPUSH', 'list', ...items);
  return database;
}

/** Replaces each list with its length, and each error with its text. */
function summarize(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply[0] === '' ? reply.length : reply.map(summarize);
  return typeof reply === 'object' && reply !== null ? JSON.stringify(reply) : reply;
}

const busy = expect.stringContaining('RSL_OVERLOADED');
const tooCostly = expect.stringContaining('ERR too much work');
const discarded = expect.stringContaining('EXECABORT Transaction discarded because of: ERR too');

test('a transaction that would do too much work is discarded before it has any effect', () => {
  const replies = createDatabase().runBundle(['INCR a', ...repeat(2_000, readAll)], 'INCR a');
  expect(summarize(replies)).toEqual([discarded, 1]);
});

test('a transaction that its own writes make too costly is undone', () => {
  const push = `RPUSH list${' '.repeat(items.length)}`;
  const replies = new Database().runBundle([push, ...repeat(5, readAll)], 'EXISTS list');
  expect(summarize(replies)).toEqual([discarded, 0]);
});

test('a command that would do too much work fails, in the log and outside it', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const client = await server.client();
  await client.call('RPUSH', 'list', ...repeat(20_001, ''));
  const replies = await client.pipeline(
    ['LPOP', 'list', 99_999],
    ['LRANGE', 'list', 0, -1],
    ['LRANGE', 'list', 0, 9],
  );
  expect(summarize(replies)).toEqual([tooCostly, tooCostly, 10]);
});

test('a read has a lower limit than a write, even in the log', () => {
  Object.assign(workLimits, { readStepsMax: 4_999 });
  const database = createDatabase();
  const replies = database.runBundle(readAll, ['INCR a', readAll], 'EXISTS a', 'LPOP list 4000');
  expect(summarize(replies)).toEqual([tooCostly, discarded, 0, 4_000]);
});

test('a transaction without writes is one read', async () => {
  Object.assign(workLimits, { readStepsMax: 9_999 });
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const client = await server.client();
  await client.call('RPUSH', 'list', ...items);
  const read = readAll.split(' ');
  const run = async (...commands: string[][]) =>
    summarize((await client.pipeline(['MULTI'], ...commands, ['EXEC'])).at(-1));
  expect(await run(read, read)).toEqual(discarded);
  expect(await run(read, read, ['INCR', 'a'])).toEqual([4_000, 4_000, 1]);
});

test('a search that runs out of shared budget may be retried, however long the list is', () => {
  Object.assign(workLimits, { readStepsMax: 3_000 });
  const database = createDatabase();
  database.runBundle('LSET list 2000 a', ...repeat(8, 'LRANGE list 0 1999'));
  expect(summarize(database.runBundle('LPOS list a'))).toEqual([busy]);
  database.advanceTime(1_000);
  expect(database.runBundle('LPOS list a')).toEqual([2_000]);
});

test('replies that would not fit in a result are refused before anything is removed', () => {
  Object.assign(workLimits, { replyBytesMax: 2_500 });
  const database = new Database();
  database.run('RPUSH', 'list', ...repeat(4, 'x'.repeat(1_000)));
  const replies = database.runBundle('LPOP list 3', ...repeat(3, 'LPOP list'));
  expect(summarize(replies)).toEqual([tooCostly, ...repeat(2, 'x'.repeat(1_000)), busy]);
  expect(database.run('LLEN', 'list')).toBe(2);
});

test('transactions share a budget that replicated time restores, also after a load', async () => {
  const original = createDatabase();
  expect(summarize(original.runBundle([readAll], [readAll]))).toEqual([[4_000], [4_000]]);
  for (const database of [await original.copy(), original]) {
    const replies = database.runBundle([readAll], [readAll], ['INCR a', readAll], ['INCR a']);
    expect(summarize(replies)).toEqual([[4_000], [4_000], busy, busy]);
    expect(database.runBundle(['INCR a'])).toEqual([[1]]);
    expect(summarize(database.runBundle([readAll]))).toEqual([busy]);
    database.advanceTime(500);
    expect(summarize(database.runBundle([readAll]))).toEqual([[4_000]]);
  }
});

test('a transaction that runs out of shared budget is undone, and succeeds on a retry', () => {
  const database = createDatabase();
  const transaction = ['RENAME list new', ...repeat(2, 'LRANGE new 0 -1')];
  database.runBundle(...repeat(3, readAll));
  expect(summarize(database.runBundle(transaction))).toEqual([busy]);
  database.advanceTime(2_000);
  expect(summarize(database.runBundle(transaction))).toEqual([
    [expect.stringContaining('OK'), 4_000, 4_000],
  ]);
});

test('cheap commands have their own budget that time restores, also after a load', async () => {
  // Each of the transactions takes 125 steps.
  Object.assign(workLimits, { cheapBurstStepsMax: 200 * 125 });
  const pipeline = repeat(200, 'LRANGE list 0 99').map((line) => [line]);
  const original = createDatabase();
  original.runBundle(...repeat(4, readAll));
  expect(summarize(original.runBundle(...pipeline))).toEqual(Array(200).fill([100]));
  for (const database of [await original.copy(), original]) {
    expect(summarize(database.runBundle(...pipeline))).toContainEqual(busy);
    database.advanceTime(2);
    expect(summarize(database.runBundle(...pipeline))).toEqual(Array(200).fill([100]));
  }
});

test('a union of sets also counts the hashing of their members', () => {
  const database = new Database();
  database.run('SADD', 'set', ...Array.from({ length: 200 }, (_, i) => `${i}`.padEnd(4_000)));
  expect(summarize(database.run('SUNION', 'set'))).toEqual(tooCostly);
});

test.each([
  'ZPOPMIN k 19',
  'ZREMRANGEBYRANK k 1 -1',
  'ZRANGESTORE other k 0 -1',
  'ZUNION 1 k',
  'ZUNIONSTORE other 1 k',
  'COPY k other',
])('%s counts the comparing of long members', (line) => {
  const database = new Database();
  for (let i = 0; i < 20; i++) database.run('ZADD', 'k', 0, `${i}`.padStart(5_000));
  expect(summarize(database.run(...line.split(' ')))).toEqual(tooCostly);
});

test.each(['0x1', '-0X1'])('the score %s costs more than a decimal one', (hexScore) => {
  const add = (score: string) =>
    new Database().run('ZADD', 'k', 'CH', ...repeat(500, score).flatMap((s) => [s, '0x1']));
  expect(summarize([add('0.1'), add(hexScore)])).toEqual([1, tooCostly]);
});

test('LCS counts the scan of a long string, even if the other one is empty', () => {
  const database = new Database();
  database.run('SET', 'long', 'a'.repeat(50_000));
  expect(summarize(database.run('LCS', 'long', 'missing'))).toEqual(tooCostly);
});

test('a set of 200,000 members of 64 bytes is within the limit for one command', () => {
  const value = Object.create(SetValue.prototype, {
    size: { value: 200_000 },
    type: { value: 'set' },
  }) as SetValue;
  const work = new Work();
  work.addAllItems({
    key: '',
    value,
    version: 1,
    expireAtMs: 0,
    estimatedBytes: 0,
    itemTextBytes: 200_000 * 64,
  });
  expect(work.steps).toBeLessThanOrEqual(realLimits.readStepsMax);
});

test('the commands of a query share the limit for a read, however long the query is', () => {
  Object.assign(workLimits, { stepsMax: 30_000 });
  const padding = `EXISTS ${'a'.repeat(10_000)}`;
  const reply = createDatabase().machine.query(bundleOf(padding, ...repeat(6, readAll)));
  expect(String(reply).match(/\*4000|RSL_OVERLOADED/g)).toEqual([
    ...repeat(4, '*4000'),
    ...repeat(2, 'RSL_OVERLOADED'),
  ]);
});

test('only a replica with a client computes costly replies, and all compare the same', () => {
  const lrange = vi.spyOn(stateCommandNamed('lrange'), 'execute');
  const outcomes = [true, false].map((hasClient) => {
    const { machine, replica } = createDatabase();
    replica.wantsResults = hasClient;
    replica.comparesResults = true;
    lrange.mockClear();
    const transaction = [readAll, 'GET list', 'INCR list', 'INCR a'];
    const result = replica.executeNow(bundleOf('INCR a', transaction));
    expect([result.length > 0, lrange.mock.calls.length > 0]).toEqual([hasClient, hasClient]);
    expect(replica.summaries).not.toEqual([]);
    replica.wantsResults = true;
    const next = String(replica.executeNow(bundleOf('INCR a')));
    return [next, replica.summaries, replica.recordedErrors, [...machine.save(1)]];
  });
  expect(outcomes[1]).toEqual(outcomes[0]);
});

test('a transaction is abandoned when its client disconnects', async () => {
  const server = await ServerUnderTest.start();
  const client = await server.client();
  server.replica.pause();
  client.send(Buffer.from('MULTI\r\nINCR a\r\nEXEC\r\n'));
  await client.replies(2);
  expect(server.replica.signals.map((signal) => signal?.aborted)).toEqual([false]);
  await server.close();
  await vi.waitFor(() => expect(server.replica.signals[0]?.aborted).toBe(true));
});

test('costly reads of many clients execute in separate turns of the event loop', async () => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const clients = await Promise.all([1, 2, 3].map(() => server.client()));
  const events: string[] = [];
  vi.spyOn(stateCommandNamed('smembers'), 'execute').mockImplementation((_, __, reply) => {
    events.push('read');
    server.work.ms += 10;
    setImmediate(() => events.push('turn'));
    reply.set(0);
  });
  const calls = clients.map((client) => client.pipeline(['SMEMBERS', 'a'], ['SMEMBERS', 'a']));
  expect((await Promise.all(calls)).flat()).toHaveLength(6);
  expect(events.join()).not.toContain('read,read');
});

test("a script is retried if other bundles have used up the slot's room for replies", () => {
  Object.assign(workLimits, realLimits);
  const database = new Database();
  database.replica.memoryBytesMax = 16 * 2 ** 20; // The room is 24 MiB.
  database.run('SETRANGE', 'large', 12 * 2 ** 20 - 100_000, 'x');
  database.run('SETRANGE', 'job', 999_999, 'x');
  const script = bundleOf("EVAL redis.call('INCR','n');return(redis.call('GET','job')) 0");
  const read = bundleOf('SET x 1', 'GET large');
  const replies = database.replica.executeSlot([read, read, script]);
  expect(Buffer.from(replies[2] ?? []).toString()).toMatch(/^-RSL_OVERLOADED/);
  expect(database.run('EXISTS', 'n')).toBe(0);
  expect(database.replica.executeNow(script).length).toBeGreaterThan(1_000_000);
});
