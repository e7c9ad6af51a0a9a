/**
 * Turns a database into the items of a snapshot, and back. Replicas compare their snapshots, so the
 * items hold the schema and the rows, and not the pages, which depend on the history of each file.
 *
 * The tables in which FTS5 keeps its index are copied like any other, so that a loaded index has
 * the same segments, and needs no content to be rebuilt from.
 */
import { DecodedRows, type RowBatch, type RowCell } from '@rsl/machine/internal';
import Database from 'better-sqlite3';
import {
  headerFields,
  holdsRows,
  quote,
  readLayout,
  readSchema,
  type SchemaEntry,
} from './schema.ts';
import { RowInserter } from './row-inserter.ts';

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
/** The library can pause only between items. No row that fits in a batch is this large. */
const itemBytesMax = 256 * 1024;
/** A row with a longer value is read by itself, which is faster than decoding the text. */
const addedBytesMax = 2 * 1024;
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

export interface SaveOptions {
  readonly schema?: readonly SchemaEntry[];
  /** If present, most rows are yielded in batches, which are already encoded. */
  readonly batch?: RowBatch;
}

/** `db` must be in a read transaction. */
export function* saveItems(db: Database.Database, options: SaveOptions): Generator<unknown> {
  const { batch, schema = readSchema(db) } = options;
  const fields = headerFields.map((name) => db.pragma(name, { simple: true }) as number);
  yield { kind: 'header', format, fields } satisfies Item;
  if (batch !== undefined) defineTryAdd(db, batch);
  for (const entry of schema) if (entry.type !== 'trigger') yield itemOf(entry);
  // Inserting rows changes the AUTOINCREMENT counters and fires triggers, so both come afterwards.
  for (const table of schema.filter(holdsRows))
    if (table.name !== counters) yield* saveTable(db, table, batch);
  for (const table of schema) if (table.name === counters) yield* saveTable(db, table, batch);
  for (const entry of schema) if (entry.type === 'trigger') yield itemOf(entry);
}

const itemOf = (entry: SchemaEntry): Item => ({ kind: 'entry', entry });

/**
 * Defines the SQL function `try_add`, which adds a row to `batch`, and returns NULL if it cannot.
 * The driver calls a function much faster than it returns a row.
 */
function defineTryAdd(db: Database.Database, batch: RowBatch): void {
  let cells: RowCell[] = [];
  db.function('try_add', { varargs: true, safeIntegers: true }, (...values) => {
    if (cells.length !== 2 * values.length) cells = new Array(2 * values.length).fill(null);
    for (let i = 0; i < values.length; i += 1) {
      const value = values[i] as RowCell;
      const isText = typeof value === 'string';
      // The driver has put this character in the place of any bytes that are not valid UTF-8.
      if (isText && value.includes('\ufffd')) return null;
      cells[2 * i] = isText ? value : null;
      cells[2 * i + 1] = isText ? null : value;
    }
    return batch.tryAdd(cells) ? 1 : null;
  });
}

/** With a batch, the scan returns only the rows that it cannot add, so a full one pauses it. */
function* saveTable(
  db: Database.Database,
  table: SchemaEntry,
  batch: RowBatch | undefined,
): Generator<unknown> {
  const { nonNumeric, rowId, stored } = readLayout(db, table);
  yield { kind: 'table', name: table.name, columns: stored } satisfies Item;
  const cells = stored.map(
    (name) => `iif(typeof(${name}) = 'text', CAST(${name} AS BLOB), NULL),
      iif(typeof(${name}) = 'text', NULL, ${name})`,
  );
  // Both clauses leave SQLite only the table's own tree, which it reads in the order of the keys.
  const tree = rowId === undefined ? `INDEXED BY ${primaryKeyOf(db, table)}` : 'NOT INDEXED';
  const whenLong = nonNumeric.map((name) => `WHEN octet_length(${name}) > ${addedBytesMax} THEN 1`);
  const where = `WHERE CASE ${whenLong.join(' ')} WHEN try_add(${stored.join()}) THEN 0 ELSE 1 END`;
  const select = `SELECT ${cells.join()} FROM ${quote(table.name)} ${tree} ${batch ? where : ''}`;
  for (const row of db.prepare<[], Cell[]>(select).raw().safeIntegers().iterate()) {
    if (batch !== undefined) yield* batch.take();
    yield* splitRow(row);
  }
  if (batch !== undefined) yield* batch.take();
}

/** Yields the pieces of the large values of `row`, and then the row. */
function* splitRow(row: Cell[]): Generator<Item> {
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

/** Returns the quoted name of the index that holds the rows of a WITHOUT ROWID table. */
function primaryKeyOf(db: Database.Database, table: SchemaEntry): string {
  const select = db.prepare("SELECT name FROM pragma_index_list(?) WHERE origin = 'pk'");
  return quote(select.pluck().get(table.name) as string);
}

/** Fills an empty database. The connection must allow writes to the schema and to FTS5's tables. */
export class ItemLoader {
  readonly #db: Database.Database;
  readonly #entries: SchemaEntry[] = [];
  readonly #pieces: Uint8Array[] = [];
  #inserter: RowInserter | undefined;

  constructor(db: Database.Database) {
    this.#db = db;
  }

  add(item: Item | DecodedRows): void {
    if (item instanceof DecodedRows) this.#addRows(item.rows);
    else if (Array.isArray(item)) this.#addRows([item.map((cell) => this.#joinPieces(cell))]);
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
    db.pragma('writable_schema = ON');
    const take = db.prepare('DELETE FROM sqlite_schema WHERE name = ? RETURNING rootpage').pluck();
    // Creating a table is the only way to allocate an empty B-tree. Each CREATE scans the entries,
    // so remove the new one at once.
    const pages = entries.map(({ tree }, i) => {
      if (tree === null) return 0;
      const suffix = tree === 'index' ? 'WITHOUT ROWID' : '';
      db.exec(`CREATE TABLE tree${i} (id INTEGER PRIMARY KEY) ${suffix}`);
      return take.get(`tree${i}`);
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
    this.#inserter = new RowInserter(this.#db, name, columns);
  }

  #joinPieces(cell: Cell): unknown {
    const hasPieces = typeof cell === 'object' && cell !== null && 'pieces' in cell;
    return hasPieces ? Buffer.concat(this.#pieces.splice(0, cell.pieces)) : cell;
  }

  #addRows(rows: readonly unknown[][]): void {
    if (this.#inserter === undefined) throw foreignItemError();
    this.#inserter.insert(rows);
  }
}

const foreignItemError = (): Error =>
  new Error(`the snapshot lacks format ${format} of SqliteStore; run the code that saved it`);
