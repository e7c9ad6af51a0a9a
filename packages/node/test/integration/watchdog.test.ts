/** The watchdog ends a process that is stuck, and none that is paused, debugged or migrating. */
import { log, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';

const slotTimeoutMs = 1_000;

/** `Reflect.block` stands for native code that blocks without using the processor. */
const sourceOf = (fields = ''): string => `
  import { defineMachine } from '@rsl/node';
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({}),
    commands: { block: (_, how) => Reflect.block(how) },
    queries: { block: (_, how) => Reflect.block(how) },
    ${fields}
  });`;

const main = `
  import { execFileSync } from 'node:child_process';
  import inspector from 'node:inspector';
  import { startNode } from '@rsl/node';
  import { machine } from './machine.js';
  const { kind = 'commands', how, inspect, skip } = JSON.parse(process.argv[2]);
  const { wait } = Atomics;
  let outcome = 'has not blocked';
  const kill = process.kill.bind(process);
  const never = new Int32Array(new SharedArrayBuffer(4));
  Reflect.block = (how) => {
    if (how === 'pause') wait(never, 0, 0, 200), kill(process.pid, 'SIGSTOP');
    else wait(never, 0, 0, how === 'forever' ? Infinity : ${3 * slotTimeoutMs});
    return (outcome = 'done');
  };
  const options = { log: ${JSON.stringify(log)}, slotTimeoutMs: ${slotTimeoutMs}, skip };
  const node = await startNode({ machine, dataDir: 'data', ...options });
  if (inspect) inspector.open(0);
  if (how === 'pause')
    execFileSync('sh', ['-c', \`(sleep 3; kill -CONT \${process.pid}) >/dev/null 2>&1 &\`]);
  console.log(how ? await node[kind].block(how, ${JSON.stringify(patiently)}) : outcome);
  await node.close();`;

function createApp() {
  const app = new TestApp();
  app.write({ 'main.js': main, 'machine.js': sourceOf() });
  return { app, run: (options: object) => app.exec('main.js', JSON.stringify(options)) };
}

const killed = { stderr: expect.stringContaining('killing the process') };

test('a local node that has been killed twice in a slot says how to skip it', async () => {
  const { run } = createApp();
  await expect(run({ how: 'forever' })).rejects.toMatchObject(killed);
  await expect(run({})).rejects.toMatchObject(killed);
  const { stderr } = await run({}).catch((error: { stderr: string }) => error);
  const [, slot] = /ended twice in slot \d+, in block\..* skip: \[(\d+)\]/.exec(stderr) ?? [];
  expect(await run({ skip: [Number(slot)] })).toMatchObject({ stdout: 'has not blocked\n' });
});

test('a query that hangs ends the process, and leaves no marker', async () => {
  const { run } = createApp();
  await expect(run({ kind: 'queries', how: 'forever' })).rejects.toMatchObject(killed);
  expect((await run({})).stderr).not.toContain('unfinished-slot');
});

test('a slot may outlast the time limit, if none of its handlers does', async () => {
  const app = new TestApp();
  // The quick timers raise the quota, so that the slow ones share a slot.
  const source = `
    import { defineMachine, timer } from '@rsl/node';
    export const machine = defineMachine({
      module: import.meta.url,
      state: () => ({ count: 0 }),
      timers: { tick: timer() },
      commands: {
        plan(_, __, { timers }) {
          for (let i = 0; i < 1_000; i += 1) timers.after(100).tick(i < 985 ? 0 : 100);
        },
        tick: (state, ms) => void (Reflect.block(ms), (state.count += 1)),
      },
      queries: { count: (state) => state.count },
    });`;
  const main = `
    import { startNode } from '@rsl/node';
    import { machine } from './machine.js';
    const [{ wait }, never] = [Atomics, new Int32Array(new SharedArrayBuffer(4))];
    Reflect.block = (ms) => void (ms > 0 && wait(never, 0, 0, ms));
    const options = { log: ${JSON.stringify(log)}, slotTimeoutMs: ${slotTimeoutMs} };
    const node = await startNode({ machine, dataDir: 'data', ...options });
    const patiently = ${JSON.stringify(patiently)};
    await node.commands.plan(undefined, patiently);
    while ((await node.queries.count(undefined, patiently)) < 1_000)
      await new Promise((resolve) => setTimeout(resolve, 50));
    console.log('done');
    await node.close();`;
  app.write({ 'main.js': main, 'machine.js': source });
  expect(await app.exec('main.js')).toMatchObject({ stdout: 'done\n' });
});

test('a pause of the process does not count', async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no SIGSTOP');
  expect(await createApp().run({ how: 'pause' })).toMatchObject({ stdout: 'done\n' });
});

test('a slot has no time limit while the inspector is open, nor in its replay', async () => {
  const { run } = createApp();
  expect(await run({ how: 'long', inspect: true })).toMatchObject({ stdout: 'done\n' });
  expect(await run({})).toMatchObject({ stdout: 'done\n' });
});

test('a migration has no time limit', async () => {
  const { app, run } = createApp();
  await run({});
  app.write({ 'machine.js': sourceOf("migrate: { 2: () => void Reflect.block('long') },") });
  expect(await run({})).toMatchObject({ stdout: 'done\n' });
});

test('two stuck groups of a host both wait, and try again only after another restart', async () => {
  const { app } = createApp();
  const members = (await TestGroup.create(1)).members(1);
  const host = `
    import { setTimeout as sleep } from 'node:timers/promises';
    import { startHost } from '@rsl/node';
    import { machine } from './machine.js';
    const { wait } = Atomics;
    Reflect.block = () => wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    const host = await startHost(${JSON.stringify({ id: 1, members, dataDir: 'data', log })});
    for (const group of ['a', 'b']) {
      const node = await host.startNode({ group, machine, slotTimeoutMs: ${slotTimeoutMs} });
      if (node.status().members.length === 0) {
        await node.createGroup();
        await node.commands.block('forever', ${JSON.stringify(patiently)});
      }
      while (!node.status().alarms.some(({ kind }) => kind === 'slot-stuck')) await sleep(10);
    }
    console.log('both wait');
    await host.close();`;
  app.write({ 'host.js': host });
  for (let i = 0; i < 4; i += 1) await expect(app.exec('host.js')).rejects.toMatchObject(killed);
  expect(await app.exec('host.js')).toMatchObject({ stdout: 'both wait\n' });
  await expect(app.exec('host.js')).rejects.toMatchObject(killed);
});
