/** A node refuses every database that is not its own, and leaves it as it was. */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { restoreBackup, silentLogger, startNode } from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import Database from 'better-sqlite3';
import getPort from 'get-port';
import { expect, onTestFinished, test } from 'vitest';
import { createFolder, machine } from '../fixture.ts';

const patiently = { timeoutMs: 60_000 };
const log = { sync: 'none', segmentBytes: 256 * 1024 } as const;
/** A sole member then elects itself at once. */
const timings = { heartbeatMs: 10, electionTimeoutMsMin: 100 };
const newFile = (): string => join(createFolder(), 'state.sqlite');
const rowsOf = (text: string) => ['CREATE TABLE t (a)', `INSERT INTO t VALUES ('${text}')`];
const select = 'SELECT a FROM t';

/** Returns a function that starts the only member of a group on a database. */
async function createMember({ dataDir = createFolder(), group = 'default', id = 1 } = {}) {
  const members = { [id]: `127.0.0.1:${await getPort()}` };
  return async (file: string) => {
    const store = () => new SqliteStore(file);
    const options = { machine, store, log, id, group, members, dataDir, logger: silentLogger };
    const node = await startNode({ ...options, timings, isolation: 'inline' });
    onTestFinished(() => node.close());
    if (node.status().configuration === 0) await node.createGroup(patiently);
    return node;
  };
}

async function runOther(file: string, options = {}) {
  const node = await (await createMember(options))(file);
  await node.commands.run(rowsOf('foreign'), patiently);
  return node;
}

/** Copies the files of an open database, which gives what a crash would leave. */
function copyFiles(from: string, to: string, suffixes: string[]): void {
  for (const suffix of ['', ...suffixes]) fs.copyFileSync(from + suffix, to + suffix);
}

function crashProgram(file: string, sql: string, suffixes: string[]): void {
  const db = new Database(newFile()).exec(sql);
  copyFiles(db.name, file, suffixes);
  db.close();
}

const describeFolder = (folder: string) =>
  fs.readdirSync(folder).map((name) => {
    const path = join(folder, name);
    const { mode, mtimeMs, nlink } = fs.statSync(path);
    return { name, mode, mtimeMs, nlink, bytes: fs.readFileSync(path, 'base64') };
  });

const table = rowsOf('foreign').join(';');
const inWal = `PRAGMA journal_mode = WAL; ${table}`;
const write = (file: string, sql: string) => new Database(file).exec(sql).close();
const notWritten = /no node has written.*path of a new file/;
const notDatabase = /SQLITE_NOTADB.*path of a new file/;
const otherLog = /another log of member 1.*move them away/;

const foreignFiles: [string, RegExp, (file: string) => unknown][] = [
  ["another program's database", notWritten, (file) => write(file, table)],
  ['one in WAL mode', notWritten, (file) => write(file, inWal)],
  ['one with a hot WAL', notWritten, (file) => crashProgram(file, inWal, ['-wal', '-shm'])],
  ['one with a hot WAL and no -shm', notWritten, (file) => crashProgram(file, inWal, ['-wal'])],
  [
    'one with a hot journal',
    notWritten,
    (file) => {
      const spill = 'PRAGMA cache_size = 1; BEGIN; INSERT INTO t VALUES (zeroblob(100000))';
      crashProgram(file, `${table}; ${spill}`, ['-journal']);
    },
  ],
  ['one with only a version', notWritten, (file) => write(file, 'PRAGMA user_version = 7')],
  ['a text file', notDatabase, (file) => fs.writeFileSync(file, 'no database\n')],
  ['a file of one byte', notDatabase, (file) => fs.writeFileSync(file, '1')],
  [
    'the result of `rsl export`',
    notWritten,
    async (file) => {
      const store = new SqliteStore(file);
      store.open();
      store.commit({ slot: 3, version: 1, history: 'export' });
      await store.close();
    },
  ],
  [
    "another member's database",
    /belongs to member 2.*move them away/,
    async (file) => (await runOther(file, { id: 2 })).close(),
  ],
  [
    "another group's",
    /of the group "shop".*move them away/,
    async (file) => (await runOther(file, { group: 'shop' })).close(),
  ],
  ['that of a group of the same name', otherLog, async (file) => (await runOther(file)).close()],
  [
    "a copy of a running member's",
    otherLog,
    async (file) => {
      const original = newFile();
      const node = await runOther(original);
      copyFiles(original, file, ['-wal', '-shm']);
      await node.close();
    },
  ],
];

test.each(foreignFiles)('%s is refused unchanged, until it is moved', async (_, advice, create) => {
  const [file, start] = [newFile(), await createMember()];
  await create(file);
  const before = describeFolder(dirname(file));
  await expect(start(file)).rejects.toThrow(advice);
  expect(describeFolder(dirname(file))).toEqual(before);
  fs.renameSync(dirname(file), join(createFolder(), 'away'));
  await start(file);
});

