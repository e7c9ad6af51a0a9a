/** Gives the frozen copies of rows to popular packages, over many seeds. */
import { join } from 'node:path';
import { install } from '@rsl/fixtures/node/popular-packages.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { test } from 'vitest';
import { checkScans, type Uses } from '../scan-model.ts';

const packages: Record<string, Uses> = {
  lodash: {
    imports: "import _ from 'lodash';",
    reads: [
      "[_.sortBy(rows, 'n', 'id'), _.countBy(s.list, 'tags.length'), _.uniq(rows).length]",
      "[_.merge({}, r, { lines: [{ more: 1 }] }), _.set(_.cloneDeep(r), 'tags[0]', 1)]",
    ],
    writes: [
      'return _.attempt(() => (r.n = 1)).code',
      "_.set(r, 'lines[0].count', -5)",
      "_.pull(r.tags, 'a')",
      '_.merge(r, { n: -1 })',
    ],
  },
  'es-toolkit': {
    imports: "import { cloneDeep, groupBy, isEqual, merge } from 'es-toolkit';",
    reads: ['[isEqual(r, cloneDeep(r)), merge(cloneDeep(r), { n: 5 }), groupBy(rows, (x) => x.n)]'],
    writes: ['merge(r, { n: -1 })'],
  },
  ramda: {
    imports: "import * as R from 'ramda';",
    reads: ["[R.sortBy(R.prop('n'), rows), R.assocPath(['tags', 0], 1, r), R.equals(r, rows[0])]"],
    writes: [],
  },
  remeda: {
    imports: "import * as remeda from 'remeda';",
    reads: ['[remeda.sortBy(rows, (x) => x.n), remeda.clone(r), remeda.isDeepEqual(r, rows[0])]'],
    writes: [],
  },
  'date-fns': {
    imports: "import { addDays } from 'date-fns';",
    reads: ['rows.map(({ at }) => at && addDays(at, 1))'],
    writes: [],
  },
  immer: {
    imports: "import { produce, setAutoFreeze } from 'immer'; setAutoFreeze(false);",
    reads: ['produce(r.lines, (lines) => void (lines[0].count = 1))'],
    writes: [],
  },
};

test('queries that use packages agree with plain data and with testMachine', async () => {
  const app = new TestApp();
  const folder = await install(app, Object.keys(packages));
  for (const [seed, [name, uses]] of Object.entries(packages).entries()) {
    app.link(`node_modules/${name}`, join(folder, 'node_modules', name));
    await checkScans(app, uses, /* firstSeed */ 2 + seed, /* steps */ 600);
  }
});
