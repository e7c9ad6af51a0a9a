/**
 * `npm run check -- recipes [names…]`: runs each recipe in a temporary project, with the packages
 * installed from their tarballs. The other tools stay out of the workspace and its lockfile.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { delimiter, join } from 'node:path';
import { messageOf } from '@rsl/core/protocol';
import { packTarballs, withTempDir } from '../packages/tarballs.ts';
import { clientRecipes } from './client-recipes.ts';
import { withCounterGroup } from './counter-group.ts';
import { findNeededPackages, writeProject } from './project.ts';
import type { Recipe } from './recipe.ts';
import { toolchainRecipes } from './toolchain-recipes.ts';

const recipes: readonly Recipe[] = [...toolchainRecipes, ...clientRecipes];
const install = 'npm install --no-audit --no-fund --prefer-offline --loglevel=error';
const commandTimeoutMs = 600_000;

const selected = process.argv.length > 2 ? process.argv.slice(2).map(findRecipe) : recipes;
const failures: string[] = [];
await withTempDir('tarballs', async (folder) => {
  const needed = findNeededPackages(selected.flatMap(({ packages }) => packages));
  const tarballs = packTarballs(folder, [], needed);
  for (const recipe of selected) {
    console.log(`--- ${recipe.name}`);
    await runRecipe(recipe, tarballs).catch((error: unknown) =>
      failures.push(`${recipe.name}: ${messageOf(error)}`),
    );
  }
});
for (const failure of failures) console.error(failure);
console.log(`${selected.length - failures.length} recipes passed, ${failures.length} failed`);
if (failures.length > 0) process.exitCode = 1;

function findRecipe(name: string): Recipe {
  const recipe = recipes.find((one) => one.name === name);
  if (recipe !== undefined) return recipe;
  throw new Error(`no recipe is named ${name}; use ${recipes.map((one) => one.name).join(', ')}`);
}

function runRecipe(recipe: Recipe, tarballs: ReadonlyMap<string, string>): Promise<void> {
  return withTempDir(recipe.name, (folder) => {
    const project = join(folder, 'project');
    writeProject(project, recipe, tarballs);
    return withCounterGroup(join(folder, 'group'), async (address) => {
      for (const command of [install, ...recipe.commands])
        await runShell(command, project, address);
    });
  });
}

/** Does not block, because the group that the command may call runs in this process. */
async function runShell(command: string, cwd: string, address: string): Promise<void> {
  console.log(`$ ${command}`);
  const PATH = [join(cwd, 'node_modules/.bin'), process.env['PATH']].join(delimiter);
  const env = { ...process.env, PATH, RSL_RECIPE_ADDRESS: address };
  const child = spawn(command, {
    cwd,
    env,
    shell: true,
    stdio: ['ignore', 'inherit', 'inherit'],
    timeout: commandTimeoutMs,
  });
  const [code, signal] = await once(child, 'exit');
  if (code !== 0) throw new Error(`\`${command}\` ended with ${code ?? signal}`);
}
