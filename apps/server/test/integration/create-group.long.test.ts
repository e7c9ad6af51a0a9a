/** Tests that `rsl-server create-group` creates a group, and that nothing else does. */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { expect, onTestFinished, test } from 'vitest';
import { ServerGroup } from '../server-group.ts';

async function setUp(...ids: number[]): Promise<ServerGroup> {
  const group = await ServerGroup.create(ids);
  onTestFinished(() => group.destroy());
  return group;
}

async function call(group: ServerGroup, id: number, ...args: string[]): Promise<unknown> {
  const client = await group.connect(id);
  return client.call(...args).finally(() => client.close());
}

test('a wiped server that lists only itself waits until its grown group is back', async () => {
  const group = await setUp(1, 2, 3);
  const startFirst = () => group.start(1, '--members', group.formatMembers(1));
  await startFirst().createGroup();
  expect(await call(group, 1, 'SET', 'lock', 'a')).toBe('OK');
  for (const id of [2, 3]) await group.join(id, 1);
  const added = await group.runCli(1, 'members', 'add', group.formatMembers(2, 3));
  expect(added).toMatchObject({ exitCode: 0 });
  await group.stop(1);
  rmSync(group.dataDirectory(1), { recursive: true });

  for (const id of [2, 3]) group.server(id).signal('SIGSTOP');
  const { msg } = await startFirst().waitForEvent('waiting');
  expect(msg).toMatch(/^waiting for a group.*`rsl create-group`/);
  for (const id of [2, 3]) group.server(id).signal('SIGCONT');
  expect(await call(group, 1, 'SET', 'lock', 'b', 'NX')).toBe(null);
  expect(await call(group, 1, 'GET', 'lock')).toBe('a');
});

test('create-group waits for a server that is not listening yet, even behind a proxy', async () => {
  const group = await setUp(1);
  const port = await freePort();
  const address = `127.0.0.1:${port}`;
  const proxy = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  const creation = new ServerProcess('create-group', '--address', address);
  await once(proxy, 'connection');
  await once(proxy.close(), 'close');
  group.start(1, '--members', `1=${address}`, '--listen', address);
  expect(await creation.waitForStderr()).toBe('');
  expect(JSON.parse(creation.output)).toEqual({ outcome: 'created', members: [1] });
});

test('create-group fails with the reason if no server appears within its timeout', async () => {
  const address = ['--address', `127.0.0.1:${await freePort()}`];
  const creation = new ServerProcess('create-group', '--timeout', '1', ...address);
  expect(await creation.waitForStderr()).toContain('ECONNREFUSED');
  expect(await creation.exitCode).toBe(1);
});

test('create-group changes nothing on a server that has restarted with its group', async () => {
  const group = await setUp(1, 2);
  await group.createGroup(1);
  await group.stop(1);
  group.start(1, '--members', group.formatMembers(1));
  const repeated = await group.runCli(1, 'create-group');
  expect(JSON.parse(repeated.output)).toEqual({ outcome: 'already-exists', members: [1] });
  await group.stop(1);
  group.start(1, '--members', group.formatMembers(1, 2));
  const other = await group.runCli(1, 'create-group');
  expect(other.stderr).toContain('the group exists with members 1, not 1, 2');
});
