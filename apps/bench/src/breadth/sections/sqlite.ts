/** A state in SQLite, against the same statements on a plain database. */
import { createRequire } from 'node:module';
import { restoreBackup, type SavedSnapshot } from '@rsl/node';
import type BetterSqlite from 'better-sqlite3';
import { schema, type Sql, sqlCommands, sqlQueries, sqlTable } from '../machines/sql-table.ts';
import { times } from '../machines/rows.ts';
import { fill, type NodeWithClient, patient, start, startWithClient } from '../nodes.ts';
import { importOptional } from '../optional-packages.ts';
import { quote, rsl, script } from '../programs.ts';
import { formatCount, type Section } from '../section.ts';
import { type Meter, once, prepared, repeat, repeatSync, throughJson } from '../timing.ts';

interface Setup extends NodeWithClient<typeof sqlTable> {
  readonly section: Section;
  readonly size: number;
  /** The plain database, and its statements in the form that handlers use. */
  readonly database: BetterSqlite.Database;
  readonly sql: Sql;
  /** The option `store` for a node. */
  readonly store: () => never;
}

export async function run(section: Section): Promise<void> {
  const name = '@rsl/state-sqlite';
  const { SqliteStore } = await importOptional(name, () => import('@rsl/state-sqlite'));
  const database = openDatabase(section.newPath());
  database.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; ${schema}`);
  const store = () => new SqliteStore(section.newPath()) as never;
  const ends = await startWithClient(section, sqlTable, { store });
  const [size, sql] = [section.scaled(50_000), toSql(database)];
  await fill(ends.node.commands.fill, size);
  database.transaction(() => sqlCommands.fill(sql, { from: 0, before: size }))();
  const setup = { ...ends, section, size, database, sql, store };
  // The queries come first, because the two databases get different numbers of updates.
  await measureQueries(setup);
  await measureSnapshots(setup);
  await measureCommands(setup);
}

/** The path of the driver that the store uses. */
function driverPath(): string {
  const store = createRequire(import.meta.url).resolve('@rsl/state-sqlite/package.json');
  return createRequire(store).resolve('better-sqlite3');
}

function openDatabase(file: string): BetterSqlite.Database {
  const Database = createRequire(import.meta.url)(driverPath()) as typeof BetterSqlite;
  return new Database(file);
}

function toSql(database: BetterSqlite.Database): Sql {
  const statements: Record<string, BetterSqlite.Statement> = {};
  const prepare = (text: string) => (statements[text] ??= database.prepare(text));
  return {
    run: (text, ...values) => prepare(text).run(...values).changes,
    get: (text, ...values) => prepare(text).get(...values) as never,
    all: (text, ...values) => prepare(text).all(...values) as never,
  };
}

async function measureQueries({ client, section, size, sql }: Setup): Promise<void> {
  const count = Math.min(size, 1_000);
  for (const [title, name, width] of [
    ['a row by its key', 'row', 256],
    [`${formatCount(count)} rows`, 'page', 1],
    [`GROUP BY over ${formatCount(size)} rows`, 'groups', 1],
    [`${formatCount(count)} SELECTs in one query`, 'sum', 1],
  ] as const) {
    const argumentOf = (n: number): number => (name === 'row' ? (n * 7_919) % size : count);
    await section.measure(`${title}, client`, {
      rsl: repeat((n) => client.queries[name](argumentOf(n), patient), { width }),
      floor: repeatSync((n) => throughJson(sqlQueries[name](sql, argumentOf(n)))),
    });
  }
}

async function measureCommands({ client, database, section, size, sql }: Setup): Promise<void> {
  const range = { from: 0, before: 1_000 };
  await section.measure('1,000 inserts in one command', {
    rsl: repeat(() => client.commands.fill(range, patient)),
    floor: repeatSync(database.transaction(() => sqlCommands.fill(sql, range))),
  });
  const width = 256;
  const updateMany = (n: number) =>
    times(width, (i) => sqlCommands.update(sql, ((n * width + i) * 7_919) % size))[0];
  await section.measure(`an update, ${width} at a time, client`, {
    rsl: repeat((n) => client.commands.update((n * 7_919) % size, patient), { width }),
    floor: repeatSync(database.transaction(updateMany), { count: width }),
  });
}

async function measureSnapshots({ database, node, section, size, sql, store }: Setup) {
  const rows = `${formatCount(size)} rows`;
  const vacuum = repeatSync(() => void database.prepare('VACUUM INTO ?').run(section.newPath()));
  // Without a new slot, a node would keep its last snapshot. No row has the ID -1.
  const save = () => node.commands.update(-1, patient).then(() => node.snapshots.saveNow());
  const isNewest = ({ meta }: SavedSnapshot) => meta.slot === node.status().executedThrough;
  await section.measure(`a snapshot of ${rows} (floor: VACUUM INTO)`, {
    rsl: repeat(save, { observe: isNewest }),
    floor: vacuum,
    expected: true,
  });

  const expected = sqlQueries.groups(sql, 0);
  const load = async (backup: string): Promise<Meter> => {
    const dataDir = section.newPath();
    await restoreBackup({ backup, dataDir });
    const startAndRead = async () => {
      const restored = await start(section, sqlTable, { dataDir, store });
      return restored.queries.row(0, patient).then(() => restored);
    };
    return once(startAndRead, ({ queries }) => queries.groups(0, patient));
  };
  const backUp = async () => (await node.backup(section.newPath(), patient)).location;
  await section.measure(`start from a snapshot of ${rows} (floor: VACUUM INTO)`, {
    rsl: prepared(() => backUp().then(load)),
    floor: vacuum,
    expected,
  });

  const copyInProcess = script(
    section,
    `new (require(${quote(driverPath())}))(${quote(database.name)})
      .prepare('VACUUM INTO ?').run(fs.mkdtempSync(${quote(section.newPath())}) + '/copy')`,
  );
  const [imported, exported] = [section.newPath(), section.newPath()];
  const importArgs = ['import', database.name, '--migration=2', `--to=${imported}`];
  await section.measure(`rsl import of ${rows} (floor: a process with VACUUM INTO)`, {
    rsl: rsl(section, importArgs, async () => (await (await load(imported))(0)).result),
    floor: copyInProcess,
    expected,
  });
  const readExport = () => sqlQueries.groups(toSql(openDatabase(exported)), 0);
  await section.measure(`rsl export --sqlite of ${rows} (floor: a process with VACUUM INTO)`, {
    rsl: prepared(async () =>
      rsl(section, ['export', await backUp(), `--sqlite=${exported}`], readExport),
    ),
    floor: copyInProcess,
    expected,
  });
}
