/** What an operator, a probe and the other groups of a host see while a member waits at a slot. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pathToFileURL } from 'node:url';
import { adminHandler } from '@rsl/admin';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { log, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { type RslNode, startHost } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';

/** The name makes the message of the alarm as long as a deep path does. */
const spin = 'spin'.repeat(50);
const source = `import { defineMachine } from '@rsl/node';
  function ${spin}() { for (;;); }
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({}),
    commands: { run: () => 'done', hang: (_, isQuick) => isQuick || ${spin}() },
  });`;

const mainOf = (file: string, options: object): string => `import { startHost } from '@rsl/node';
  import { machine } from '${pathToFileURL(file).href}';
  const host = await startHost(${JSON.stringify(options)});
  const node = await host.startNode({ group: 'stuck', machine, slotTimeoutMs: 1_000 });
  if (process.argv[2] === 'first') {
    await node.createGroup();
    // Calls share a slot only once they are known to be quick.
    for (let i = 0; i < 20; i += 1) await node.commands.hang(await node.commands.run());
    await Promise.all([node.commands.run(), node.commands.hang()]);
  }`;

async function serveAdmin(node: RslNode) {
  const server = createServer(adminHandler(node)).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return (path: string) => fetch(origin + path);
}

test('a waiting member is live, is not ready, says why, and lets other groups run', async () => {
  const app = new TestApp();
  const { file, machine } = await app.deploy(source);
  const members = (await TestGroup.create(1)).members(1);
  const options = { id: 1, members, dataDir: app.dataDir, log };
  app.write({ 'main.js': mainOf(file, options) });
  for (const run of ['first', 'second'])
    await expect(app.exec('main.js', run)).rejects.toThrow('killing the process');

  const host = await startHost({ ...options, logger: app.logger });
  onTestFinished(() => host.close());
  onTestFinished(() => void (process.exitCode = undefined));
  const stuck = await host.startNode({ group: 'stuck', machine });
  const other = await host.startNode({ group: 'other', machine });
  await other.createGroup();
  expect(await other.commands.run(undefined, patiently)).toBe('done');

  const get = await serveAdmin(stuck as never);
  expect([(await get('/livez')).status, (await get('/readyz')).status]).toEqual([200, 503]);
  const message = /slot \d+, in hang, at spin.*more memory.*run `rsl skip`, and then deploy a fix/;
  expect(await (await get('/api/dashboard')).text()).toMatch(message);
  expect(await (await get('/metrics')).text()).toMatch(/^rsl_alarms\{.*"slot-stuck".*\} 1$/m);
  const at = [`--address=${members[1]}`, '--group=stuck'];
  expect(await rsl('status', ...at)).toMatch(message);

  expect(await rsl('skip', ...at)).toContain('(1 of run, 1 of hang)');
  const polling = { timeout: patiently.timeoutMs };
  await expect.poll(() => stuck.commands.run(), polling).toBe('done');
  await expect.poll(async () => (await get('/readyz')).status, polling).toBe(200);
  expect(await rsl('unblock', 'hang', ...at)).toMatch(/^Unblocked hang: its calls since slot/);
  await expect(rsl('unblock', 'hang', ...at)).rejects.toThrow('the blocked ones are: none');
});
