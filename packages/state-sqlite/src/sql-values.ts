/** Converts values between JavaScript and SQLite. */

/**
 * A value in SQL. A whole number within `Number.MAX_SAFE_INTEGER` is bound as an INTEGER, and any
 * other number as a REAL. An INTEGER is read as a number if that is exact, and else as a bigint.
 */
export type SqlValue = null | number | bigint | string | Uint8Array;

/** The value of one `?`, or an object with the values of the named parameters, such as `:id`. */
export type SqlParameter = SqlValue | Readonly<Record<string, SqlValue>>;

export const loneSurrogates = /\p{Surrogate}/gu;

function bindValue(value: unknown): unknown {
  // The bytes of a lone surrogate would depend on the version of V8.
  if (typeof value === 'string') return value.replace(loneSurrogates, '\ufffd');
  // The driver binds every number as a REAL, which a TEXT column would store as "1.0".
  return Number.isSafeInteger(value) && !Object.is(value, -0) ? BigInt(value as number) : value;
}

export function bindParameter(parameter: SqlParameter): unknown {
  // The driver would bind `undefined` as NULL, which hides a misspelled field.
  if (parameter === undefined) throw new TypeError('a parameter is undefined; pass null for NULL');
  if (typeof parameter !== 'object' || parameter === null || ArrayBuffer.isView(parameter))
    return bindValue(parameter);
  if (Array.isArray(parameter)) return parameter.map(bindParameter);
  return Object.fromEntries(Object.entries(parameter).map(([key, one]) => [key, bindValue(one)]));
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
