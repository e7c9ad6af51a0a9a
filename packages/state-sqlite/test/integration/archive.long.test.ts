/** Restores a database to a time, from the archive of a running node. */
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { expect, test } from 'vitest';

const machine = `
import { defineMachine, onDisk } from '@rsl/node';
export const machine = defineMachine({
  module: import.meta.url,
  state: onDisk(),
  migrate: { 2: (db) => db.exec('CREATE TABLE orders (n)') },
  commands: {
    add: (db, n, { slot }) => (db.exec('INSERT INTO orders VALUES (' + n + ')'), slot),
    list: (db) => db.all('SELECT n FROM orders'),
  },
});`;

const main = `
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger as logger, startNode } from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import { machine } from './machine.js';
const [dataDir, address, cli] = process.argv.slice(2);
const store = () => new SqliteStore(dataDir + '/state.sqlite');
const node = await startNode({ id: 1, members: { 1: address }, machine, store, logger, dataDir });
await node.createGroup();
if (cli === undefined) console.log(JSON.stringify(await node.commands.list()));
else {
  await node.commands.add(1);
  await node.snapshots.saveNow();
  const follow = [cli, 'backup', '--follow', '--to=archive', '--address', address];
  const archiver = spawn(process.execPath, follow);
  await node.commands.add(2);
  await sleep(20);
  console.log(JSON.stringify(new Date()));
  await sleep(20);
  const last = await node.commands.add(3);
  const ask = [cli, 'status', '--archive=archive', '--json'];
  const status = () => JSON.parse(String(spawnSync(process.execPath, ask).stdout) || '{}');
  while (!(status().window?.throughSlot >= last)) await sleep(300);
  archiver.kill();
  await once(archiver, 'exit');
}
await node.close();`;

test('a database goes back to a time', async () => {
  const app = new TestApp();
  app.link('node_modules/@rsl/state-sqlite', packagePath('@rsl/state-sqlite'));
  app.write({ 'main.js': main, 'machine.js': machine });
  const exec = async (...args: string[]) => JSON.parse((await app.exec(...args)).stdout);
  const cli = join(packagePath('rsl'), 'dist/production/main.js');
  const address = `127.0.0.1:${await freePort()}`;
  const time = await exec('main.js', 'data', address, cli);
  const source = ['--archive=archive', '--releases=archive/releases', '--store=sqlite'];
  const replayed = await exec(cli, 'replay', ...source, '--at', time, '--to', 'good');
  expect(replayed.unverifiedSlots).toBe(0);
  await exec(cli, 'restore', 'good', '--data', 'restored');
  expect(await exec('main.js', 'restored', address)).toEqual([{ n: 1 }, { n: 2 }]);
}, 120_000);
