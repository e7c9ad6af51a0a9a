/** A loop stops three supervised processes whose state is in SQLite. */
import { skipAndDeploy } from '@rsl/fixtures/node/stuck-slot.ts';
import { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { expect, test } from 'vitest';

const sqliteSource = `
  import { defineMachine, onDisk } from '@rsl/node';
  import { work } from './work.js';
  export const machine = defineMachine({
    module: import.meta.url,
    state: onDisk(),
    migrate: { 2: (db) => db.exec('CREATE TABLE added (n); CREATE TABLE packed (n)') },
    commands: {
      add: (db, n) => (db.run('INSERT INTO added VALUES (?)', n), n),
      pack(db, n) {
        db.run('INSERT INTO packed VALUES (?)', n);
        work(n);
        return db.get('SELECT count(*) AS n FROM packed').n;
      },
    },
    queries: {
      added: (db) => db.all('SELECT n FROM added').map(({ n }) => n),
      packed: (db) => db.get('SELECT count(*) AS n FROM packed').n,
    },
  });`;

test('one `rsl skip` and a deploy end it, and the slot leaves no row', async () => {
  const group = await SupervisedGroup.create();
  group.app.link('node_modules/@rsl/state-sqlite', packagePath('@rsl/state-sqlite'));
  group.app.write({
    'machine.js': sqliteSource,
    'work.js': 'export function work(n) { while (n === 1); }',
    'options.js': `import { SqliteStore } from '@rsl/state-sqlite';
        export default ({ dataDir }) => ({ store: () => new SqliteStore(dataDir + '/db') });`,
  });
  await group.start({ slotTimeoutMs: 2_000 });
  const queries = await skipAndDeploy(group, 'pack');
  expect(await queries['packed']?.()).toBe(2);
}, 600_000);
