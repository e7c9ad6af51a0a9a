/** Tests calls that never end, and sound calls in a failover, on three supervised processes. */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test } from 'vitest';
import { connect, type Machine } from '../../src/index.ts';

// The watchdog takes 30 s to end a member.
const isLong = process.env['RSL_LONG'] === '1';

type Calls<Name extends string> = Record<Name, (arg: string, options?: object) => Promise<unknown>>;
type App = Machine<
  unknown,
  Calls<'check' | 'parse' | 'set'>,
  Calls<'loop' | 'match' | 'matchText' | 'text' | 'work'>
>;

const files = {
  'node_modules/words/package.json': '{ "type": "module" }',
  'node_modules/words/index.js': 'export const isWord = (text) => /^(a+)+$/.test(text);',
  'machine.js': `import { defineMachine } from '@rsl/node';
    import { isWord } from 'words';
    import { z } from 'zod';
    function loop(text) { while (text === 'forever'); return text; }
    export const machine = defineMachine({
      module: import.meta.url,
      state: () => ({ text: '' }),
      schemas: { check: z.string().regex(/^(a+)+$/), parse: z.string().transform(loop) },
      commands: { check: (_, text) => text, parse: (_, text) => text, set: (s, t) => (s.text = t) },
      queries: {
        loop: (_, text) => loop(text),
        match: (_, text) => isWord(text),
        matchText: ({ text }) => isWord(text),
        text: ({ text }) => text,
        work(state, ms) {
          console.log('working');
          for (const end = Date.now() + Number(ms); Date.now() < end; );
          return ms;
        },
      },
    });`,
};
const backtracking = `${'a'.repeat(64)}!`;
const tooSlow = { code: 'RSL_TIME_LIMIT' };

async function start(options = {}) {
  const group = await SupervisedGroup.create();
  group.app.write(files);
  const zod = dirname(createRequire(import.meta.url).resolve('zod/package.json'));
  group.app.link('node_modules/zod', zod);
  await group.start(options);
  const client = connect<App>({ addresses: Object.values(group.members) });
  onTestFinished(() => client.close());
  await client.commands.set('a', patiently);
  const restarts = () => group.ids.reduce((sum, id) => sum + (group.startCounts[id] ?? 0) - 1, 0);
  return { group, client, restarts };
}

type Client = Awaited<ReturnType<typeof start>>['client'];

test('an endless loop in a query, a watch or a schema leaves all members up', async () => {
  const { client, group, restarts } = await start();
  const { commands, queries, watch } = client;
  const sound = Array.from({ length: 10 }, () => queries.loop('once', patiently));
  await expect(queries.loop('forever', patiently)).rejects.toMatchObject(tooSlow);
  expect(new Set(await Promise.all(sound))).toEqual(new Set(['once']));
  await expect(watch.loop('forever', patiently).next()).rejects.toMatchObject(tooSlow);
  await expect(commands.parse('forever', patiently)).rejects.toThrow('the schema of parse ran');
  expect(await commands.parse('once', patiently)).toBe('once');
  expect(Object.values(group.output).join()).toMatch(/machine\.js:4: the query loop ran for more/);
  expect(restarts()).toBe(0);
});

test.runIf(isLong)('a burst of endless schemas blocks no member beyond its timeout', async () => {
  const { client, restarts } = await start();
  const burst = Array.from({ length: 500 }, () => client.commands.parse('forever'));
  expect(new Set((await Promise.allSettled(burst)).map(({ status }) => status))).toEqual(
    new Set(['rejected']),
  );
  // The burst would take twelve minutes, which is far more than this call's timeout.
  expect(await client.commands.parse('once', patiently)).toBe('once');
  expect(restarts()).toBe(0);
});

test.runIf(isLong)('a slow query succeeds once `queryTimeoutMs` allows it', async () => {
  const { client } = await start({ queryTimeoutMs: 8_000 });
  expect(await client.queries.work('4000')).toBe('4000');
});

const slowPatterns: Record<string, (client: Client) => Promise<unknown>> = {
  query: ({ queries }) => queries.match(backtracking, patiently),
  schema: ({ commands }) => commands.check(backtracking, patiently),
  async watch({ commands, watch }) {
    const matches = watch.matchText('', patiently);
    await matches.next();
    await commands.set(backtracking, patiently);
    return matches.next();
  },
};

test.each(Object.entries(slowPatterns).slice(0, isLong ? Infinity : 1))(
  'a slow pattern in a %s fails alone, and takes down one member, which returns',
  { timeout: 300_000 },
  async (_, hang) => {
    const { client, group, restarts } = await start(isLong ? {} : { slotTimeoutMs: 3_000 });
    const { commands, queries, watch } = client;
    const texts = watch.text('', patiently);
    await texts.next();
    const others = () => [commands.check('a', patiently), queries.loop('a', patiently)];
    const [before, hanging, after] = [others(), hang(client), others()];
    await expect(hanging).rejects.toThrow('ran for more than 1500 ms');
    expect(await Promise.all([...before, ...after])).toEqual(['a', 'a', 'a', 'a']);
    await commands.set('last', patiently);
    for await (const text of texts) if (text === 'last') break;

    await expect.poll(restarts, { timeout: 120_000 }).toBe(1);
    for (const address of Object.values(group.members)) {
      const one = connect<App>({ addresses: [address], connectTo: 'any' });
      onTestFinished(() => one.close());
      expect(await one.queries.text('', patiently)).toBe('last');
    }
    expect(restarts()).toBe(1);
  },
);

test('a member that freezes in a query or a watch fails neither', async () => {
  const { client, group } = await start();
  const calls = [client.queries.work('500', patiently), client.watch.work('500', patiently).next()];
  const findWorker = () => group.ids.find((id) => group.output[id]?.includes('working'));
  await expect.poll(findWorker, { interval: 5, timeout: patiently.timeoutMs }).toBeDefined();
  group.children.get(findWorker() as number)?.kill('SIGSTOP');
  expect(await Promise.all(calls)).toEqual(['500', { done: false, value: '500' }]);
});
