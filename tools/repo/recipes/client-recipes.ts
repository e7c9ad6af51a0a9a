/** The recipes for programs that only call a group. None has a bundler setting for RSL. */
import { readBlock } from './page.ts';
import type { Recipe } from './recipe.ts';

const typescript = ['typescript@6.0.3', '@types/node@26.6.13'];

/** Has the type of the machine in counter-group.ts. A bundle that includes this file fails. */
const machine = `
import { defineMachine } from '@rsl/machine';
export const machine = defineMachine({
  state: () => ({ count: 0 }),
  commands: { add: (state) => ++state.count, refuse() {} },
  queries: { count: (state) => state.count },
});
throw new Error('the machine was loaded');
`;

const callGroup = `
import assert from 'node:assert/strict';
import { ApplicationError, connect } from '@rsl/client';
import type { machine } from './machine.js';

async function main() {
  const client = connect<typeof machine>({ addresses: [process.env.RSL_RECIPE_ADDRESS ?? ''] });
  const count: number = await client.commands.add();
  assert.equal(await client.queries.count(), count);
  for await (const watched of client.watch.count()) if (watched === count) break;
  await assert.rejects(client.commands.refuse(), ApplicationError);
  // @ts-expect-error The calls are typed.
  void client.commands.subtract;
  await client.close();
}
void main();
`;

const program = { 'machine.ts': machine, 'main.ts': callGroup };

/** Without `skipLibCheck`, so that the declarations cannot need a package that is missing. */
const checkTypes = 'tsc --noEmit --strict --module nodenext --target es2022 --types node main.ts';

/** Fails if @rsl/client has brought anything but the packages that it needs. */
const checkInstalled = `
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
const listed = (folder) => readdirSync(folder).filter((name) => !name.startsWith('.')).sort();
assert.deepEqual(listed('node_modules'), ['@rsl']);
assert.deepEqual(listed('node_modules/@rsl'), ['client', 'core', 'machine', 'transport-tcp']);
`;

const esbuild = 'esbuild main.ts --bundle --platform=node --log-level=warning';

const nextFiles = {
  'machine.ts': machine,
  'client.ts': readBlock('client-next'),
  'app/layout.js': 'export default ({ children }) => <html><body>{children}</body></html>;',
  'app/page.js': `
import { getClient } from '../client';
export const dynamic = 'force-dynamic';
export default async () => <p>{'count: ' + (await getClient().queries.count())}</p>;
`,
  'app/add/route.ts': `
import { ApplicationError } from '@rsl/client';
import { getClient } from '../../client';
export async function POST() {
  const error = await getClient().commands.refuse().catch((error) => error);
  if (!(error instanceof ApplicationError)) throw error;
  return Response.json(await getClient().commands.add());
}
`,
  'visit.js': `
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import next from 'next';
const app = next({ dev: process.argv[2] === 'dev' });
await app.prepare();
const server = createServer(app.getRequestHandler()).listen(0, '127.0.0.1');
await once(server, 'listening');
const url = 'http://127.0.0.1:' + server.address().port;
const readCount = async () => Number(/count: (\\d+)/.exec(await (await fetch(url)).text())[1]);
const before = await readCount();
assert.equal(await (await fetch(url + '/add', { method: 'POST' })).json(), before + 1);
assert.equal(await readCount(), before + 1);
process.exit(0);
`,
};

const nextEnvironment = 'NEXT_TELEMETRY_DISABLED=1 RSL_ADDRESS=$RSL_RECIPE_ADDRESS';

export const clientRecipes: readonly Recipe[] = [
  {
    name: 'client-alone',
    packages: ['@rsl/client'],
    dependencies: [],
    files: { 'check.js': checkInstalled },
    commands: ['node check.js'],
  },
  {
    name: 'client-esbuild',
    packages: ['@rsl/client'],
    dependencies: ['esbuild@0.28.2', ...typescript],
    files: program,
    commands: [
      checkTypes,
      `${esbuild} --format=esm --minify --outfile=main.mjs`,
      `${esbuild} --format=cjs --minify --outfile=main.cjs`,
      `${esbuild} --format=cjs --conditions=development --outfile=development.cjs`,
      'rm -r node_modules',
      'node main.mjs && node main.cjs && node development.cjs',
    ],
  },
  {
    name: 'client-vite',
    packages: ['@rsl/client'],
    dependencies: ['vite@8.4.6'],
    files: { ...program, 'inline.config.js': 'export default { ssr: { noExternal: true } };' },
    commands: [
      'vite build --ssr main.ts && node dist/main.js',
      // By default, Vite leaves installed packages out of a server's bundle.
      'vite build --ssr main.ts --config inline.config.js',
      'rm -r node_modules',
      'node dist/main.js',
    ],
  },
  {
    name: 'client-next',
    packages: ['@rsl/client'],
    dependencies: [
      'next@16.5.3',
      'react@19.3.1',
      'react-dom@19.3.1',
      '@types/react@19.3.5',
      ...typescript,
    ],
    files: nextFiles,
    commands: [
      'next build',
      'node visit.js',
      'next build --webpack',
      'node visit.js',
      'node visit.js dev',
    ].map((command) => `${nextEnvironment} ${command}`),
  },
];