test("a member's snapshot replaces no other database, and rebuilds its own", async () => {
  const [ofProgram, ofGroup, start] = [newFile(), newFile(), await createMember()];
  const first = await start(newFile());
  await first.commands.run(rowsOf('own'), patiently);
  await first.snapshots.saveNow();
  await first.close();
  write(ofProgram, table);
  await (await runOther(ofGroup)).close();
  for (const file of [ofProgram, ofGroup]) {
    const before = describeFolder(dirname(file));
    await expect(start(file)).rejects.toMatchObject({ code: 'RSL_WRONG_STATE' });
    expect(describeFolder(dirname(file))).toEqual(before);
  }
  expect(await (await start(newFile())).queries.all(select, patiently)).toEqual([{ a: 'own' }]);
});

test('a member goes on while another is refused its database', async () => {
  const file = newFile();
  const running = await runOther(file);
  await expect((await createMember({ id: 2 }))(file)).rejects.toThrow('belongs to member 1');
  await running.commands.run(['DELETE FROM t'], patiently);
  expect(await running.queries.all(select, patiently)).toEqual([]);
});

test('a member uses an empty database, and its own after a crash at another path', async () => {
  const [file, moved, start] = [newFile(), newFile(), await createMember()];
  write(file, 'CREATE TABLE t (a); DROP TABLE t');
  const node = await start(file);
  await node.commands.run(rowsOf('own'), patiently);
  copyFiles(file, moved, ['-wal', '-shm']);
  await node.close();
  expect(await (await start(moved)).queries.all(select, patiently)).toEqual([{ a: 'own' }]);
  expect(fs.readdirSync(dirname(moved))).toHaveLength(3);
});

test('a database without an owner gets one from its member, and from no other', async () => {
  const [file, start] = [newFile(), await createMember()];
  const first = await start(file);
  await first.commands.run(rowsOf('own'), patiently);
  await first.close();
  write(file, 'DELETE FROM _rsl_position WHERE id = 2');
  const before = describeFolder(dirname(file));
  const startOther = await createMember({ group: 'shop' });
  await expect(startOther(file)).rejects.toThrow('belongs to another group than "shop"');
  expect(describeFolder(dirname(file))).toEqual(before);

  const second = await start(file);
  await second.commands.run(['DELETE FROM t'], patiently);
  await second.close();
  await expect(startOther(file)).rejects.toThrow('belongs to member 1 of the group "default"');
});

test("a restored group refuses the old group's database, and owns the one it loads", async () => {
  const [file, dataDir] = [newFile(), createFolder()];
  const old = await runOther(file);
  const { location } = await old.backup(createFolder(), patiently);
  await old.close();
  await restoreBackup({ backup: location, dataDir });
  const start = await createMember({ dataDir });
  await expect(start(file)).rejects.toThrow(otherLog);
  fs.renameSync(file, newFile());
  const restored = await start(file);
  expect(await restored.queries.all(select, patiently)).toEqual([{ a: 'foreign' }]);
  await restored.close();
  await expect((await createMember())(file)).rejects.toThrow(otherLog);
});

test('files that root has left are refused unchanged, until they are handed over', async ({
  skip,
}) => {
  skip(process.getuid?.() !== 0, 'needs root');
  const app = new TestApp();
  app.link('node_modules/@rsl/state-sqlite', join(import.meta.dirname, '../..'));
  app.write({
    'main.js': `import { SqliteStore } from '@rsl/state-sqlite';
      // Loads the driver while its files can be read.
      new SqliteStore('warm-up/db').open();
      process.setuid(65534);
      for (const file of process.argv.slice(2)) {
        try {
          console.log(new SqliteStore(file).open().slot);
        } catch ({ code, message }) {
          console.log(code, message);
        }
      }`,
  });
  fs.chmodSync(app.folder, 0o755);
  const store = new SqliteStore(join(app.folder, 'original/db'));
  store.open();
  store.commit({ slot: 7, version: 1 });
  const layouts = [
    { ofRoot: ['db', 'db-wal', 'db-shm'], mode: 0o600 },
    { ofRoot: ['db'], mode: 0o644 },
    { ofRoot: ['db-wal', 'db-shm'], mode: 0o600 },
    { ofRoot: ['.', 'db', 'db-wal', 'db-shm'], mode: 0o755 },
  ];
  const folders = layouts.map(({ mode, ofRoot }, i) => {
    const folder = join(app.folder, `${i}`);
    fs.cpSync(join(app.folder, 'original'), folder, { recursive: true });
    for (const name of ['.', ...fs.readdirSync(folder)]) {
      if (ofRoot.includes(name)) fs.chmodSync(join(folder, name), mode);
      else fs.chownSync(join(folder, name), 65534, 0);
    }
    return folder;
  });
  await store.close();
  const open = async () =>
    (await app.exec('main.js', ...folders.map((one) => join(one, 'db')))).stdout.trim().split('\n');
  const before = folders.map(describeFolder);
  const errors = await open();
  expect(folders.map(describeFolder)).toEqual(before);
  for (const error of errors) {
    const [, paths = ''] = /^RSL_STORAGE_UNUSABLE .*`sudo chown 65534 '(.*)'`/.exec(error) ?? [];
    for (const path of paths.split("' '")) fs.chownSync(path, 65534, 0);
  }
  expect(await open()).toEqual(['7', '7', '7', '7']);
});
