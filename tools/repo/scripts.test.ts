/** Tests the parts of the npm scripts that differ between systems. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { spawnArguments } from './command-line.mjs';
import { allFiles, read, root } from './conventions/source-files.ts';
import { stepsFor } from './scripts.mjs';

test.each(['test', 'test:nightly', 'test:publishing', 'e2e', 'check'])(
  'on Windows, %s asks for WSL',
  (script) => {
    expect(() => stepsFor(script, [], 'win32')).toThrow(`"npm run ${script}" needs WSL`);
  },
);

test.each(['start', 'build', 'tarballs'])('%s has the same steps on Windows', (script) => {
  expect(stepsFor(script, [], 'win32')).toEqual(stepsFor(script, [], 'linux'));
});

test('on Windows, a program runs in a shell, with quoted arguments', () => {
  const command = ['pnpm', 'a b&c', 'C:\\my folder\\', 'say \\"hi"', ''];
  expect(spawnArguments(command, { cwd: 'here' }, 'win32')).toEqual([
    String.raw`pnpm "a b&c" "C:\my folder\\" "say \\""hi""" ""`,
    [],
    { cwd: 'here', shell: true },
  ]);
});

test('Node never runs in a shell, and neither does any program on other systems', () => {
  expect(spawnArguments(['node', '%A%'], {}, 'win32')).toEqual(['node', ['%A%'], {}]);
  expect(spawnArguments(['pnpm', 'a b'], {}, 'darwin')).toEqual(['pnpm', ['a b'], {}]);
});

test('Git for Windows checks out only batch files with CRLF', ({ skip }) => {
  skip(!existsSync(join(root, '.git')), 'needs a Git checkout');
  const args = ['check-attr', 'eol', '--stdin'];
  const input = allFiles().join('\n');
  const lines = execFileSync('git', args, { cwd: root, input, encoding: 'utf8' })
    .trim()
    .split('\n');
  expect(lines.filter((line) => !line.endsWith(': lf'))).toEqual(['exec.cmd: eol: crlf']);
});

test('no code takes the path of a file from `URL.pathname`, which encodes spaces', () => {
  const sources = allFiles().filter((path) => /\.(ts|mjs)$/.test(path));
  expect(sources.filter((path) => /import\.meta\.url\)\.pathname/.test(read(path)))).toEqual([]);
});
