/** Finds out whose database a file is, without changing it, and records the owner in it. */
import {
  accessSync,
  constants,
  existsSync,
  linkSync,
  mkdirSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { RslError, type StateOwner } from '@rsl/core';
import Database from 'better-sqlite3';
import { headerFields, isApplicationEntry } from './schema.ts';

interface Contents {
  /** True if a store has committed a position. */
  readonly hasPosition: boolean;
  /** True if `rsl export` has written the file for the user. */
  readonly isExport: boolean;
  readonly hasData: boolean;
  readonly ownerId: string | undefined;
}

const firstPageBytes = 4_096;

/**
 * Throws RSL_WRONG_STATE if `file` holds data of another program, or of another member than
 * `owner`, and RSL_STORAGE_UNUSABLE if this account cannot write it. Changes no file.
 */
export function checkFile(file: string, owner: StateOwner | undefined): void {
  checkAccess(file);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined || (stats.isFile() && stats.size === 0)) return;
  // SQLite would take a file of one byte for an empty database.
  if (!stats.isFile() || stats.size === 1)
    throw new Database.SqliteError('file is not a database', 'SQLITE_NOTADB');
  const { hasData, hasPosition, isExport, ownerId } = inspect(realpathSync(file));
  if (ownerId !== undefined) return owner?.check(ownerId, file);
  if (hasPosition ? !isExport : !hasData) return;
  const problem = `${file} holds data that no node has written, and has been left unchanged`;
  const advice =
    'Give SqliteStore the path of a new file. To start a new group with this data, run ' +
    `\`rsl import ${file} --migration N --to DIR\`, and \`rsl restore DIR\` for each member`;
  throw new RslError('RSL_WRONG_STATE', `${problem}. ${advice}`);
}

/**
 * Records the owner of a database that is new or already has that owner, and returns true. Returns
 * false for a database that has a position but no owner, which the replica has yet to verify.
 */
export function tryClaim(db: Database.Database, owner: StateOwner): boolean {
  // Check again under the write lock, because two members may start on one new file at once.
  const claim = db.transaction(() => {
    const { hasPosition, ownerId } = readContents(db);
    if (ownerId !== undefined) owner.check(ownerId, db.name);
    else if (hasPosition) return false;
    if (ownerId !== owner.id) writeOwner(db, owner);
    return true;
  });
  return claim.immediate();
}

/**
 * The owner is a second row of the position's table. A table of its own would shift the row IDs of
 * the schema, which replicas compare. Earlier RSL versions read the first row only.
 */
export function writeOwner(db: Database.Database, { id }: StateOwner): void {
  db.prepare('REPLACE INTO _rsl_position VALUES (2, 0, 1, ?)').run(id);
}

function readContents(db: Database.Database): Contents {
  const hasTable = db.prepare("SELECT 1 FROM sqlite_schema WHERE name = '_rsl_position'").get();
  const select = hasTable ? db.prepare('SELECT id, history FROM _rsl_position').raw() : undefined;
  const rows = new Map(select?.all() as [number, string][] | undefined);
  const hasData =
    db.prepare(`SELECT 1 FROM sqlite_schema WHERE ${isApplicationEntry}`).get() !== undefined ||
    headerFields.some((name) => db.pragma(name, { simple: true }) !== 0) ||
    // The text of a snapshot is in UTF-8.
    db.pragma('encoding', { simple: true }) !== 'UTF-8';
  const isExport = rows.get(1) === 'export';
  return { hasData, hasPosition: rows.has(1), isExport, ownerId: rows.get(2) };
}

/**
 * Even a reader rebuilds the `-shm` file of a database that has a write-ahead log. So this reads
 * through hard links in a scratch folder, where SQLite then creates a `-shm` file of its own.
 */
function inspect(file: string): Contents {
  if (!hasJournal(file)) return readAndClose(openUnchanged(file));
  const folder = `${file}-rsl-check`;
  const link = join(folder, 'db');
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    removeFolder();
    const isLinked = tryLink(file, link);
    const contents = readAndClose(new Database(isLinked ? link : file, { readonly: true }));
    // A rollback may bring back what seems to be gone. A store has a rollback journal only while
    // it writes the first page of a new file.
    const { size } = statSync(file);
    const mayRollBack = Boolean(statSync(`${file}-journal`, { throwIfNoEntry: false })?.size);
    return { ...contents, hasData: contents.hasData || (mayRollBack && size > firstPageBytes) };
  } finally {
    removeFolder();
  }
}

/** Returns false if the file system has no hard links, or no room for them. */
function tryLink(file: string, link: string): boolean {
  try {
    mkdirSync(dirname(link), { mode: 0o700 });
    linkSync(file, link);
    if (existsSync(`${file}-wal`)) linkSync(`${file}-wal`, `${link}-wal`);
    return true;
  } catch {
    return false;
  }
}

const hasJournal = (file: string): boolean =>
  existsSync(`${file}-wal`) || existsSync(`${file}-journal`);

/**
 * Opens a database for reading, with the usual locks. A connection that may write would apply an
 * existing journal to the file. A read-only one would leave behind the files that it has created.
 */
export const openUnchanged = (file: string): Database.Database =>
  new Database(file, { readonly: hasJournal(realpathSync(file)), fileMustExist: true });

function readAndClose(db: Database.Database): Contents {
  try {
    return readContents(db);
  } finally {
    db.close();
  }
}

/** SQLite would open a file that it cannot write, and fail only at the first command. */
function checkAccess(file: string): void {
  const paths = [dirname(file), file, `${file}-wal`, `${file}-shm`];
  const denied = paths.filter((path) => existsSync(path) && !isWritable(path));
  if (denied.length === 0) return;
  const list = denied.map((path) => `'${path}'`).join(' ');
  const uid = process.getuid?.();
  const isOfOther = uid !== undefined && denied.some((path) => statSync(path).uid !== uid);
  const remedy = isOfOther
    ? `another account, such as root, has created them: run \`sudo chown ${uid} ${list}\``
    : 'make them writable, on a file system that is not read-only';
  const advice = `Check the store's path. If that is meant for this node alone, ${remedy}`;
  throw new RslError('RSL_STORAGE_UNUSABLE', `this account cannot write ${list}. ${advice}`);
}

export function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
