/** Popular packages, and what handlers do with them. They are not in the workspace's lockfile. */
import type { Files } from '@rsl/fixtures/node/test-app.ts';

interface Use {
  readonly version: string;
  readonly head: string;
  /** An expression on `order`, a part of the state, that must give its result of plain Node. */
  readonly works?: string;
  /** An expression that must fail a command, and work in a query. */
  readonly refused?: string;
}

export const uses: Readonly<Record<string, Use>> = {
  dayjs: {
    version: '1.11.23',
    head: "import dayjs from 'dayjs'",
    works: "dayjs().add(1, 'month').diff(order.at, 'millisecond')",
  },
  moment: {
    version: '2.31.0',
    head: "import moment from 'moment'",
    works: '[moment().toISOString(), moment(order.at).fromNow()]',
  },
  luxon: {
    version: '3.7.2',
    head: "import { DateTime } from 'luxon'",
    works: "DateTime.now().setZone('Asia/Tokyo').plus({ days: 1 }).toISO()",
  },
  'date-fns': {
    version: '4.4.0',
    head: "import * as fns from 'date-fns'",
    works: '[fns.addDays(order.at, 3), fns.constructNow(order.at)]',
  },
  'decimal.js': {
    version: '10.6.0',
    head: "import Decimal from 'decimal.js'",
    works: 'new Decimal(order.price).div(3).toFixed(8)',
  },
  'big.js': {
    version: '7.0.1',
    head: "import Big from 'big.js'",
    works: 'Big(order.price).times(3).toString()',
  },
  'bignumber.js': {
    version: '11.1.5',
    head: "import BigNumber from 'bignumber.js'",
    works: 'BigNumber(order.price).sqrt().toFixed(8)',
  },
  zod: {
    version: '4.6.7',
    head: "import { z } from 'zod'",
    works: 'z.object({ at: z.date(), tags: z.set(z.string()) }).parse(order)',
  },
  valibot: {
    version: '1.6.0',
    head: "import * as v from 'valibot'",
    works: 'v.parse(v.object({ at: v.date(), price: v.string() }), order)',
  },
  arktype: {
    version: '3.0.7',
    head: "import { type } from 'arktype'",
    works: "type({ at: 'Date', price: 'number' })(order).summary",
  },
  yup: {
    version: '1.7.1',
    head: "import * as yup from 'yup'",
    works: 'yup.object({ price: yup.number() }).validateSync(order)',
  },
  joi: {
    version: '18.3.2',
    head: "import Joi from 'joi'",
    works: "Joi.object({ at: Joi.date().max('now') }).validate(order).error.message",
  },
  ajv: {
    version: '8.21.0',
    head: "import Ajv from 'ajv'",
    works: "new Ajv().validate({ type: 'array', maxItems: 2 }, order.lines)",
  },
  uuid: {
    version: '14.0.3',
    head: "import * as uuid from 'uuid'",
    works: 'uuid.v5(order.price, uuid.v5.URL)',
    refused: 'uuid.v7()',
  },
  nanoid: { version: '5.1.16', head: "import { nanoid } from 'nanoid'", refused: 'nanoid()' },
  ulid: {
    version: '3.0.2',
    head: "import { ulid } from 'ulid'",
    works: 'ulid(undefined, Math.random).slice(0, 10)',
    refused: 'ulid()',
  },
  '@paralleldrive/cuid2': {
    version: '3.3.0',
    head: "import { createId } from '@paralleldrive/cuid2'",
    refused: 'createId()',
  },
  rfdc: {
    version: '1.4.1',
    head: "import rfdc from 'rfdc'; const clone = rfdc()",
    works: 'clone(order)',
  },
  klona: { version: '2.0.6', head: "import { klona } from 'klona'", works: 'klona(order)' },
  'fast-copy': { version: '4.3.5', head: "import { copy } from 'fast-copy'", works: 'copy(order)' },
  dequal: {
    version: '2.0.3',
    head: "import { dequal } from 'dequal'",
    works: '[dequal(order, sample()), dequal(order.at, new Date())]',
  },
  lodash: {
    version: '4.18.1',
    head: "import _ from 'lodash'; const equals = _.curry(_.isEqual)",
    works: '[_.cloneDeep(order), equals(order)(sample()), _.now()]',
  },
  ramda: {
    version: '0.32.0',
    head: "import * as R from 'ramda'",
    works: '[R.clone(order), R.equals(order, sample())]',
  },
  immutable: {
    version: '5.2.1',
    head: "import { fromJS } from 'immutable'",
    works: "fromJS(order).setIn(['lines', 0, 'count'], 9).toJS()",
  },
  immer: {
    version: '11.2.26',
    head: "import { produce } from 'immer'",
    works: 'produce(sample().lines, (draft) => void draft.pop())',
  },
  'lru-cache': {
    version: '11.6.9',
    head: "import { LRUCache } from 'lru-cache'",
    works: 'new LRUCache({ max: 1 }).set(1, 1).set(2, 2).size',
    refused: 'new LRUCache({ max: 1, ttl: 9 }).set(1, 1).size',
  },
  debug: { version: '4.4.3', head: "import debug from 'debug'", works: "debug('shop')('unseen')" },
  pino: {
    version: '10.4.0',
    head: "import pino from 'pino'; const log = pino()",
    works: "log.info({ order }, 'from a handler')",
  },
};

export const namesWith = (kind: 'works' | 'refused'): string[] =>
  Object.keys(uses).filter((name) => uses[name]?.[kind] !== undefined);

const tableOf = (kind: 'works' | 'refused'): string =>
  namesWith(kind)
    .map((name) => `'${name}': (order) => ${uses[name]?.[kind]}`)
    .join(',\n');

export const appFiles = (rounding: string): Files => ({
  'uses.js': `${Object.values(uses)
    .map(({ head }) => head)
    .join(';\n')};
    Decimal.set({ rounding: Decimal.${rounding} });
    export const sample = () => ({
      at: new Date(1e12), price: '10.12', lines: [{ count: 1 }, { count: 2 }],
      tags: new Set(['a']), notes: new Map([['b', { at: new Date(5) }]]),
    });
    export const works = { ${tableOf('works')} };
    export const refused = { ${tableOf('refused')} };`,
  'machine.js': `import { defineMachine } from '@rsl/node';
    import { z } from 'zod';
    import { refused, sample, works } from './uses.js';
    export const machine = defineMachine({
      module: import.meta.url,
      external: ['pino'],
      state: () => ({ order: sample(), results: [] }),
      schemas: { run: z.string() },
      commands: {
        run({ order, results }, name, { timeMs }) {
          results.push({ name, timeMs, value: works[name](order) });
          return results.at(-1);
        },
        refuse: ({ results }, name) => results.push(refused[name]()),
      },
      queries: {
        results: ({ results }) => results,
        allow: (_, name) => refused[name](),
        rounding: () => '${rounding}',
      },
    });`,
  // Runs the calls in its argument without the library, each with the clock at its time.
  'plain.js': `import { writeFileSync } from 'node:fs';
    import { serialize } from 'node:v8';
    let nowMs = 0;
    Date.now = () => nowMs;
    globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
      construct: (Real, args) => (args.length > 0 ? new Real(...args) : new Real(nowMs)),
    });
    const { sample, works } = await import('./uses.js');
    const results = JSON.parse(process.argv[2]).map(({ name, timeMs }) => {
      nowMs = timeMs;
      return { name, timeMs, value: works[name](sample()) };
    });
    writeFileSync('expected', serialize(results));`,
});
