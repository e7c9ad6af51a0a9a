/** Checks which rows a slot writes. It needs no database. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StatePath } from '@rsl/node';
import { changesOf } from './rows.ts';

const root = { accounts: new Map([['ann', { balance: 5n }]]), total: 5 };
const get = (path: StatePath): unknown =>
  path.reduce(
    (value: unknown, key) => (value instanceof Map ? value.get(key) : Object(value)[String(key)]),
    root,
  );
const state = { get, has: (path: StatePath) => get(path) !== undefined };
const ann = { field: 'accounts', key: '"ann"', value: '{"balance":"5"}' };
const total = { field: 'total', key: '', value: '5' };

await test('a change of the root replaces all rows', () => {
  assert.deepEqual(changesOf(state, [['total'], []]), { cleared: 'all', rows: [ann, total] });
});

await test('changes within a row write it once, and a missing row is deleted', () => {
  const paths = [
    ['accounts', 'ann', 'balance'],
    ['accounts', 'ann'],
    ['accounts', 'bob'],
  ];
  const bob = { field: 'accounts', key: '"bob"', value: null };
  assert.deepEqual(changesOf(state, paths), { cleared: [], rows: [ann, bob] });
});

await test('a field that is replaced or deleted loses its old rows', () => {
  const paths = [['accounts', 'bob'], ['accounts'], ['gone']];
  assert.deepEqual(changesOf(state, paths), { cleared: ['accounts', 'gone'], rows: [ann] });
});
