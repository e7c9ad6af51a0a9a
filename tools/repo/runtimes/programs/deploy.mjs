// Deploys an edit of a machine in the folder in the argument, and prints the state and release. The
// machine imports another file, copied and external packages, and a module of Node.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startNode } from '@rsl/node';

const { fee, folder, isPlain } = JSON.parse(process.argv[2]);
// Where the runtime strips types by itself, the machine is written in TypeScript.
const [extension, type] =
  process.features.typescript && !isPlain ? ['mts', ': number'] : ['mjs', ''];
const files = {
  'node_modules/twice/package.json': '{ "type": "module", "exports": "./index.js" }',
  'node_modules/twice/index.js': `import { parse, number } from 'valibot';
    import pino from 'pino';
    import old from './old.cjs';
    export const twice = (n) => (pino().debug(n), parse(number(), n) * old.factor);`,
  'node_modules/twice/old.cjs': `globalThis.loadedAtMs = Date.now();
    exports.factor = loadedAtMs === 0 && new Date(0).constructor === Date ? 2 : NaN;`,
  [`fee.${extension}`]: `export const fee${type} = ${fee};`,
  [`fees.${extension}`]: `import { randomUUID } from 'node:crypto';
    import { defineMachine } from '@rsl/node';
    import { twice } from 'twice';
    import { fee } from './fee.${extension}';
    export const machine = defineMachine({
      module: import.meta.url, external: ['pino'],
      state: () => ({ fees: [] }),
      commands: {
        charge: ({ fees }) => (fees.push(twice(fee)), fees),
        hasContextTime: (_, __, { timeMs }) => Date.now() === timeMs,
        makeId: () => ({ id: randomUUID() }),
      },
    });`,
};
for (const [name, text] of Object.entries(files)) {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}

const { machine } = await import(pathToFileURL(join(folder, `fees.${extension}`)).href);
const errors = [];
const record = (fields) => errors.push(fields.err?.stack);
const logger = { debug() {}, info() {}, warn: record, error: record };
const log = { segmentBytes: 262_144 };
const node = await startNode({ machine, dataDir: join(folder, 'data'), log, logger });
assert.equal(await node.commands.hasContextTime(), true);
await assert.rejects(node.commands.makeId(), /differs between replicas/);
assert.match(errors.join(), /fees\.m[jt]s:11:/);
console.log(`${await node.commands.charge()} ${node.status().release.own}`);
await node.close();
