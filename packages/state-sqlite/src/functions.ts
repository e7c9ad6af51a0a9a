/** Replaces the SQL functions whose results depend on the node, its clock or its connection. */
import Database from 'better-sqlite3';
import { unsupportedError } from './errors.ts';

const clockReason =
  'replicas have different clocks and time zones; bind context.timeMs instead, ' +
  "as in datetime(? / 1000, 'unixepoch')";
const forAll = (names: string, reason: string) =>
  names.split(' ').map((name) => [name, reason] as const);

/** Maps each refused function to the reason. */
export const refusedFunctions: ReadonlyMap<string, string> = new Map([
  ...forAll('random randomblob', 'replicas would differ; bind context.random() instead'),
  ...forAll('current_date current_time current_timestamp', clockReason),
  ...forAll('last_insert_rowid', 'a restart resets it; use a RETURNING clause instead'),
  ...forAll('changes total_changes', 'a restart resets it; use the result of run() instead'),
  // Functions such as sqrt, mod and floor remain, because IEEE 754 defines their results exactly.
  ...forAll(
    'exp ln log log2 log10 pow power sin cos tan asin acos atan atan2 sinh cosh tanh asinh acosh ' +
      'atanh',
    "its last digit depends on the system's math library; compute the value in the caller",
  ),
  ...forAll(
    'load_extension fts3_tokenizer fts5_source_id sqlite_version sqlite_source_id sqlite_offset ' +
      'sqlite_compileoption_get sqlite_compileoption_used rtreecheck',
    'it depends on the node; remove the call',
  ),
]);

/** Maps each date function to the positions of its arguments that are times. */
export const dateFunctions: ReadonlyMap<string, readonly number[]> = new Map([
  ['date', [0]],
  ['time', [0]],
  ['datetime', [0]],
  ['julianday', [0]],
  ['unixepoch', [0]],
  ['strftime', [1]],
  ['timediff', [0, 1]],
]);

/** Throws if a date function would read the clock or the time zone. `texts` are in lower case. */
export function checkDateArguments(name: string, texts: readonly string[]): void {
  const times = dateFunctions.get(name) ?? [];
  const [firstTime = 0] = times;
  // A missing time means the current one.
  const word =
    texts.length === firstTime
      ? 'now'
      : texts.find((text, i) =>
          times.includes(i)
            ? /^(now|subsec|subsecond)$/.test(text)
            : i > firstTime && /^(localtime|utc)$/.test(text),
        );
  if (word !== undefined) throw unsupportedError(`${name}() with '${word}'`, clockReason);
}

/** SQLite reads a blob as text, and stops at the first NUL. */
const textOf = (value: unknown): string => String(value).split('\0', 1).join('').toLowerCase();

/** Has no tables. It evaluates the built-in date functions, which the replacements hide. */
let builtIns: Database.Database | undefined;
/** Bounded, because SQLite limits the number of a function's arguments. */
const builtInCalls = new Map<string, Database.Statement>();

function callDateFunction(name: string, values: unknown[]): unknown {
  checkDateArguments(name, values.map(textOf));
  const source = `SELECT ${name}(${values.map(() => '?').join()})`;
  builtIns ??= new Database(':memory:');
  const call = builtInCalls.get(source) ?? builtIns.prepare(source).pluck().safeIntegers();
  builtInCalls.set(source, call);
  return call.get(values);
}

export function replaceFunctions(db: Database.Database): void {
  for (const [name, reason] of refusedFunctions)
    db.function(name, { varargs: true }, () => {
      throw unsupportedError(`${name}()`, reason);
    });
  const options = { varargs: true, deterministic: true, safeIntegers: true };
  for (const name of dateFunctions.keys())
    db.function(name, options, (...values) => callDateFunction(name, values));
}
