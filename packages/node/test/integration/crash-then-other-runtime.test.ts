/** A single node that is killed right after an answer does not start with another result. */
import { log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';

const main = `
const [zone, action, acceptMismatchAt] = process.argv.slice(2);
process.env.TZ = zone;
const { startNode } = await import('@rsl/node');
const { machine } = await import('./machine.js');
const accept = acceptMismatchAt ? { acceptMismatchAt: Number(acceptMismatchAt) } : {};
const node = await startNode({ machine, dataDir: 'data', log: ${JSON.stringify(log)}, ...accept });
const patiently = { timeoutMs: 100_000 };
if (action === 'write') {
  for (let i = 0; i < 3; i += 1) await node.commands.run(i === 2, patiently);
  process.kill(process.pid, 'SIGKILL');
}
console.log(JSON.stringify(await node.queries.read(undefined, patiently)));
await node.close();`;

const source = machineSource('argument ? new Date(0).getHours() : 0');

test.each([
  ['with a module', source],
  ['without a module', source.replace('module: import.meta.url,', '')],
])('%s, the start in another time zone is refused', async (_, machine) => {
  const app = new TestApp();
  app.write({ 'main.js': main, 'machine.js': machine });
  await expect(app.exec('main.js', 'UTC', 'write')).rejects.toMatchObject({ signal: 'SIGKILL' });
  const { stderr } = await app.exec('main.js', 'Asia/Tokyo', 'read').catch((error) => error);
  expect(stderr).toMatch(/originally ran on .*time zone UTC.*now runs on .*Asia\/Tokyo/);
  expect((await app.exec('main.js', 'UTC', 'read')).stdout).toBe('[0,0,0]\n');
});

test('an operator can accept the other results', async () => {
  const app = new TestApp();
  app.write({ 'main.js': main, 'machine.js': source });
  await expect(app.exec('main.js', 'UTC', 'write')).rejects.toMatchObject({ signal: 'SIGKILL' });
  const { stderr } = await app.exec('main.js', 'Asia/Tokyo', 'read').catch((error) => error);
  const [, slot = ''] = /replaying slot (\d+)/.exec(stderr) ?? [];
  expect((await app.exec('main.js', 'Asia/Tokyo', 'read', slot)).stdout).toBe('[0,0,9]\n');
  expect((await app.exec('main.js', 'Asia/Tokyo', 'read')).stdout).toBe('[0,0,9]\n');
});
