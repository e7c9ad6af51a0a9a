/** The highest acceptable ratio of an operation to its floor, for the operations that have one. */
export const ratioTargets: ReadonlyMap<string, number> = new Map([
  ['values: store 30 kB of rows, client', 4.5],
  ['values: store 1,000 Buffers of 32 bytes, client (floor: v8.serialize and deserialize)', 8],
  ['arrays: rows = rows.filter(), push, 10,000 rows', 9.5],
  ['arrays: rows = [...rows, row], pop, 10,000 rows', 70],
  ['arrays: index loop, 10,000 numbers', 190],
  ['scans: group by, 100,000 rows', 3],
  ['scans: filter, sort, first 25, 100,000 rows', 3],
  ['scans: text search, 100,000 rows', 3],
  ['scans: a loop of 100,000 that reads no state, 0 rows', 2.5],
  ['watches: an update of a result of 1,000 rows, 1 watching, client', 3],
  ['sqlite: a snapshot of 50,000 rows (floor: VACUUM INTO)', 25],
]);
