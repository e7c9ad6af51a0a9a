/** Commands that search, loop over or copy a stored array. */
import { defineMachine } from '@rsl/machine';
import { definitionOf, type Suite } from '../machines/collections.ts';
import { makeRow, type Row } from '../machines/rows.ts';

const filter: Suite['handlers'] = {
  'rows = rows.filter(), push'(state, id) {
    state.rows = state.rows.filter((row) => row.id !== id);
    state.rows.push(makeRow(id));
  },
};

const wholeArray: Suite['handlers'] = {
  'find and update': ({ rows }, id) => ((rows.find((row) => row.id === id) as Row).total += 1),
  'for..of with an update'({ rows }, id) {
    for (const row of rows) if (row.id === id) row.total += 1;
  },
  'index loop with an update'({ rows }, id) {
    for (let i = 0; i < rows.length; i += 1)
      if ((rows[i] as Row).id === id) (rows[i] as Row).total += 1;
  },
  'findIndex, splice, push'({ rows }, id) {
    const index = rows.findIndex((row) => row.id === id);
    rows.splice(index, 1);
    rows.push(makeRow(id));
  },
  ...filter,
  'rows = rows.map()'(state, id) {
    state.rows = state.rows.map((row) => (row.id === id ? { ...row, total: 1 } : row));
  },
  'rows = [...rows, row], pop'(state, id) {
    state.rows = [...state.rows, makeRow(id)];
    return state.rows.pop()?.id;
  },
  'push, rows = rows.slice(1)'(state, id) {
    state.rows.push(makeRow(id));
    state.rows = state.rows.slice(1);
  },
  'sort after a change'({ rows }, id) {
    (rows[id] as Row).total = id;
    rows.sort((a, b) => a.total - b.total);
  },
};

const ends: Suite['handlers'] = {
  'push and pop': ({ rows }, id) => (rows.push(makeRow(id)), rows.pop()?.id),
  'push and shift': ({ rows }, id) => (rows.push(makeRow(id)), rows.shift()?.id),
  'unshift and pop': ({ rows }, id) => (rows.unshift(makeRow(id)), rows.pop()?.id),
};

const numbers: Suite['handlers'] = {
  'indexOf, splice, push': ({ ids }, id) => (ids.splice(ids.indexOf(id), 1), ids.push(id)),
  'ids = ids.filter(), push'(state, id) {
    state.ids = state.ids.filter((other) => other !== id);
    state.ids.push(id);
  },
  'index loop'({ ids }) {
    let sum = 0;
    for (let i = 0; i < ids.length; i += 1) sum += ids[i] as number;
    return sum;
  },
};

export const suites: readonly Suite[] = [
  { kind: 'commands', field: 'rows', size: 10_000, handlers: wholeArray },
  { kind: 'commands', field: 'rows', size: 10_000, width: 256, handlers: ends },
  { kind: 'commands', field: 'rows', size: 100, isSizeFixed: true, width: 64, handlers: filter },
  { kind: 'commands', field: 'ids', size: 10_000, width: 8, handlers: numbers },
];

export const machine = defineMachine({ module: import.meta.url, ...definitionOf(suites) });
