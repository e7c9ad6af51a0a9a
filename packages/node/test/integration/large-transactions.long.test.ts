/** Runs calls whose views or undo would not fit beside the state, in a real heap of 128 MiB. */
import { log, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';

const machine = (migrate: string): string => `
import { copyOf, defineMachine } from '@rsl/node';
const changes = {
  restructure({ rows }) {
    for (const row of rows.values()) {
      row.place = { x: row.x, y: row.y };
      delete row.x;
      delete row.y;
    }
  },
  setField({ rows }) {
    for (const row of rows.values()) row.x += 1;
  },
  replaceAll(state) {
    const rows = new Map();
    for (const key of state.rows.keys()) rows.set(key, { z: key });
    state.rows = rows;
  },
  readAll({ rows }) {
    for (const row of rows.values()) if (row.from > row.to) row.x = 0;
  },
  copyAll: (state) => void copyOf(state),
  copyOften(state) {
    for (let i = 0; i < 5_000; i += 1) state.list = state.list.toReversed();
  },
};
export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({ rows: new Map(), list: Array.from({ length: 5_000 }, (_, i) => i) }),
  commands: {
    ...changes,
    fill({ rows }) {
      for (let i = 0; i < 5_000; i += 1)
        rows.set(rows.size, { x: i, y: i, from: new Date(i), to: new Date(i) });
      return rows.size;
    },
  },
  queries: {
    sample: ({ rows }) => [rows.size, rows.get(1)],
    scan: ({ rows }) => [...rows.values()].findIndex(({ from, to }) => from > to),
  },
  // With a save in progress, the heap is so near its limit that it may briefly count as full.
  freesMemory: Object.keys(changes),
  migrate: { ${migrate} },
});`;

const main = (body: string): string => `
import { silentLogger as logger, startNode } from '@rsl/node';
import { machine } from './machine.js';
const node = await startNode({ machine, dataDir: 'data', log: ${JSON.stringify(log)}, logger });
const patiently = { timeoutMs: 120_000 };
${body}
console.log(JSON.stringify(await node.queries.sample(undefined, patiently)));
await node.close();`;

const fillAndChange = `
// The heap is then 37 % full.
while ((await node.commands.fill(undefined, patiently)) < 85_000) gc();
for (const name of ['restructure', 'setField', 'replaceAll', 'readAll', 'copyAll', 'copyOften'])
  console.log(await node.commands[name](undefined, patiently).catch(({ code }) => code));
console.log(await node.queries.scan(undefined, patiently).catch(({ code }) => code));`;

const awaitAlarm = `
while (node.status().alarms.every(({ kind }) => kind !== 'release-failed'))
  await new Promise((resolve) => setTimeout(resolve, 50));
console.log(node.status().alarms.map(({ message }) => message).join());`;

test('a call or a migration that reads or changes more than the heap can track fails', async () => {
  const app = new TestApp();
  const run = async (migrate: string, body: string): Promise<string[]> => {
    app.write({ 'machine.js': machine(migrate), 'main.js': main(body) });
    const { stdout } = await app.exec('--max-old-space-size=128', '--expose-gc', 'main.js');
    return stdout.trim().split('\n');
  };
  const lines = await run('', fillAndChange);
  const sample = lines.pop() as string;
  expect(lines).toEqual(Array(7).fill('RSL_UNSUPPORTED_VALUE'));
  const row = { x: 1, y: 1, from: new Date(1).toJSON(), to: new Date(1).toJSON() };
  expect(JSON.parse(sample)).toEqual([85_000, row]);
  for (const name of ['restructure', 'readAll'])
    expect(await run(`2: changes.${name}`, awaitAlarm)).toEqual([
      expect.stringContaining('migration 2 failed: the transaction takes more memory'),
      sample,
    ]);
});
