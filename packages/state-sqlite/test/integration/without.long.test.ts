/** Finds a wrong call with `rsl history`, leaves it out, and restores the result. */
import { join } from 'node:path';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { expect, test, vi } from 'vitest';
import { SqliteStore } from '../../src/index.ts';

const states = {
  SQLite: {
    state: 'onDisk()',
    create: "state.exec('CREATE TABLE rows (text)')",
    add: "state.run('INSERT INTO rows VALUES (?)', text)",
    list: "state.all('SELECT text FROM rows').map((row) => row.text)",
  },
  memory: {
    state: '() => ({ rows: [] })',
    create: '{}',
    add: 'state.rows.push(text)',
    list: '[...state.rows]',
  },
};

const sourceOf = ({ add, create, list, state }: typeof states.memory, migration = '') => `
  import { defineMachine, effect, onDisk, timer } from '@rsl/node';
  const add = (state, text) => void ${add};
  const list = (state) => ${list};
  export const machine = defineMachine({
    module: import.meta.url,
    state: ${state},
    migrate: { 2: (state) => ${create}, ${migration} },
    effects: { send: effect() },
    timers: { later: timer() },
    commands: {
      run(state, text, { effects, timers }) {
        add(state, text);
        effects.send(text);
        timers.after(text === 'last' ? 3_600_000 : 1).later(text);
      },
      later: (state, text) => add(state, text + ' later'),
      count: (state) => list(state).length,
    },
    sessionEnded(state, session, { effects }) {
      add(state, 'ended');
      if (!list(state).includes('wrong')) effects.send('new');
    },
    queries: { read: list },
  });`;

test.each(['SQLite', 'memory'] as const)(
  'with a state in %s',
  async (kind) => {
    const app = new TestApp();
    app.link('node_modules/@rsl/state-sqlite', packagePath('@rsl/state-sqlite'));
    const main = packagePath('rsl', 'dist/production/main.js');
    const source = ['--data', 'data', ...(kind === 'SQLite' ? ['--store', 'sqlite'] : [])];
    const rsl = async (...args: string[]) =>
      (await app.exec(main, ...args)).stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
    const sent: string[] = [];
    async function start(name: string, migration?: string) {
      const dataDir = join(app.folder, name);
      async function send(text: string) {
        if (name === 'data' && text === 'last') throw new Error('the receiver is down');
        sent.push(text);
      }
      const { machine } = await app.deploy(sourceOf(states[kind], migration));
      const store = kind === 'SQLite' && { store: () => new SqliteStore(join(dataDir, 'db')) };
      const node = await app.startMachine(machine, {
        dataDir,
        effects: { send },
        ...store,
      } as never);
      const run = async (text: string) => {
        await node.commands.run(text);
        await vi.waitFor(
          async () => expect(await node.queries.read()).toContain(`${text} later`),
          20_000,
        );
      };
      return { node, run };
    }
    const migration = "3: (state) => add(state, 'migrated')";
    const first = await start('data');
    await first.run('first');
    await first.node.snapshots.saveNow();
    await first.run('wrong');
    await (await first.node.openSession()).close();
    await first.node.close();
    const { node, run } = await start('data', migration);
    await run('kept');
    await node.commands.run('last');
    await (node.commands as never as { count(): unknown }).count();
    await vi.waitFor(() => expect(node.status().effects).toMatchObject([{ pending: 1 }]), 20_000);
    await node.close();

    const calls = await rsl('history', ...source);
    const { id } = calls.find(({ args, name }) => name === 'run' && args === 'wrong');
    const replay = ['replay', ...source, '--without', id, '--to', 'backup'];
    await expect(rsl(...replay)).rejects.toThrow('rerun with --yes');
    await expect(rsl(...replay, '--without', id.replace(/\..*/, '.9'))).rejects.toThrow(
      'the history has no call',
    );
    expect(await rsl(...replay, '--yes')).toMatchObject([
      { id, before: { effects: [{ args: 'wrong' }] }, after: null },
      { kind: 'timer', args: 'wrong', after: null },
      { kind: 'hook', after: { effects: [{ args: 'new' }] } },
      { name: 'count', before: { result: 9 }, after: { result: 7 } },
      { unverifiedSlots: 0 },
    ]);
    await rsl('restore', 'backup', '--data', 'restored');
    sent.length = 0;
    const restored = (await start('restored', migration)).node;
    const rows = ['first', 'first later', 'ended', 'migrated', 'kept', 'kept later', 'last'];
    expect(await restored.queries.read()).toEqual(rows);
    await vi.waitFor(() => expect(sent.toSorted()).toEqual(['last', 'new']), 20_000);
    expect(restored.status().timers).toMatchObject([{ name: 'later', pending: 1 }]);
  },
  120_000,
);
