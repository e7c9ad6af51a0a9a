/** Mutants that make the server’s snapshots inconsistent or different across replicas. */
import { inFile, type Mutant } from '../mutant.ts';

const frozenViewsTest = 'apps/server/test/frozen-views.test.ts';

const keyspace = inFile(
  'apps/server/src/state/keyspace.ts',
  [frozenViewsTest],
  [
    {
      name: 'modifies an entry in place while a view shares it',
      rule: 'P9',
      find: 'if (entry.generation >= this.#openViewGeneration) return entry;',
      replace: 'if (entry.generation >= 0) return entry;',
    },
    {
      name: 'overwrites the value of an entry that a view shares',
      rule: 'P9',
      find: `current.generation >= this.#openViewGeneration
          ? current`,
      replace: `current.generation >= 0
          ? current`,
    },
    {
      name: 'leaves the expiry on the old entry when copying it',
      rule: 'P7',
      find: 'this.expiries.replace(entry, replacement);',
      replace: '',
    },
  ],
);

const itemTable = inFile(
  'apps/server/src/state/collections/item-table.ts',
  ['apps/server/test/collections.test.ts'],
  [
    {
      name: 'modifies a large hash or set that a view shares',
      rule: 'P9',
      find: 'const cells = shard?.cells.slice() ?? [];',
      replace: 'const cells = shard?.cells ?? [];',
    },
  ],
);

const entryTable = inFile(
  'apps/server/src/state/entry-table.ts',
  [frozenViewsTest],
  [
    {
      name: 'modifies a table shard that a view shares',
      rule: 'P9',
      find: 'const copy = shard?.slice() ?? [];',
      replace: 'const copy = shard ?? [];',
    },
  ],
);

const list = inFile(
  'apps/server/src/state/list.ts',
  ['apps/server/src/state/list.test.ts'],
  [
    {
      name: 'shares the back deque between a list and its copy',
      rule: 'P9',
      find: 'copy.#back = this.#back.copy();',
      replace: 'copy.#back = this.#back;',
    },
  ],
);

export const serverStateMutants: readonly Mutant[] = [
  ...keyspace,
  ...itemTable,
  ...entryTable,
  ...list,
];
