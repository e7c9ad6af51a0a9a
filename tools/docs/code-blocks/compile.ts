/** Type-checks the saved blocks of all pages in one run of the compiler. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../repo/conventions/all-files.ts';
import type { Block } from './blocks.ts';

/** Plain JavaScript does not declare the types of its parameters. */
const untypedParameter = /^error TS70(06|31)/;

export function compile(folder: string, blocks: readonly Block[]): string[] {
  const byPath = new Map(blocks.map((block) => [join(block.page, block.file), block]));
  const config = {
    extends: join(root, 'tsconfig.base.json'),
    // A user's project is strict, but lacks the stricter settings of this repository.
    compilerOptions: {
      lib: ['es2023', 'esnext.disposable'],
      allowJs: true,
      checkJs: true,
      erasableSyntaxOnly: false,
      noImplicitReturns: false,
      noUncheckedIndexedAccess: false,
    },
    files: [join(root, 'tools/repo/globals.d.ts'), ...byPath.keys()],
  };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
  const args = [join(root, 'node_modules/typescript7/bin/tsc'), '--pretty', 'false'];
  const { status, stderr, stdout } = spawnSync('node', args, { cwd: folder, encoding: 'utf8' });
  if (status === 0) return [];
  if (stdout === '') return [`tsc exited with code ${status}: ${stderr}`];
  return stdout
    .trim()
    .split(/\n(?=\S)/)
    .flatMap((error) => {
      const [, path = '', line, message = ''] = /^(.*?)\((\d+),\d+\): (.*)/s.exec(error) ?? [];
      const block = byPath.get(path);
      // `npm run typecheck` checks the library's sources, with their own settings.
      if (block === undefined) return /^(\.\.\/)+packages\//.test(path) ? [] : [error];
      if (block.language === 'js' && untypedParameter.test(message)) return [];
      const contextLines = block.context?.split('\n').length ?? 0;
      return [`${block.page}:${block.line + Number(line) - contextLines}: ${message}`];
    });
}
