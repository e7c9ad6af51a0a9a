/** Converts values between JavaScript and SQLite. */

/**
 * A value in SQL. A whole number within `Number.MAX_SAFE_INTEGER` is bound as an INTEGER, and any
 * other number as a REAL. An INTEGER is read as a number if that is exact, and else as a bigint.
 */
export type SqlValue = null | number | bigint | string | Uint8Array;

/** The value of one `?`, or as the last parameter, the values of named ones such as `:id`. */
export type SqlParameter = SqlValue | Readonly<Record<string, SqlValue>>;

export const loneSurrogates = /\p{Surrogate}/gu;

function bindValue(value: unknown): unknown {
  // The bytes of a lone surrogate would depend on the version of V8.
  if (typeof value === 'string') return value.toWellFormed();
  // The driver binds every number as a REAL, which a TEXT column would store as "1.0".
  return Number.isSafeInteger(value) && !Object.is(value, -0) ? BigInt(value as number) : value;
}

/**
 * Throws a TypeError unless each parameter is a single value, except that the last may hold the
 * named ones. The driver spreads an array over several `?` and binds an object to none, so with
 * either in place of a value, a caller could move the later values to other placeholders.
 */
export const bindParameters = (parameters: readonly SqlParameter[]): unknown[] =>
  parameters.map((value, i) =>
    i === parameters.length - 1 && isPlainObject(value)
      ? bindNamed(value)
      : bindValue(checkPositional(value, i + 1)),
  );

/** The driver itself refuses an array or an object for a name that the statement has. */
const bindNamed = (values: object): object =>
  Object.fromEntries(Object.entries(values).map(([key, one]) => [key, bindValue(one)]));

const isPlainObject = (value: unknown): value is object =>
  typeof value === 'object' && Object.prototype.toString.call(value) === '[object Object]';

function checkPositional(value: unknown, position: number): unknown {
  // The driver would bind `undefined` as NULL, which hides a misspelled field.
  if (value === undefined) throw new TypeError('a parameter is undefined; pass null for NULL');
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  throw new TypeError(
    `parameter ${position} is ${Array.isArray(value) ? 'an array' : 'an object'}; pass one ` +
      'string, number, bigint, Buffer or null for each ?, and any named parameters last. ' +
      'For a list, bind JSON.stringify(list) to json_each(?)',
  );
}

/** Converts a row from the driver, which returns every INTEGER as a bigint, in place. */
export function readRow(row: unknown): unknown {
  const columns = row as Record<string, unknown>;
  for (const name in columns) {
    const value = columns[name];
    if (typeof value === 'bigint' && Number.isSafeInteger(Number(value)))
      columns[name] = Number(value);
  }
  return row;
}
