/**
 * Turns a database into the items of a snapshot, and back. Replicas compare their snapshots, so the
 * items hold the schema and the rows, and not the pages, which depend on the history of each file.
 *
 * The tables in which FTS5 keeps its index are copied like any other, so that a loaded index has
 * the same segments, and needs no content to be rebuilt from.
 */
import Database from 'better-sqlite3';
import {
  headerFields,
  holdsRows,
  isApplicationEntry,
  quote,
  readLayout,
  readSchema,
  type SchemaEntry,
} from './schema.ts';

/**
 * A row has two cells for each value: its bytes if it is text, and the value if it is not. Text is
 * kept as bytes because it need not be valid UTF-8. In place of large bytes, a cell has the number
 * of the preceding `piece` items that make them up.
 */
type Cell = null | number | bigint | Uint8Array | { readonly pieces: number };

export type Item =
  | { readonly kind: 'header'; readonly format: number; readonly fields: readonly number[] }
  | { readonly kind: 'entry'; readonly entry: SchemaEntry }
  | { readonly kind: 'table'; readonly name: string; readonly columns: readonly string[] }
  | { readonly kind: 'piece'; readonly bytes: Uint8Array }
  | Cell[];

const format = 1;
/** The library can pause only between items. */
const itemBytesMax = 256 * 1024;
const counters = 'sqlite_sequence';

/** Opens a read transaction on a connection of its own, which sees none of the later commits. */
export function openView(file: string): Database.Database {
  const view = new Database(file, { readonly: true });
  try {
    return view.exec('PRAGMA cell_size_check = ON; BEGIN');
  } catch (error) {
    view.close();
    throw error;
  }
}

/** `db` must be in a read transaction. */
export function* saveItems(db: Database.Database, schema = readSchema(db)): Generator<Item> {
  const fields = headerFields.map((name) => db.pragma(name, { simple: true }) as number);
  yield { kind: 'header', format, fields };
  for (const entry of schema) if (entry.type !== 'trigger') yield { kind: 'entry', entry };
  // Inserting rows changes the AUTOINCREMENT counters and fires triggers, so both come afterwards.
  for (const table of schema.filter(holdsRows))
    if (table.name !== counters) yield* saveTable(db, table);
  for (const table of schema) if (table.name === counters) yield* saveTable(db, table);
  for (const entry of schema) if (entry.type === 'trigger') yield { kind: 'entry', entry };
}

function* saveTable(db: Database.Database, table: SchemaEntry): Generator<Item> {
  const { rowId, stored } = readLayout(db, table);
  yield { kind: 'table', name: table.name, columns: stored };
  const cells = stored.map(
    (name) => `iif(typeof(${name}) = 'text', CAST(${name} AS BLOB), NULL),
      iif(typeof(${name}) = 'text', NULL, ${name})`,
  );
  const order = rowId ?? keyOrderOf(db, table.name);
  const select = `SELECT ${cells.join()} FROM ${quote(table.name)} NOT INDEXED ORDER BY ${order}`;
  for (const row of db.prepare<[], Cell[]>(select).raw().safeIntegers().iterate()) {
    let bytesLeft = itemBytesMax;
    for (const [i, cell] of row.entries()) {
      if (!(cell instanceof Uint8Array)) continue;
      if (cell.length <= bytesLeft) bytesLeft -= cell.length;
      else {
        for (let at = 0; at < cell.length; at += itemBytesMax)
          yield { kind: 'piece', bytes: cell.subarray(at, at + itemBytesMax) };
        row[i] = { pieces: Math.ceil(cell.length / itemBytesMax) };
      }
    }
    yield row;
  }
}

/** Returns the order in which a WITHOUT ROWID table is stored. Any other order needs a sort. */
function keyOrderOf(db: Database.Database, table: string): string {
  type Key = { name: string; coll: string; desc: number };
  const keys = db.prepare<[string], Key>('SELECT * FROM pragma_index_xinfo(?) WHERE key');
  return keys
    .all(table)
    .map(({ coll, desc, name }) => `${quote(name)} COLLATE ${quote(coll)} ${desc ? 'DESC' : ''}`)
    .join();
}

/** Fills an empty database. The connection must allow writes to the schema and to FTS5's tables. */
export class ItemLoader {
  readonly #db: Database.Database;
  readonly #entries: SchemaEntry[] = [];
  readonly #pieces: Uint8Array[] = [];
  #insert: Database.Statement | undefined;

  constructor(db: Database.Database) {
    this.#db = db;
  }

  add(item: Item): void {
    if (Array.isArray(item)) this.#addRow(item);
    else if (item.kind === 'piece') this.#pieces.push(item.bytes);
    else if (item.kind === 'entry') this.#entries.push(item.entry);
    else if (item.kind === 'table') this.#beginTable(item.name, item.columns);
    else if (item.kind === 'header' && item.format === format)
      for (const [i, name] of headerFields.entries())
        this.#db.pragma(`${name} = ${Number(item.fields[i])}`);
    else throw foreignItemError();
  }

  /**
   * Writes the entries that have been added straight into `sqlite_schema`. Running their CREATE
   * statements would not reproduce their order, which decides query plans and the order of
   * triggers, nor what remains after ALTER and DROP.
   */
  writeSchema(): void {
    const db = this.#db;
    const entries = this.#entries.splice(0);
    if (entries.length === 0) return;
    // Creating a table is the only way to allocate an empty B-tree.
    for (const [i, { tree }] of entries.entries()) {
      const suffix = tree === 'index' ? 'WITHOUT ROWID' : '';
      if (tree !== null) db.exec(`CREATE TABLE tree${i} (id INTEGER PRIMARY KEY) ${suffix}`);
    }
    db.pragma('writable_schema = ON');
    const take = db.prepare(`DELETE FROM sqlite_schema WHERE ${isApplicationEntry} AND name = ?`);
    const find = db.prepare('SELECT rootpage FROM sqlite_schema WHERE name = ?').pluck();
    const pages = entries.map(({ tree }, i) => {
      if (tree === null) return 0;
      const page = find.get(`tree${i}`);
      take.run(`tree${i}`);
      return page;
    });
    const insert = db.prepare(
      'INSERT INTO sqlite_schema (rowid, type, name, tbl_name, rootpage, sql) VALUES (?,?,?,?,?,?)',
    );
    for (const [i, { id, name, sql, tableName, type }] of entries.entries())
      insert.run(id, type, name, tableName, pages[i], sql);
    db.pragma('writable_schema = RESET');
  }

  /** The indexes already exist, because building one afterwards could not be paused. */
  #beginTable(name: string, columns: readonly string[]): void {
    this.writeSchema();
    if (name === counters) this.#db.exec(`DELETE FROM ${counters}`);
    const values = columns.map(() => 'coalesce(CAST(? AS TEXT), ?)');
    // OR ABORT overrides a table's ON CONFLICT clause, which could drop a row silently.
    this.#insert = this.#db.prepare(
      `INSERT OR ABORT INTO ${quote(name)} (${columns.join()}) VALUES (${values.join()})`,
    );
  }

  #addRow(row: readonly Cell[]): void {
    if (this.#insert === undefined) throw foreignItemError();
    const values = row.map((cell) =>
      typeof cell === 'object' && cell !== null && 'pieces' in cell
        ? Buffer.concat(this.#pieces.splice(0, cell.pieces))
        : cell,
    );
    this.#insert.run(values);
  }
}

const foreignItemError = (): Error =>
  new Error(`the snapshot lacks format ${format} of SqliteStore; run the code that saved it`);
