/** Queries that return or copy many stored rows. */
import { defineMachine } from '@rsl/machine';
import { definitionOf, type Suite } from '../machines/collections.ts';

const page: Suite = {
  kind: 'queries',
  field: 'rows',
  size: 1_000,
  isSizeFixed: true,
  width: 16,
  handlers: { 'a page of 100 stored rows': ({ rows }) => rows.slice(0, 100) },
};

const allRows: Suite['handlers'] = {
  'all stored rows': ({ rows }) => rows,
  'rows mapped with a spread': ({ rows }) => rows.map((row) => ({ ...row, url: `/${row.id}` })),
  'JSON.stringify of the state': ({ rows }) => JSON.stringify(rows).length,
  'structuredClone of the state': ({ rows }) => structuredClone(rows).length,
};

const nestedRows: Suite['handlers'] = {
  'all stored nested rows': ({ nested }) => [...nested.values()],
};

export const suites: readonly Suite[] = [
  { ...page, through: 'client' },
  page,
  { kind: 'queries', field: 'rows', size: 10_000, through: 'client', handlers: allRows },
  { kind: 'queries', field: 'nested', size: 5_000, through: 'client', handlers: nestedRows },
];

export const machine = defineMachine({ module: import.meta.url, ...definitionOf(suites) });
