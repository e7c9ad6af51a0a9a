/** Finds the programs of a released commit, and runs each with the checks of today's programs. */
import { mkdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { checkFiles } from '../../docs/code-blocks/check.ts';
import { extractCommit } from '../../e2e/mixed-versions/revision.ts';
import { installDependencies, listExamples, mainScriptOf } from '../packages/example-project.ts';
import {
  checkServersAndClient,
  copyPrograms,
  isSelfChecking,
  listScripts,
} from '../packages/quick-start-programs.ts';
import { sh } from '../publishing/rehearsal/processes.ts';

const pages = ['README.md', 'docs/tutorial.md'];

/** Throws if the program does not work. */
type Program = () => Promise<unknown>;

/** Copies the programs of `commit` to the new folder `folder`, and returns them by their paths. */
export async function extractPrograms(
  commit: string,
  folder: string,
  pack: () => ReadonlyMap<string, string>,
): Promise<Map<string, Program>> {
  const cwd = join(folder, 'scripts');
  mkdirSync(cwd, { recursive: true });
  extractCommit(commit, folder, [...pages, 'examples']);
  await copyPrograms(cwd, folder);
  const examples = listExamples(folder).map((name) => join(folder, 'examples', name));

  const programs = new Map<string, Program>(
    pages.map((page) => [page, () => checkPage(folder, page)]),
  );
  let isInstalled = false;
  const add = (path: string, program: Program): void =>
    void programs.set(relative(folder, path), () => {
      if (!isInstalled) installDependencies(folder, examples, pack());
      isInstalled = true;
      return program();
    });
  for (const path of examples) add(path, () => sh(`npm run ${mainScriptOf(path)}`, path));
  for (const path of listScripts(folder)) {
    const name = basename(path);
    if (isSelfChecking(name)) add(path, () => sh(`node ${name}`, cwd));
    else if (name === 'server.mjs')
      add(path, () => checkServersAndClient({ executable: 'node', args: [], cwd }, [2, 4]));
  }
  return programs;
}

async function checkPage(folder: string, page: string): Promise<void> {
  // The scripts of this repository are not part of a user's program, and may change.
  const text = readFileSync(join(folder, page), 'utf8').replace(/^npm (run|start)\b.*/gm, '');
  const { problems } = await checkFiles(new Map([[page, text]]));
  if (problems.length > 0) throw new Error(problems.join('\n'));
}
