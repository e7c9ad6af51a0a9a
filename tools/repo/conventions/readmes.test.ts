/** Checks that the README of each published package is written for the package's users. */
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { allFiles, read } from './source-files.ts';

const published = allFiles()
  .filter((path) => /^(packages|apps)\/[^/]+\/package\.json$/.test(path))
  .map((path) => ({ path, ...(JSON.parse(read(path)) as { name: string; private?: true }) }))
  .filter((manifest) => manifest.private !== true);

describe.each(published)('the README of $name', ({ name, path }) => {
  const text = read(`${dirname(path)}/README.md`);
  // The introduction and the first section.
  const start = text.split(/^## /m).slice(0, 2).join('');
  const [install = '', ...examples] = start.match(/^```\w+\n[\s\S]*?^```/gm) ?? [];
  const isLibrary = path.startsWith('packages/') && name !== 'rsl';

  test('starts with a line that installs everything that the first example needs', () => {
    expect(install).toMatch(/^```sh\nnpm install /);
    const imported = examples[0]?.match(/(?<=from ')@rsl\/[\w-]+/g) ?? [];
    expect(install.split(/\s/)).toEqual(expect.arrayContaining([name, ...imported]));
  });

  test('continues with an example that is not an excerpt', () => {
    const usage = isLibrary ? `from '${name}'` : name.replace('@rsl/', 'rsl[-/]');
    const example = examples.find((code) => new RegExp(usage).test(code));
    expect(example).toBeDefined();
    expect(start.slice(0, start.indexOf(example ?? ''))).not.toContain('<!-- context');
  });

  test('leaves the commands of maintainers to CONTRIBUTING.md', () => {
    expect(text.match(/npm (run|test)\b.*|tools\/repo.*/g)).toBeNull();
  });
});
