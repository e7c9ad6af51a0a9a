/** Mirrors the state in an archive into PostgreSQL, which the variables PGHOST and so on name. */
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { isRslError, readHistory } from '@rsl/node';
import pg from 'pg';
import { changesOf, type RowChanges } from './rows.ts';

const [archive = ''] = process.argv.slice(2);
if (archive === '') throw new Error('usage: npm start -- ARCHIVE');
const rowsPerStatement = 1_000;

const db = new pg.Client();
await db.connect();
// Wait for any other instance to end, including a killed one whose last commit is still running.
await db.query(`SELECT pg_advisory_lock(hashtext('rsl_position'))`);
// A crash of PostgreSQL may lose the latest transactions, but then it loses their positions too.
await db.query('SET synchronous_commit = off');
// The type is json, because jsonb refuses some strings that a state can hold, such as '\0'.
await db.query(`
  CREATE TABLE IF NOT EXISTS rsl_rows (field text, key text, value json, PRIMARY KEY (field, key));
  CREATE TABLE IF NOT EXISTS rsl_position (id integer PRIMARY KEY, position text NOT NULL)`);

const stored = await db.query<{ position: string }>('SELECT position FROM rsl_position');
for (let after = stored.rows[0]?.position; ; after = undefined) {
  console.log(after === undefined ? 'copying the whole state' : `continuing after ${after}`);
  try {
    await follow(after);
  } catch (error) {
    if (!isRslError(error, 'RSL_LOG_TRUNCATED')) throw error;
    console.log(`the position has expired: ${error.message}`);
    await setTimeout(1_000);
  }
}

/** Without `after`, the first entry lists the root, and so replaces all rows. */
async function follow(after: string | undefined): Promise<void> {
  const start = after === undefined ? { sinceMs: Date.now() } : { after };
  const releases = join(archive, 'releases');
  const history = await readHistory({ archive, releases, follow: true, ...start });
  try {
    for await (const { calls, position } of history) {
      const paths = calls.flatMap(({ changed }) => changed);
      await write(changesOf(history, paths), position);
    }
  } finally {
    await history.close();
  }
}

async function write({ cleared, rows }: RowChanges, position: string): Promise<void> {
  await db.query('BEGIN');
  if (cleared === 'all') await db.query('DELETE FROM rsl_rows');
  else if (cleared.length > 0)
    await db.query('DELETE FROM rsl_rows WHERE field = ANY($1)', [cleared]);
  for (let i = 0; i < rows.length; i += rowsPerStatement) {
    const next = rows.slice(i, i + rowsPerStatement);
    await db.query(
      `WITH changed (field, key, value) AS (
         SELECT * FROM unnest($1::text[], $2::text[], $3::json[])),
       deleted AS (DELETE FROM rsl_rows
         WHERE (field, key) IN (SELECT field, key FROM changed WHERE value IS NULL))
       INSERT INTO rsl_rows SELECT * FROM changed WHERE value IS NOT NULL
       ON CONFLICT (field, key) DO UPDATE SET value = excluded.value`,
      [next.map(({ field }) => field), next.map(({ key }) => key), next.map(({ value }) => value)],
    );
  }
  await db.query(
    'INSERT INTO rsl_position VALUES (1, $1) ON CONFLICT (id) DO UPDATE SET position = $1',
    [position],
  );
  await db.query('COMMIT');
}
