/** Every command that a message or comment of a package advises exists, with its flags. */
import fs from 'node:fs';
import { addOperatorCommands, createBaseProgram } from 'rsl';
import { expect, test } from 'vitest';
import { root } from './all-files.ts';

const folders = fs.readdirSync(`${root}packages`).map((name) => `packages/${name}/src`);
const advice = [...folders, 'apps/server/src'].flatMap((folder) =>
  (fs.readdirSync(root + folder, { recursive: true }) as string[])
    .filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts'))
    .flatMap((name) => {
      const text = fs.readFileSync(`${root}${folder}/${name}`, 'utf8');
      const matches = text.matchAll(/(?:`|run: | {2})(rsl|rsl-server) ([a-z][^`\\'\n]*)/g);
      return Array.from(matches, ([, program, line = '']) => ({ folder, program, line }));
    }),
);

test('the program has every advised command and flag', () => {
  const program = addOperatorCommands(createBaseProgram('rsl'));
  const problems = advice.filter(({ line }) => {
    // Two are commands of `rsl-server` alone, and `rsl rdma` starts the label of a derived key.
    if (/^(start|join|rdma)\b/.test(line)) return false;
    let command = program;
    for (const word of line.split(' ').filter((each) => /^[a-z-]+$/.test(each))) {
      const next = command.commands.find((each) => each.name() === word);
      if (next !== undefined) command = next;
      else if (!word.startsWith('--') && command.commands.length > 0) return true;
      else if (/^--(?!help)/.test(word) && !command.options.some(({ long }) => long === word))
        return true;
    }
    return false;
  });
  expect(advice.length).toBeGreaterThan(30);
  expect(problems).toEqual([]);
});

test('the libraries advise rsl-server only where the Redis server needs it', () => {
  const advised = advice.filter(
    ({ folder, program }) => program === 'rsl-server' && folder.startsWith('packages/'),
  );
  expect(advised.map(({ line }) => line)).toEqual(['recover']);
});
