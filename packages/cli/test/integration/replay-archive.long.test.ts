/** Goes back in time, and replays fixed code, with the built command line and real files. */
import fs from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { expect, test } from 'vitest';

const cli = join(packagePath('rsl'), 'dist/production/main.js');
const machineSource = (factor: number, migrate = ''): string => `
import { defineMachine } from '@rsl/node';
export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({ cents: 0 }),
  migrate: { ${migrate} },
  commands: { charge: (state, n, { slot }) => ((state.cents += n * ${factor}), slot) },
});`;

/** Charges twice beside an archiver, and prints the slot of the first call and a time after it. */
const main = `
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger as logger, startNode } from '@rsl/node';
import { machine } from './machine.js';
const [cli, address, dataDir, to] = process.argv.slice(2);
const isNew = !existsSync(dataDir + '/log');
const node = await startNode({ id: 1, members: { 1: address }, machine, logger, dataDir });
if (isNew) await node.createGroup();
const follow = [cli, 'backup', '--follow', '--to', to, '--address', address];
const archiver = spawn(process.execPath, follow);
const slot = await node.commands.charge(1);
await sleep(20);
const time = new Date().toISOString();
await sleep(20);
const last = await node.commands.charge(2);
const status = () => spawnSync(process.execPath, [cli, 'status', '--archive', to, '--json']).stdout;
while (!(JSON.parse(String(status()) || '{}').window?.throughSlot >= last)) await sleep(300);
archiver.kill();
await once(archiver, 'exit');
await node.close();
console.log(JSON.stringify({ slot, time }));`;

async function createApp() {
  const app = new TestApp();
  const address = `127.0.0.1:${await freePort()}`;
  const json = async (...args: string[]) => JSON.parse((await app.exec(...args)).stdout);
  const rsl = (line: string) =>
    app.exec(cli, ...line.split(' ')).then(
      (result) => ({ ...result, code: 0 }),
      (error) => ({ code: error.code, stdout: error.stdout, stderr: error.stderr }),
    );
  let count = 0;
  const run = (code: string, dataDir = 'data', archive = 'archive') => {
    app.write({ 'main.js': main, 'machine.js': code });
    return json('main.js', cli, address, dataDir, archive);
  };
  const replay = async (flags: string, to = `backup-${(count += 1)}`) => {
    const { stderr } = await app.exec(cli, 'replay', ...flags.split(' '), '--to', to);
    return { cents: (await json(cli, 'export', to)).state.cents, stderr };
  };
  return { app, rsl, run, replay };
}

const source = '--archive archive --releases archive/releases';
const refusal = (code: number, text: string) => ({ code, stderr: expect.stringContaining(text) });

test('an archive restores a time, and so does the archive of the restored group', async () => {
  const { app, replay, rsl, run } = await createApp();
  const { time } = await run(machineSource(100));
  await run(machineSource(1_000, '2: (state) => void (state.cents += 5)'));
  expect((await replay(source)).cents).toBe(3_305);
  expect((await replay(`${source} --at ${time}`, 'before')).cents).toBe(100);
  expect(await rsl(`replay ${source} --at ${time.slice(0, -1)}`)).toMatchObject(
    refusal(2, 'no zone'),
  );
  expect(await rsl('replay --archive archive')).toMatchObject(refusal(2, 'pass --releases'));
  const restoring = await rsl('restore archive/snapshots --data wrong');
  expect(restoring).toMatchObject(refusal(2, 'rsl replay --archive'));

  await app.exec(cli, 'restore', 'before', '--data', 'restored');
  const again = await run(machineSource(10), 'restored', 'second');
  const second = '--archive second --releases second/releases';
  expect((await replay(`${second} --at ${again.time}`, 'last')).cents).toBe(110);
  const { stdout } = await app.exec(cli, 'restore', 'last', '--data', 'third');
  expect(JSON.parse(stdout).slot).toBeGreaterThan(2 * 10 ** 12);

  expect(await rsl('status --archive archive --max-lag 1')).toMatchObject({ code: 3 });
  const releases = join(app.folder, 'archive/releases');
  for (const name of fs.readdirSync(releases)) {
    const text = fs.readFileSync(join(releases, name));
    fs.truncateSync(join(releases, name), 100);
    const damaged = { code: 1, stdout: expect.stringContaining(name) };
    expect(await rsl('status --archive archive')).toMatchObject(damaged);
    expect(await rsl(`replay ${source} --start-through 0`)).toMatchObject(refusal(1, name));
    fs.writeFileSync(join(releases, name), text);
  }
}, 240_000);

const notifying = (body: string): string => `
import { defineMachine, effect } from '@rsl/node';
export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({}),
  effects: { notify: effect() },
  commands: { charge(_, n, { effects }) { ${body} } },
});`;

const deliverBoth = `
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger as logger, startNode } from '@rsl/node';
import { machine } from './machine.js';
const node = await startNode({ machine, logger, dataDir: 'data', effects: { async notify() {} } });
for (const n of [1, 2]) await node.commands.charge(n);
while (node.status().effects[0].pending > 0) await sleep(20);
await node.commands.charge(0);
await node.close();`;

test('forced code leaves pending only the effects that were never delivered', async () => {
  const { app, rsl } = await createApp();
  app.write({
    'main.js': deliverBoth,
    'machine.js': notifying('if (n > 0) effects.notify(n);'),
    'fixed.js': notifying('if (n > 0) effects.notify(-n), effects.notify(n);'),
  });
  await app.exec('main.js');
  const force = 'replay --data data --machine fixed.js --use-machine';
  expect(await rsl(`${force} --to fixed`)).toMatchObject({ code: 0 });
  const { work } = JSON.parse((await rsl('export fixed')).stdout);
  expect(work).toMatchObject([{ args: -1 }, { args: -2 }]);

  fs.rmSync(join(app.folder, 'data/releases'), { recursive: true });
  const { code, stderr } = await rsl(force);
  expect({ code, stderr }).toMatchObject(refusal(1, 'needs the original code'));
  const override = /--accept-mismatch-at \d+/.exec(stderr)?.[0];
  expect(await rsl(`${force} ${override}`)).toMatchObject({ code: 0 });
  expect(await rsl('replay --data data --machine machine.js --use-machine')).toMatchObject({
    code: 0,
  });
}, 240_000);

test('a replay names its code, forces it on request, and skips no executed slot', async () => {
  const { app, replay, rsl, run } = await createApp();
  const { slot } = await run(machineSource(100));
  const migration = '2: () => {}';
  app.write({ 'fixed.js': machineSource(1), 'migrated.js': machineSource(1, migration) });
  for (const from of [source, '--data data']) {
    const stored = { cents: 300, stderr: expect.stringContaining('stored copy of release') };
    expect(await replay(`${from} --machine fixed.js --start-through 0`)).toEqual(stored);
    expect((await replay(`${from} --machine fixed.js --use-machine`)).cents).toBe(3);
    const forced = await rsl(`replay ${from} --machine migrated.js --use-machine`);
    expect(forced).toMatchObject(refusal(2, 'across a migration'));
  }
  const skip = `--skip-slot ${slot} --accept-mismatch-at ${slot}`;
  for (const command of [
    `replay ${source}`,
    'replay --data data',
    'recover --data data --to new --yes',
  ])
    expect(await rsl(`${command} ${skip}`), command).toMatchObject(refusal(2, '--without'));

  await run(machineSource(100, migration));
  const across = await rsl(`replay ${source} --machine fixed.js --use-machine --start-through 0`);
  expect(across).toMatchObject(refusal(2, 'across a migration'));
}, 240_000);
