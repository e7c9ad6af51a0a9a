/** Handlers on a `Map`, and on an object with many keys. */
import { defineMachine } from '@rsl/machine';
import { definitionOf, type Suite } from '../machines/collections.ts';
import { makeRow, type Row } from '../machines/rows.ts';

const oneEntry: Suite['handlers'] = {
  'update in a Map': ({ map }, id) => ((map.get(id) as Row).total += 1),
  'delete and set in a Map': ({ map }, id) => (map.delete(id), map.set(id, makeRow(id)).size),
};

const oneKey: Suite['handlers'] = {
  'update by key': ({ byKey }, id) => ((byKey[`key-${id}`] as Row).total += 1),
  'delete and add a key'({ byKey }, id) {
    delete byKey[`key-${id}`];
    byKey[`key-${id}`] = makeRow(id);
  },
};

const allKeys: Suite['handlers'] = {
  'Object.keys().length in a command': ({ byKey }) => Object.keys(byKey).length,
  'rows = { ...rows, [key]: row }'(state, id) {
    state.byKey = { ...state.byKey, [`key-${id}`]: { ...makeRow(id), total: 1 } };
  },
};

const scans: Suite['handlers'] = {
  'Object.values().filter()': ({ byKey }) => Object.values(byKey).filter((row) => row.open).length,
  'for..in'({ byKey }) {
    let sum = 0;
    for (const key in byKey) sum += (byKey[key] as Row).total;
    return sum;
  },
};

export const suites: readonly Suite[] = [
  { kind: 'commands', field: 'map', size: 10_000, width: 256, handlers: oneEntry },
  { kind: 'commands', field: 'byKey', size: 10_000, width: 256, handlers: oneKey },
  { kind: 'commands', field: 'byKey', size: 10_000, handlers: allKeys },
  { kind: 'queries', field: 'byKey', size: 10_000, handlers: scans },
];

export const machine = defineMachine({ module: import.meta.url, ...definitionOf(suites) });
