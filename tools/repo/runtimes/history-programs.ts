/** The applications that histories.long.test.ts runs; see programs/history.mjs for calls.js. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { appFiles, namesWith } from '@rsl/fixtures/node/popular-packages.ts';
import { type Files, machineSource } from '@rsl/fixtures/node/test-app.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { root } from '../packages/tarballs.ts';

export interface Program {
  readonly files: () => Files;
  /** The members that must stop at a limit. All others must finish. */
  readonly stops?: readonly string[];
  readonly needs?: 'packages' | 'sqlite';
}

const importCache = "import { cache } from '@rsl/node';";

/** `stage` is an expression on `n`, and `read` one on `queries` and the options `o`. */
const callsOf = (stage: string, read: string, more = ''): Files => ({
  'calls.js': `export const stage = (n) => ${stage};
    export const read = (queries, o) => ${read};
    ${more}`,
});

/** Node 20 cannot import TypeScript, so this compiles the example to one file. */
function example(path: string, name: string, calls: Files): Program {
  const files = (): Files => {
    const { buildSync } = createRequire(packagePath('@rsl/releases', 'package.json'))('esbuild');
    const contents = `export { ${name} as machine } from './${path}';`;
    const stdin = { contents, resolveDir: join(root, 'examples') };
    const options = { bundle: true, format: 'esm', packages: 'external', write: false };
    const { outputFiles } = buildSync({ stdin, tsconfigRaw: {}, ...options });
    return { 'machine.js': outputFiles[0].text, ...calls };
  };
  return { files };
}

/** The command `run` stores the value of `expression` for each of the `args` of a stage. */
const inline = (head: string, expression: string, args: string, stops?: string[]): Program => ({
  files: () => ({
    'machine.js': machineSource(expression, head),
    ...callsOf(`${args}.map((one) => ['run', one])`, 'queries.read(false, o)'),
  }),
  ...(stops && { stops }),
});

const token = "'00000000-0000-4000-8000-000000000000'";
const sqlite = `import { SqliteStore } from '@rsl/state-sqlite';
  export const storeIn = (dataDir) => new SqliteStore(dataDir + '/state.sqlite');
  export const options = { effects: { welcome() {} } };`;

export const programs: Readonly<Record<string, Program>> = {
  'the quick start': example(
    'quick-start/stock.mjs',
    'stock',
    callsOf(
      "[['take', 'tea'], ['add', { item: 'tea', count: n }], ['take', 'tea']]",
      "queries.count('tea', o)",
    ),
  ),
  'the bank': example(
    'bank/bank.ts',
    'bank',
    callsOf(
      `[['open', 'a' + n], ['deposit', { id: 'a0', amount: 7n }],
        ['deposit', { id: 'a2', amount: 1 }]]`,
      "queries.balance('a0', o)",
    ),
  ),
  'the HTTP cluster': example(
    'http-cluster/store.ts',
    'store',
    callsOf(
      "[['put', { key: 'a', value: 'v' + n }], ['put', { key: 'k' + n, value: '' }]]",
      "queries.get('a', o)",
    ),
  ),
  'the job queue': example(
    'job-queue/jobs.ts',
    'jobQueue',
    callsOf(
      `[['put', 'a'], ['put', 'b'], ['claim', 0], ['claim', 1e9],
        ['acknowledge', { id: n, attempt: 1 }]]`,
      'queries.waitingCount(undefined, o)',
    ),
  ),
  'the lock service': example(
    'lock-service/locks.ts',
    'lockService',
    callsOf(
      "[['acquire', 'a'], ['acquire', 'b'], ['release', 'b']]",
      "queries.isHeld('a', o)",
      'export const usesSession = true;',
    ),
  ),
  'the theater': example(
    'seat-reservation/theater.ts',
    'theater',
    callsOf(
      `[['hold', { seat: 99, token: ${token}, holdMs: 1e9 }],
      ['hold', { seat: n + 1, token: ${token}, holdMs: 1e9 }],
      ['book', { seat: n + 1, token: ${token}, email: 'a@example.com' }],
      ['book', { seat: 50, token: ${token}, email: 'a@example.com' }]]`,
      'queries.seats(undefined, o)',
      'export const options = { effects: { sendEmail() {} } };',
    ),
  ),
  'the accounts in SQLite': {
    needs: 'sqlite',
    ...example(
      'sqlite/accounts.ts',
      'accounts',
      callsOf(
        `[['add', { id: n, name: 'a', balance: 9 }], ['add', { id: 0, name: 'b', balance: 1 }],
        ['transfer', { from: 0, to: n, amount: 4 }]]`,
        'queries.balances(-1, o)',
        sqlite,
      ),
    ),
  },
  'popular packages': {
    needs: 'packages',
    files: () => ({
      ...appFiles('ROUND_UP'),
      ...callsOf(
        `[...${JSON.stringify(namesWith('works'))}.map((name) => ['run', name]),
          ...${JSON.stringify(namesWith('refused'))}.map((name) => ['refuse', name])]`,
        // The query `allow` fills a pool of random bytes. Versions of Node print values
        // differently, so compare JSON.
        "queries.allow('nanoid', o).then(() => queries.results('', o)).then(JSON.stringify)",
      ),
    }),
  },
  'a cache of a slow function': inline(
    `${importCache} const roots = cache(new Map());
    function root(n) {
      if (!roots.has(n)) { let i = 0; while (i * i < n) i += 1; roots.set(n, i); }
      return roots.get(n);
    }`,
    'argument.reduce((sum, n) => sum + root(n), 0)',
    '[Array.from({ length: 3 * (n + 1) }, (_, i) => (6e7 + i) ** 2)]',
  ),
  'recursion that a cache makes shallow': inline(
    `${importCache} const sums = cache(new Map([[0, 0]]));
    const sum = (n) => sums.get(n) ?? sums.set(n, n + sum(n - 1)).get(n);`,
    'sum(argument)',
    '[1, 2, 3, 4].map((i) => 400 * (4 * n + i))',
  ),
  'deep recursion': inline(
    'const depthOf = (n) => (n === 0 ? 0 : 1 + depthOf(n - 1));',
    'depthOf(argument)',
    '[10, 10_000 * n]',
    ['the default stack', 'a small stack', 'a small heap', 'another Node'],
  ),
  'deep JSON': inline(
    'const nest = (n) => JSON.parse("[".repeat(n) + "]".repeat(n));',
    'structuredClone(nest(argument)).length',
    '[10, 800 * n]',
    ['a small stack'],
  ),
  'large spreads': inline('', 'Math.max(...Array(argument).keys())', '[10, 40_000 * n]', [
    'a small stack',
  ]),
  'large temporary data': inline(
    '',
    'Array.from({ length: argument }, (_, id) => ({ id })).length',
    '[10, 2e6 * n]',
    ['a small heap'],
  ),
};

/** Its results do depend on the member's history, which the test must notice. */
export const counterInModule = inline(
  `${importCache} const ids = cache([]);`,
  'ids.push(0)',
  '[0]',
);
