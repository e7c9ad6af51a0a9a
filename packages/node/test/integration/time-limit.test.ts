/** Tests calls that never end, and sound calls in a failover, on three processes. */
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { hasWatchdogThread } from '@rsl/machine/internal';
import { expect, test } from 'vitest';
import { checkSlowPattern, start } from '../slow-calls.ts';

const tooSlow = { code: 'RSL_TIME_LIMIT' };

test('an endless loop in a query, a watch or a schema leaves all members up', async () => {
  const { client, group, restarts } = await start();
  const { commands, queries, watch } = client;
  const sound = Array.from({ length: 10 }, () => queries.loop('once', patiently));
  await expect(queries.loop('forever', patiently)).rejects.toMatchObject(tooSlow);
  expect(new Set(await Promise.all(sound))).toEqual(new Set(['once']));
  await expect(watch.loop('forever').next()).rejects.toMatchObject(tooSlow);
  await expect(commands.parse('forever', patiently)).rejects.toThrow('the schema of parse ran');
  expect(await commands.parse('once', patiently)).toBe('once');
  expect(Object.values(group.output).join()).toMatch(/machine\.js:4: the query loop ran for more/);
  expect(restarts()).toBe(0);
});

test('a fast loop that turns slow is ended', async () => {
  const app = new TestApp();
  // A package does not poll the limit, so the slow iterations make only 100 polls.
  app.write({
    'node_modules/spin/package.json': '{ "type": "module", "main": "index.js" }',
    'node_modules/spin/index.js': `export function spin() {
      for (const start = process.cpuUsage(); process.cpuUsage(start).user < 20_000; );
    }`,
  });
  const query = 'queries: { read() { for (let i = -100_000; i < 100; i++) if (i >= 0) spin(); } },';
  const { machine } = await app.deploy(machineSource('0', "import { spin } from 'spin';", query));
  const node = await app.startMachine(machine, { queryTimeoutMs: 100 });
  await expect.poll(() => hasWatchdogThread[0], { timeout: patiently.timeoutMs }).toBe(1);
  await expect(node.queries.read(undefined, patiently)).rejects.toMatchObject(tooSlow);
});

test('a slow pattern fails alone, and takes down one member, which returns', () =>
  checkSlowPattern('query', { slotTimeoutMs: 3_000 }));

test('a member that freezes in a query or a watch fails neither', async () => {
  const { client, group } = await start();
  const calls = [client.queries.work('500', patiently), client.watch.work('500', patiently).next()];
  const findWorker = () => group.ids.find((id) => group.output[id]?.includes('working'));
  await expect.poll(findWorker, { interval: 5, timeout: patiently.timeoutMs }).toBeDefined();
  group.children.get(findWorker() as number)?.kill('SIGSTOP');
  expect(await Promise.all(calls)).toEqual(['500', { done: false, value: '500' }]);
});
