/** Queries that read every row, and have a small result. */
import { defineMachine } from '@rsl/machine';
import { definitionOf, type Suite } from '../machines/collections.ts';

const sum: Suite['handlers'] = {
  'sum over a Map'({ map }) {
    let total = 0;
    for (const row of map.values()) if (row.open) total += row.total;
    return total;
  },
};

const reports: Suite['handlers'] = {
  ...sum,
  'group by'({ map }) {
    const totals: Record<string, number> = {};
    for (const row of map.values()) totals[row.city] = (totals[row.city] ?? 0) + row.total;
    return totals;
  },
  'filter, sort, first 25'({ map }) {
    const open = [...map.values()].filter((row) => row.open);
    return open.sort((a, b) => b.total - a.total).slice(0, 25);
  },
  'text search': ({ map }) => [...map.values()].filter((row) => row.name.includes('999')).length,
};

const reduce: Suite['handlers'] = {
  'reduce over an array': ({ rows }) => rows.reduce((total, row) => total + row.total, 0),
};

const nestedFields: Suite['handlers'] = {
  'filter by a Date'({ nested }) {
    let count = 0;
    for (const row of nested.values()) if (row.createdAt.getTime() > 1.7e12 + 1e5) count += 1;
    return count;
  },
  'filter by nested tags, sum nested lines'({ nested }) {
    let count = 0;
    for (const row of nested.values())
      if (row.tags.includes('a1')) for (const line of row.lines) count += line.count;
    return count;
  },
};

const numbers: Suite['handlers'] = {
  'sum of numbers'({ ids }) {
    let total = 0;
    for (const id of ids) total += id;
    return total;
  },
};

const arithmetic: Suite['handlers'] = {
  'a loop of 100,000 that reads no state'() {
    let hash = 0;
    for (let i = 0; i < 100_000; i += 1) hash = (hash * 31 + i) | 0;
    return hash;
  },
};

export const suites: readonly Suite[] = [
  { kind: 'queries', field: 'map', size: 100, isSizeFixed: true, width: 64, handlers: sum },
  { kind: 'queries', field: 'map', size: 10_000, handlers: sum },
  { kind: 'queries', field: 'map', size: 100_000, handlers: reports },
  { kind: 'queries', field: 'rows', size: 100_000, handlers: reduce },
  { kind: 'queries', field: 'nested', size: 50_000, handlers: nestedFields },
  { kind: 'queries', field: 'ids', size: 100_000, handlers: numbers },
  { kind: 'queries', field: 'rows', size: 0, handlers: arithmetic },
];

export const machine = defineMachine({ module: import.meta.url, ...definitionOf(suites) });
