/** Follows the guide's steps to undo a migration of a database, with a node's real files. */
import fs from 'node:fs';
import { join } from 'node:path';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { expect, test } from 'vitest';

const machineSource = (migrations: readonly string[]): string => `
import { defineMachine, onDisk } from '@rsl/node';
export const machine = defineMachine({
  module: import.meta.url,
  state: onDisk(),
  migrate: { ${migrations.map((sql, i) => `${i + 2}: (db) => db.exec(\`${sql}\`)`).join()} },
  commands: { run: (db, sql) => (db.exec(sql), db.all('SELECT user FROM orders')) },
});`;

const main = `
import { silentLogger as logger, startNode } from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import { machine } from './machine.js';
const store = () => new SqliteStore('data/state.sqlite');
const log = { segmentBytes: 256 * 1024 };
const node = await startNode({ machine, store, log, logger, dataDir: 'data' });
if (process.argv[3] === 'true') await node.snapshots.saveNow();
console.log(JSON.stringify(await node.commands.run(process.argv[2])));
await node.close();`;

const create = `CREATE TABLE users (id INTEGER PRIMARY KEY); INSERT INTO users VALUES (1), (2);
  CREATE TABLE orders (user REFERENCES users ON DELETE CASCADE)`;
const rebuild = `CREATE TABLE copy (id INTEGER PRIMARY KEY); INSERT INTO copy SELECT * FROM users;
  DROP TABLE users; ALTER TABLE copy RENAME TO users`;

test.each([true, false])('a migration can be undone (from a snapshot: %s)', async (hasSnapshot) => {
  const app = new TestApp();
  app.link('node_modules/@rsl/state-sqlite', packagePath('@rsl/state-sqlite'));
  const exec = async (...args: string[]) => JSON.parse((await app.exec(...args)).stdout);
  const cli = join(packagePath('rsl'), 'dist/production/main.js');
  const replay = (...args: string[]) =>
    exec(cli, 'replay', '--data', 'data', '--store', 'sqlite', ...args);
  const run = (migrations: string[], sql: string, savesFirst = true) => {
    app.write({ 'main.js': main, 'machine.js': machineSource(migrations) });
    return exec('main.js', sql, String(savesFirst));
  };
  await run([create], 'INSERT INTO orders VALUES (1), (2)', hasSnapshot);
  for (let i = 0; i < 3; i += 1)
    expect(await run([create, 'DELETE FROM orders'], 'SELECT 1')).toEqual([]);

  const through = String((await replay()).migrationSlot - 1);
  const { from } = await replay('--through', through, '--to', 'good');
  expect(from > 0).toBe(hasSnapshot);
  fs.rmSync(app.dataDir, { recursive: true });
  await exec(cli, 'restore', 'good', '--data', 'data');
  // Foreign keys are off in both rebuilds, and on again for the command.
  const orders = await run([create, rebuild, rebuild], 'DELETE FROM users WHERE id = 1');
  expect(orders).toEqual([{ user: 2 }]);
});
