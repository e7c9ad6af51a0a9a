/** An application whose calls can take any time, on three supervised processes. */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished } from 'vitest';
import { connect, type Machine } from '../src/index.ts';

type Calls<Name extends string> = Record<Name, (arg: string, options?: object) => Promise<unknown>>;
type App = Machine<
  unknown,
  Calls<'check' | 'parse' | 'set'>,
  Calls<'loop' | 'match' | 'matchText' | 'prefixed' | 'text' | 'work'>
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
      schemas: {
        check: z.string().regex(/^(a+)+$/),
        parse: z.string().transform(loop),
        prefixed: z.string(),
      },
      commands: { check: (_, text) => text, parse: (_, text) => text, set: (s, t) => (s.text = t) },
      queries: {
        loop: (_, text) => loop(text),
        match: (_, text) => isWord(text),
        matchText: ({ text }) => isWord(text),
        prefixed: ({ text }, prefix) => prefix + text,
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

export async function start(options = {}) {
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

type Kind = 'query' | 'schema' | 'watch';

const slowPatterns: Record<Kind, (client: Client) => Promise<unknown>> = {
  query: ({ queries }) => queries.match(backtracking, patiently),
  schema: ({ commands }) => commands.check(backtracking, patiently),
  async watch({ commands, watch }) {
    const matches = watch.matchText('', patiently);
    await matches.next();
    await commands.set(backtracking, patiently);
    return matches.next();
  },
};

/** Checks that a slow pattern fails only its call, and takes down one member, which returns. */
export async function checkSlowPattern(kind: Kind, options = {}): Promise<void> {
  const { client, group, restarts } = await start(options);
  const { commands, queries, watch } = client;
  const texts = watch.text('', patiently);
  await texts.next();
  const others = () => [commands.check('a', patiently), queries.loop('a', patiently)];
  const [before, hanging, after] = [others(), slowPatterns[kind](client), others()];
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
}
