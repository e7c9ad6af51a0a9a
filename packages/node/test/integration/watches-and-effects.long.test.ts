/** Watches and side effects on real nodes, and how streams end when a node stops. */
import { execFile } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { storedCounter, storeWith } from '@rsl/fixtures/node/counter-store.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test } from 'vitest';
import {
  connect,
  type EffectsOf,
  type NodeOptions,
  restoreBackup,
  type RslNode,
} from '../../src/index.ts';
import { mailer } from '../mailer.ts';

const effects: EffectsOf<typeof mailer> = {
  send: (text, { commands, id }) => commands.confirm(`${text} ${id}`, patiently),
};

async function start(group: TestGroup, options: Partial<NodeOptions<typeof mailer>> = {}) {
  const started = await group.start(1, [1], { machine: mailer, effects, ...options } as never);
  const node = started as unknown as RslNode<typeof mailer>;
  await node.createGroup();
  return node;
}

function connectTo(group: TestGroup) {
  const client = connect<typeof mailer>({ addresses: [group.address(1)] });
  onTestFinished(() => client.close());
  return client;
}

async function firstReceiptOf(watch: AsyncIterable<string[]>): Promise<string | undefined> {
  for await (const [receipt] of watch) if (receipt !== undefined) return receipt;
  return undefined;
}

async function endOf(stream: AsyncIterable<unknown>): Promise<string> {
  try {
    for await (const _ of stream);
    return 'done';
  } catch (error) {
    return (error as { code: string }).code;
  }
}

test.each([
  ['the same thread', {}],
  ['a worker thread', { isolation: 'thread' } as const],
])('with consensus on %s, watchers see the command of an effect', async (_, options) => {
  const group = await TestGroup.create(1);
  const node = await start(group, options);
  const client = connectTo(group);
  const watches = [node, client].map(({ watch }) => watch.receipts(undefined, patiently));
  for (const watch of watches) expect((await watch.next()).value).toEqual([]);
  await client.commands.send('hello', patiently);
  const receipt = expect.stringMatching(/^hello [\da-z.-]+$/);
  expect(await Promise.all(watches.map(firstReceiptOf))).toEqual([receipt, receipt]);
  await expect.poll(() => node.status().effects).toMatchObject([{ name: 'send', pending: 0 }]);
});

test('a restore keeps a pending effect and its ID, and ends the watches of clients', async () => {
  const group = await TestGroup.create(1);
  const events = new EventEmitter();
  const attempted = once(events, 'attempt');
  const send: (typeof effects)['send'] = (_, { id }) => {
    events.emit('attempt', id);
    throw new Error('the mail server is down');
  };
  const node = await start(group, { effects: { send } });
  await node.commands.send('hello', patiently);
  const [id] = await attempted;
  const backup = join(group.folder, 'backup');
  await node.backup(backup, patiently);
  await node.commands.confirm('lost by the restore', patiently);
  const client = connectTo(group);
  const watch = client.watch.receipts(undefined, patiently);
  expect((await watch.next()).value).toEqual(['lost by the restore']);
  await node.close();

  const dataDir = join(group.folder, 'restored');
  await restoreBackup({ dataDir, backup });
  await start(group, { dataDir });
  await expect(watch.next()).rejects.toMatchObject({
    code: 'RSL_QUERY_FAILED',
    message: expect.stringContaining('restored from a backup'),
  });
  expect(await firstReceiptOf(client.watch.receipts(undefined, patiently))).toBe(`hello ${id}`);
});

test('a `close` with a wrong option leaves effects, clients and backups working', async () => {
  const group = await TestGroup.create(1);
  const node = await start(group);
  for (const options of [{ force: true }, { transfer: 'no' }] as never[])
    await expect(node.close(options)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
  await node.backup(join(group.folder, 'backup'), patiently);
  const { commands, watch } = connectTo(group);
  await commands.send('hello', patiently);
  expect(await firstReceiptOf(watch.receipts(undefined, patiently))).toMatch(/^hello/);
});

test.each([
  ['a close', 'done'],
  ['a failure', 'RSL_CLOSED'],
])('after %s, open and new streams and watches end with %s', async (cause, end) => {
  const options = { machine: storedCounter, store: storeWith(), effects: undefined };
  const started = await start(await TestGroup.create(1), options as never);
  const node = started as unknown as RslNode<typeof storedCounter>;
  const open = () => [node.executed(), node.watch.total(undefined, patiently)].map(endOf);
  const ends = open();
  await node.commands.add(1, patiently);
  if (cause === 'a close') await node.close();
  else await Promise.allSettled([once(node as never, 'error'), node.commands.fail()]);
  expect(await Promise.all(ends)).toEqual([end, end]);
  expect(await Promise.all(open())).toEqual([end, end]);
});

test('loops that reopen streams block neither `close` nor the exit', async ({ signal }) => {
  const program = fileURLToPath(new URL('../reopening-process.ts', import.meta.url));
  const { dataDir, log, members } = (await TestGroup.create(1)).options(1, [1]);
  const args = [...process.execArgv, program, JSON.stringify({ id: 1, members, dataDir, log })];
  const { stdout } = await promisify(execFile)(process.execPath, args, { signal });
  expect(stdout).toBe('closed\n');
});
