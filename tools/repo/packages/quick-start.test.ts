/** Checks that the code in the READMEs is identical to the quick-start programs that CI runs. */
import { expect, test } from 'vitest';
import * as source from '../conventions/source-files.ts';

const codeBlocksOf = (document: string): string[] =>
  [...source.read(document).matchAll(/^```js\n([\s\S]*?)^```$/gm)].map(([, code = '']) => code);

const names = ['memory', 'files', 'fencing-token', 'account', 'client', 'stream', 'blocking'];
const quoted = names.map((name) => `${name}.mjs`);

test.each(quoted)('packages/core/README.md quotes %s verbatim', (name) => {
  const code = source.read(`examples/quick-start/${name}`);
  expect(codeBlocksOf('packages/core/README.md')).toContain(code);
});

test('packages/transport-rdma/README.md quotes lanes.mjs verbatim', () => {
  const code = source.read('examples/quick-start/lanes.mjs');
  expect(codeBlocksOf('packages/transport-rdma/README.md')).toContain(code);
});

test('README.md quotes memory.mjs, without its first line', () => {
  const [, ...lines] = source.read('examples/quick-start/memory.mjs').split('\n');
  expect(codeBlocksOf('README.md')).toEqual([lines.join('\n')]);
});
