/** Checks that each kind of mistake in a page is reported, and that a correct page passes. */
import { beforeAll, expect, test } from 'vitest';
import { checkFiles } from '../check.ts';

const block = (language: string, code: string): string => `~~~${language}\n${code}\n~~~\n`;
const excerpt = (context: string, code: string): string =>
  `<!-- context: ${context} -->\n${block('ts', code)}`;
const machine = (name: string, commands: string): string =>
  excerpt(
    "import { ApplicationError, defineMachine } from '@rsl/node'; let outside = 0;",
    `const ${name} = defineMachine({ state: () => ({}), commands: { ${commands} } });`,
  );
const printing = (output: string): string =>
  `${block('js', 'console.log(1);')}\n<!-- output -->\n${block('text', output)}`;

const mistakes: [name: string, page: string, problem: RegExp][] = [
  ['a type error', excerpt('declare const a: string;', 'a.nope();'), /:3: error TS2339/],
  ['a type error in JavaScript', block('js', 'Math.nope;'), /TS2339/],
  ['an untyped context', excerpt('declare const a: any;', 'a.nope();'), /real types/],
  ['a failing program', block('js', 'process.exit(3);'), /exited with 3/],
  ['a failing server', `<!-- run: server 1 -->\n${block('js', 'throw 1;')}`, /server exited/],
  ['wrong output', printing('2'), /printed something else/],
  ['a missing language', block('', 'a'), /unknown language/],
  ['an unknown language in a quote', '> ~~~tsx\n> a\n> ~~~', /unknown language "tsx"/],
  ['an indented block', '    a', /unknown language/],
  ['code that is marked as text', block('text', 'const a = 1;'), /mark code/],
  ['invalid JSON', block('json', '{'), /JSON/],
  ['invalid YAML', block('yaml', 'a: 1\na: 2'), /unique/],
  ['invalid shell syntax', block('sh', 'if true'), /syntax error/],
  ['an unknown command', block('sh', 'npx @rsl/server members nope'), /"nope"/],
  ['an unknown option', block('sh', 'rsl-server start --id 1 \\\n --nope'), /no option --nope/],
  ['an unknown script', block('sh', 'npm run nope'), /no script/],
  ['an unknown check', block('sh', 'npm run check -- nope'), /no check named/],
  ['an unknown flag of a script', block('sh', 'npm run simulate -- --nope'), /accept --nope/],
  ['a machine without samples', machine('nope', 'add: () => 1'), /add sample commands/],
  ['a command without samples', machine('counter', 'add() {}, nope() {}'), /succeeds for: nope/],
  [
    'rejected samples',
    machine('counter', "add() { throw new ApplicationError('no', 'no'); }"),
    /succeeds for: add/,
  ],
  ['state outside a machine', machine('counter', 'add: () => ++outside'), /fails the case/],
];

let problems: string[];
beforeAll(async () => {
  const pages = new Map(mistakes.map(([, page], i) => [`${i}.md`, page]));
  pages.set('correct.md', printing('1') + machine('counter', 'add: () => 1'));
  ({ problems } = await checkFiles(pages));
});

const problemsOf = (page: string): string[] => problems.filter((text) => text.startsWith(page));

test('accepts a correct page', () => expect(problemsOf('correct.md')).toEqual([]));

for (const [i, [name, , problem]] of mistakes.entries()) {
  test(`reports ${name}`, () => {
    expect(problemsOf(`${i}.md`)).toEqual([expect.stringMatching(problem)]);
  });
}
