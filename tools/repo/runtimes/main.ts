/**
 * `npm run check -- runtimes [node | bun | deno]...`: runs the quick start from the
 * packed tarballs on each runtime, and checks what the library's safety depends on. If Node and Bun
 * are selected, it also moves a group from one to the other.
 */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  describeMissingPrograms,
  exitWithUsageError,
  printCounts,
  skipPart,
} from '../../e2e/suite.ts';
import { checkServersAndClient, copyPrograms } from '../packages/quick-start-programs.ts';
import { packTarballs, smallPackages, root, run, withTempDir } from '../packages/tarballs.ts';
import { checkDifferingResults } from './differing-results.ts';
import { describeMissingMicromamba, install, type Runtime, runtimes } from './install.ts';
import { checkAbsentMember, checkRollingUpgrade } from './rolling-upgrade.ts';
import { checkDeploys, checkLock, checkPermissionModel, checkSync, checkTls } from './safety.ts';

const words = process.argv.slice(2);
if (!words.every((word) => runtimes.some(({ name }) => name === word)))
  exitWithUsageError('usage: npm run check -- runtimes [node | bun | deno]...');
const selected = runtimes.filter(({ name }) => words.length === 0 || words.includes(name));

process.env['DENO_NO_UPDATE_CHECK'] = '1';
// One seed shows that the simulator runs.
process.env['RSL_SEED'] = '1';
const counts = { passed: 0, failed: 0, skipped: 0 };
/** Each run of client.mjs leaves two more apples in the group's data. */
let apples = 0;

await withTempDir('runtimes', async (folder) => {
  const cwd = join(folder, 'app');
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ private: true, type: 'module' }));
  const tarballs = packTarballs(folder, ['server'], smallPackages).values();
  run('npm', ['install', '--no-audit', '--no-fund', ...tarballs], cwd);
  await copyPrograms(cwd);
  cpSync(join(root, 'tools/repo/runtimes/programs'), cwd, { recursive: true });
  for (const runtime of selected) {
    const reason = describeMissingTool(runtime);
    if (reason === undefined) await checkRuntime(runtime, cwd);
    else {
      skipPart(`${runtime.name} ${runtime.version}`, reason);
      counts.skipped += 1;
    }
  }
  const bun = selected.find(({ name }) => name === 'bun');
  if (bun !== undefined && selected.some(({ name }) => name === 'node')) {
    const checks = {
      'one member at a time': checkRollingUpgrade,
      'a member that stays down': checkAbsentMember,
      'results that differ': checkDifferingResults,
    };
    for (const [title, check] of Object.entries(checks))
      await runCheck(`from node to bun, ${title}`, () =>
        check(cwd, process.execPath, install(bun)),
      );
  }
});
if (counts.failed > 0) process.exitCode = 1;
printCounts(counts);

function describeMissingTool({ name }: Runtime): string | undefined {
  if (name === 'node') return describeMissingMicromamba();
  return describeMissingPrograms({ strace: 'strace' });
}

async function checkRuntime(runtime: Runtime, cwd: string): Promise<void> {
  const { name, version } = runtime;
  const executable = install(runtime);
  const args = name === 'deno' ? ['run', '-A'] : [];
  const testArgs = {
    node: [],
    bun: ['test', '--timeout=120000'],
    deno: ['test', '-A', '--no-check'],
  }[name];
  const launcher = { executable, args, cwd };
  const checks: Record<string, () => unknown> = {
    'quick start': () => checkServersAndClient(launcher, [(apples += 2), (apples += 2)]),
    deploys: () => checkDeploys(launcher),
    TypeScript: () => run(executable, [...args, 'typescript.mjs'], cwd),
    simulation: () => run(executable, [...testArgs, './stock-test.mjs'], cwd),
    ...(name === 'node' && { 'permission model': () => checkPermissionModel(launcher) }),
    ...(name !== 'node' && {
      'synced writes': () => checkSync(launcher),
      'directory lock': () => checkLock(launcher),
      'mutual TLS': () => checkTls(launcher),
      'engine thread': () => run(executable, [...args, 'blocking.mjs'], cwd),
      'NVM log': () => run(executable, [...args, 'nvm.mjs'], cwd),
    }),
  };
  for (const [title, check] of Object.entries(checks))
    await runCheck(`${name} ${version}, ${title}`, check);
}

async function runCheck(title: string, check: () => unknown): Promise<void> {
  const startedMs = performance.now();
  try {
    await check();
    console.log(`passed ${title}: ${Math.round(performance.now() - startedMs)} ms`);
    counts.passed += 1;
  } catch (error) {
    console.log(`FAILED ${title}:`, error);
    counts.failed += 1;
  }
}
