/**
 * `npm run check -- runtimes [node | node@26 | bun | deno]...`: runs the quick start from the
 * packed tarballs on each runtime, and checks what the library's safety depends on. If all versions
 * of Node are selected, it also moves a group from the oldest to the newest.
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
import { packTarballs, prebuiltPackages, root, run, withTempDir } from '../packages/tarballs.ts';
import { describeMissingMicromamba, install, type Runtime, runtimes } from './install.ts';
import { checkNodeUpgrade } from './node-upgrade.ts';
import { checkAbsentMember, checkRollingUpgrade } from './rolling-upgrade.ts';
import { checkDeploys, checkLock, checkPermissionModel, checkSync, checkTls } from './safety.ts';

const words = process.argv.slice(2);
const matches = ({ name, version }: Runtime, word: string): boolean =>
  word === name || word === `${name}@${Number.parseInt(version)}`;
if (!words.every((word) => runtimes.some((runtime) => matches(runtime, word))))
  exitWithUsageError('usage: npm run check -- runtimes [node | node@26 | bun | deno]...');
const selected = runtimes.filter(
  (runtime) => words.length === 0 || words.some((word) => matches(runtime, word)),
);
const nodes = runtimes.filter(({ name }) => name === 'node');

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
  const tarballs = packTarballs(folder, ['server'], prebuiltPackages).values();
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
  if (nodes.every((node) => selected.includes(node)) && describeMissingMicromamba() === undefined) {
    const [oldest, newest] = [nodes[0], nodes.at(-1)] as [Runtime, Runtime];
    const checks = {
      'one member at a time': checkRollingUpgrade,
      'a member that stays down': checkAbsentMember,
      'results that differ': checkNodeUpgrade,
    };
    for (const [title, check] of Object.entries(checks))
      await runCheck(`node ${oldest.version} and ${newest.version}, ${title}`, () =>
        check(cwd, install(oldest), install(newest)),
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
