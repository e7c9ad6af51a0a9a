/** Enforces the layering of the folders within a package, as listed in rules.ts. */
import { describe, expect, test } from 'vitest';
import { allowedFolderImports } from './rules.ts';
import { allFiles, importsOf, isTest, resolveImport } from './source-files.ts';

const shipped = allFiles().filter((path) => path.endsWith('.ts') && !isTest(path));

describe.each(Object.entries(allowedFolderImports))('%s', (packagePath, table) => {
  const src = `${packagePath}/src/`;
  const files = shipped.filter((path) => path.startsWith(src));
  /** The folder directly under src/ that contains a file, or the file itself if it has none. */
  const entryOf = (path: string): string => path.replace(src, '').replace(/\/.*/, '');
  const entries = new Set(files.map(entryOf));

  test('the table lists every folder', () => {
    const folders = [...entries].filter((entry) => !entry.endsWith('.ts'));
    expect(folders.filter((folder) => !(folder in table))).toEqual([]);
  });

  test('the table names only folders and files that exist', () => {
    const names = Object.entries(table).flat(2);
    expect(names.filter((name) => !entries.has(name))).toEqual([]);
  });

  test('each folder imports only what the table allows', () => {
    const forbidden = files.flatMap((path) => {
      const entry = entryOf(path);
      const allowed = table[entry];
      if (allowed === undefined) return [];
      return importsOf(path)
        .flatMap((name) => resolveImport(path, name) ?? [])
        .filter((target) => ![entry, ...allowed].includes(entryOf(target)))
        .map((target) => `${path} imports ${target}`);
    });
    expect(forbidden).toEqual([]);
  });
});
