/** The child process of a MutantRunner. Runs sandbox test files on request in a single vitest. */
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createVitest, type TestModule, type Vitest } from 'vitest/node';
import type { TrialResponse, TrialRequest } from './messages.ts';

const conditions = ['@rsl/source', 'module', 'node'];

const [folder = ''] = process.argv.slice(2);
const vitest = await startVitest(folder);
process.on('message', (request: TrialRequest) => {
  void runTrial(request).then((response) => process.send?.(response));
});
process.on('disconnect', () => process.exit());
process.send?.('ready');

async function startVitest(root: string): Promise<Vitest> {
  const projects = ['packages', 'apps'].flatMap((parent) =>
    readdirSync(join(root, parent)).map((name) => createProject(root, `${parent}/${name}`)),
  );
  const silent = { reporters: [{}], watch: false, config: false as const };
  const instance = await createVitest('test', {
    root,
    projects,
    bail: 1,
    maxWorkers: 1,
    ...silent,
  });
  await instance.standalone();
  return instance;
}

function createProject(root: string, packageFolder: string) {
  const name = basename(packageFolder);
  const include = ['src', 'test'].map((part) => `${packageFolder}/${part}/**/*.test.ts`);
  // Threads start faster than processes, but only the tests of core can run in one. The other
  // packages' tests start worker threads, which need the slow TypeScript loader.
  const loader = ['--import', join(root, 'tools/repo/build/run-sources.mjs')];
  const poolOptions =
    name === 'core' ? { pool: 'threads' as const } : { pool: 'forks' as const, execArgv: loader };
  return {
    // No rule may be protected by a contract alone, because the production build has none.
    define: { CONTRACTS: 'false' },
    resolve: { conditions },
    ssr: { resolve: { conditions, externalConditions: conditions } },
    test: {
      name,
      root,
      include,
      // The tests rely on the same timeouts as in vitest.config.ts.
      testTimeout: 120_000,
      expect: { poll: { timeout: 20_000 } },
      ...poolOptions,
      setupFiles: [join(import.meta.dirname, 'setup.ts')],
    },
  };
}

async function runTrial({ file, changedFiles }: TrialRequest): Promise<TrialResponse> {
  for (const path of changedFiles) vitest.invalidateFile(join(folder, path));
  const name = file.split('/')[1];
  const specifications = vitest
    .getModuleSpecifications(join(folder, file))
    .filter(({ project }) => project.name === name);
  if (specifications.length === 0) throw new Error(`${file} is not a test file`);
  // The result also includes the modules of earlier runs.
  const { testModules } = await vitest.runTestSpecifications(specifications);
  const [module] = testModules.filter(
    ({ moduleId, project }) => moduleId === join(folder, file) && project.name === name,
  );
  if (module === undefined) throw new Error(`${file} did not run`);
  return createResponse(module);
}

function createResponse(module: TestModule): TrialResponse {
  const tests = [...module.children.allTests()];
  const passed = tests.filter((test) => test.result().state === 'passed').length;
  const failing = tests.find((test) => test.result().state === 'failed');
  const [error] = failing?.result().errors ?? module.errors();
  const hasPassed = failing === undefined && error === undefined;
  if (hasPassed) return { passed, failure: undefined };
  return { passed, failure: { test: failing?.name, message: error?.message ?? '' } };
}
