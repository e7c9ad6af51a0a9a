/** Tests `startNode` without `id` and `members`, and the machines that are only for tests. */
import fs from 'node:fs';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { connect, defineMachine, type NodeOptions, startNode } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';

const machine = defineMachine({ state: () => ({}), commands: { ping: () => 'pong' } });
const optionsOf = ({ dataDir, logger }: TestApp) => ({ machine, dataDir, log, logger });
const asMember = async () => ({ id: 1, members: { 1: `127.0.0.1:${await freePort()}` } });

test('a local node creates its group, and listens only if it is asked to', async () => {
  const app = new TestApp();
  const first = await startNode(optionsOf(app));
  onTestFinished(() => first.close());
  expect(await first.commands.ping()).toBe('pong');
  expect(first.clients).toBeUndefined();
  await first.close();
  const listen = `127.0.0.1:${await freePort()}`;
  const second = await startNode({ ...optionsOf(app), listen });
  onTestFinished(() => second.close());
  const client = connect<typeof machine>({ addresses: [listen] });
  onTestFinished(() => client.close());
  expect(await client.commands.ping()).toBe('pong');
  expect(app.warnings.join()).not.toMatch(/members|(a|this) member|ignoring/);
  await expect(startNode({ ...optionsOf(new TestApp()), listen })).rejects.toMatchObject({
    code: 'RSL_LISTEN_FAILED',
  });
});

test('a local node refuses to change its members', async () => {
  const node = await startNode(optionsOf(new TestApp()));
  onTestFinished(() => node.close());
  const refusal = { code: 'RSL_INVALID_OPTION', message: expect.stringContaining('restoreBackup') };
  await expect(node.members.move({ 1: '127.0.0.1:1' })).rejects.toMatchObject(refusal);
  await expect(node.members.add({ 2: '127.0.0.1:2' })).rejects.toMatchObject(refusal);
});

test('a local node refuses a copy of its directory, on which it could never vote', async () => {
  const options = optionsOf(new TestApp());
  await (await startNode(options)).close();
  const dataDir = `${options.dataDir}-copy`;
  const filter = (file: string): boolean => !fs.statSync(file).isSocket();
  fs.cpSync(options.dataDir, dataDir, { recursive: true, filter });
  const refusal = { code: 'RSL_WRONG_STORE', message: expect.stringContaining('rsl recover') };
  await expect(startNode({ ...options, dataDir })).rejects.toMatchObject(refusal);
  await expect(startNode({ ...options, dataDir })).rejects.toMatchObject(refusal);
});

test('a local node refuses the directory of a member, even one without a group', async () => {
  const options = optionsOf(new TestApp());
  await (await startNode({ ...options, ...(await asMember()) })).close();
  await expect(startNode(options)).rejects.toMatchObject({
    code: 'RSL_WRONG_STORE',
    message: expect.stringContaining('pass them again'),
  });
});

test('a member refuses the directory of a local node', async () => {
  const options = optionsOf(new TestApp());
  await (await startNode(options)).close();
  await expect(startNode({ ...options, ...(await asMember()) })).rejects.toMatchObject({
    code: 'RSL_WRONG_STORE',
    message: expect.stringContaining('restoreBackup'),
  });
});

test.each([
  ['members', { id: 1 }],
  ['id', { members: { 1: '127.0.0.1:1' } }],
  ['transport', { transport: {} }],
  ['machine', { id: 1, members: { 1: '127.0.0.1:1', 2: 'db2:1' } }],
  ['machine', { listen: '0.0.0.0:1', allowPlaintext: true }],
])('%s is refused with %j', async (option, given) => {
  const app = new TestApp();
  const options = { ...optionsOf(app), ...given } as NodeOptions;
  await expect(startNode(options)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION', option });
  expect(fs.existsSync(app.dataDir)).toBe(false);
});

test('a local node whose migration fails serves the earlier release, and says why', async () => {
  const app = new TestApp();
  await app.runOnce(machineSource('1'));
  const failing = machineSource('2', '', "migrate: { 2() { throw new Error('bad data'); } },");
  expect((await app.runOnce(failing)).values).toEqual([1, 1]);
  expect((await app.runOnce(failing)).values).toEqual([1, 1, 1]);
  expect(app.warnings.join()).toContain('bad data');
  expect(app.warnings.filter((text) => text.includes('code is not in use'))).toHaveLength(2);
});

test('a local node that is older than its data serves the later release, and says so', async () => {
  const app = new TestApp();
  await app.runOnce(machineSource('2', '', 'migrate: { 2() {} },'));
  expect((await app.runOnce(machineSource('1'))).values).toEqual([2, 2]);
  expect(app.warnings.join()).toContain('code is not in use');
});
