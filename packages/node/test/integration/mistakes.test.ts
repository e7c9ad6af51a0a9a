/** Makes each mistake of a table in each kind of handler, in a group of three processes. */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { type Files, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { connect, type Machine } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';
import { adviceByKind, type Mistake, mistakes as all } from '../mistakes.ts';
import { Server, serverSource } from '../server-process.ts';

// An endless loop takes seconds, and a migration needs a deploy.
const isLong = process.env['RSL_LONG'] === '1';
const isSlow = ({ kind }: Mistake): boolean => kind === 'timeout' || kind === 'memory';
const mistakes = all.filter((one) => isLong || !isSlow(one) || one === all.find(isSlow));
const inMigrations = (isLong ? mistakes : mistakes.slice(0, 1)).filter(
  ({ kind }) => kind !== 'timeout',
);

type Calls<Name extends string> = Record<Name, (arg: unknown, options: object) => Promise<unknown>>;
type App = Machine<unknown, Calls<'run' | 'plan' | 'parse' | 'ping'>, Calls<'ask' | 'state'>>;

const callOf = (mistake: Mistake) => [mistakes.indexOf(mistake), mistake.arg];
const filesOf = (list: readonly Pick<Mistake, 'body' | 'head'>[]): Files =>
  Object.fromEntries(
    list.map(({ body, head = '' }, i) => [
      `mistake${i}.js`,
      `${head}\nexport default function (state, arg) {\n${body}\n}`,
    ]),
  );

const machineWith = (migration?: Mistake): Files => ({
  'machine.js': `import { defineMachine, timer } from '@rsl/node';
    import { z } from 'zod';
    ${mistakes.map((_, i) => `import m${i} from './mistake${i}.js';`).join('')}
    const all = [${mistakes.map((_, i) => `m${i}`).join()}];
    const make = (state, [i, arg]) => void all[i](state, arg);
    const change = (state, call) => ((state.count += 1), make(state, call), state.count);
    export const machine = defineMachine({
      module: import.meta.url,
      state: () => ({
        count: 0, carts: {}, list: [1, 2, 3], parents: new Map([['a', 'b'], ['b', 'a']]),
      }),
      schemas: { parse: z.any().transform((call) => make(undefined, call)) },
      timers: { fire: timer() },
      commands: {
        run: change,
        fire: change,
        plan: (_, call, { timers }) => timers.after(0).fire(call),
        parse: (state) => (state.count += 1),
        ping: () => 'pong',
      },
      queries: { ask: make, state: (state) => state },
      migrate: { ${migration ? `2: (s) => change(s, ${JSON.stringify(callOf(migration))})` : ''} },
    });`,
});

/** The limit on memory is the transaction's, so its error has no place. */
function refusalOf(handler: string, mistake: Mistake): RegExp {
  const place = `mistake${mistakes.indexOf(mistake)}\\.js:\\d+: (the query )?${handler} `;
  return new RegExp(`${mistake.kind === 'memory' ? '' : place}.*${adviceByKind[mistake.kind]}`);
}

test('a mistake fails one call with advice, and a deploy fixes it', {
  timeout: 1_800_000,
}, async () => {
  const app = new TestApp();
  app.write({ ...filesOf(mistakes), ...machineWith(), 'server.js': serverSource });
  app.link('node_modules/zod', dirname(createRequire(import.meta.url).resolve('zod/package.json')));
  const addresses = await Promise.all([1, 2, 3].map(async () => `127.0.0.1:${await freePort()}`));
  const members = Object.fromEntries(addresses.map((address, i) => [i + 1, address]));
  let servers: Server[] = [];
  /** Fails if a member has stopped by itself. */
  async function restartAll(): Promise<void> {
    await Promise.all(servers.map((server) => server.stop()));
    servers = [1, 2, 3].map((id) => new Server(app.folder, { id, members, dataDir: `data/${id}` }));
    await Promise.all(servers.map((server) => server.nextReply()));
  }
  await restartAll();
  await servers[0]?.call('createGroup', patiently);
  const client = connect<App>({ addresses });
  onTestFinished(() => client.close());
  const { commands, queries } = client;
  const initial = await queries.state(undefined, patiently);
  const eventually = { timeout: patiently.timeoutMs };
  const onNode = (method: string, ...args: unknown[]) =>
    servers[0]?.call(method, ...args, patiently);
  async function expectUnharmed(): Promise<void> {
    expect(await commands.ping(undefined, patiently)).toBe('pong');
    for (const server of servers)
      expect(await server.call('queries.state', undefined, patiently)).toEqual(initial);
  }

  for (const mistake of mistakes) {
    const { kind, name, needs } = mistake;
    const call = callOf(mistake);
    if (needs !== 'writes')
      await expect(onNode('queries.ask', call), name).rejects.toThrow(refusalOf('ask', mistake));
    if (needs === undefined) {
      const refusal = refusalOf('the schema of parse', mistake);
      await expect(onNode('commands.parse', call), name).rejects.toThrow(refusal);
    }
    if (kind === 'timeout') continue;
    await expect(onNode('commands.run', call), name).rejects.toThrow(refusalOf('run', mistake));
    if (kind !== 'memory')
      await expect(commands.run(call, patiently), name).rejects.toThrow(adviceByKind[kind]);
    await commands.plan(call, patiently);
    const setAside = async () => JSON.stringify(await onNode('setAside.list'));
    await expect.poll(setAside, eventually).toMatch(refusalOf('fire', mistake));
    await expectUnharmed();
  }
  expect(servers[0]?.stderr).toMatch(/ended a call that ran too long.*the query ask/);
  await restartAll();
  await expectUnharmed();

  for (const mistake of inMigrations) {
    app.write(machineWith(mistake));
    await restartAll();
    const log = () => servers.map(({ stderr }) => stderr).join('');
    await expect.poll(log, eventually).toMatch(refusalOf('migration 2', mistake));
    await expectUnharmed();
  }

  app.write(filesOf(mistakes.map(() => ({ body: '' }))));
  await restartAll();
  const state = () => queries.state(undefined, patiently);
  await expect.poll(state, eventually).toMatchObject({ count: 1 });
  for (const [i, mistake] of mistakes.entries())
    expect(await commands.run(callOf(mistake), patiently)).toBe(i + 2);
});
