/** Checks that the code in the READMEs is identical to the quick-start programs that CI runs. */
import { expect, test } from 'vitest';
import * as source from '../conventions/source-files.ts';

const codeBlocksOf = (document: string): string[] =>
  [...source.read(document).matchAll(/^```js\n([\s\S]*?)^```$/gm)].map(([, code = '']) => code);

const readScripts = (...names: string[]): string[] =>
  names.map((name) => source.read(`examples/${name}.mjs`));

test('packages/core/README.md quotes its programs verbatim', () => {
  const names = ['memory', 'files', 'bytes'].map((name) => `quick-start/${name}`);
  const programs = readScripts(...names, 'many-groups/groups');
  expect(codeBlocksOf('packages/core/README.md')).toEqual(programs);
});

test('packages/transport-rdma/README.md quotes lanes.mjs verbatim', () => {
  const code = source.read('examples/quick-start/lanes.mjs');
  expect(codeBlocksOf('packages/transport-rdma/README.md')).toContain(code);
});

test('README.md quotes its programs verbatim', () => {
  const names = ['stock', 'server', 'client', 'stock-test'].map((name) => `quick-start/${name}`);
  expect(codeBlocksOf('README.md')).toEqual(readScripts(...names));
});
