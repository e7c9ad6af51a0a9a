/** Tests what a stack overflow in a copy does to a node. */
import { log, machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { simulateMachine } from '@rsl/simulator';
import { expect, test } from 'vitest';

const head = 'const recurse = () => recurse() + 1;';
const main = `import { startNode } from '@rsl/node';
  import { machine } from './machine.js';
  const node = await startNode({ machine, dataDir: 'data', log: ${JSON.stringify(log)} });
  console.log(await node.commands.run(0, ${JSON.stringify(patiently)}));
  await node.close();`;

function run(app: TestApp, source: string) {
  app.write({ 'machine.js': source, 'main.js': main });
  return app.exec('main.js');
}

const failureIn = (handler: string) => ({
  stdout: '',
  stderr: expect.stringMatching(
    `${handler} reached a limit.*Maximum call stack size[^]*at recurse \\(.*machine\\.js:1:`,
  ),
});

test('an overflow in a command stops the node, also after a restart', async () => {
  const app = new TestApp();
  const source = machineSource('recurse()', head);
  await expect(run(app, source)).rejects.toMatchObject(failureIn('run'));
  await expect(run(app, machineSource('1'))).rejects.toMatchObject(failureIn('run'));
});

test('an overflow in a migration stops the node, and does not fail the switch', async () => {
  const app = new TestApp();
  await run(app, machineSource('1'));
  const source = machineSource('1', head, 'migrate: { 2: () => void recurse() },');
  await expect(run(app, source)).rejects.toMatchObject(failureIn('migration 2'));
});

test.each([
  ['query', 'queries: { read: () => enter() },'],
  ['schema', "schemas: { read: { '~standard': { validate: () => enter() } } },"],
])('a command does not see what an overflow in a %s has left behind', async (_, fields) => {
  const enter = `import { cache } from '@rsl/node'; const open = cache([]);
    const enter = () => [open.push(1), enter(), open.pop()];`;
  const node = await new TestApp().start(machineSource('open.length', enter, fields));
  await expect(node.queries.read(0, patiently)).rejects.toThrow('Maximum call stack size');
  expect(await node.commands.run(0, patiently)).toBe(0);
});

test('the simulator reports that an overflow stops the replicas', async () => {
  const { machine } = await new TestApp().deploy(machineSource('recurse()', head));
  const options = { seed: 1, command: () => ({ name: 'run' as const }) };
  await expect(simulateMachine(machine, options)).rejects.toThrow(
    /run reached a limit[^]*This stops every replica/,
  );
});
