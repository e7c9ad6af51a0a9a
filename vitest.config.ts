/**
 * The vitest configuration for every package. `npm test -- packages/core` filters by path, and a
 * run inside a package has only that package's tests.
 *
 * Tests in a folder named `integration` run only with `npm test -- --integration`, which sets
 * RSL_TIER. Files named *.long.test.ts also need RSL_LONG=1. See docs/internals/testing.md.
 */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { root } from './tools/repo/conventions/all-files.ts';
import { withoutContracts } from './tools/repo/coverage/without-contracts.ts';
import { addonsNeededBy } from './tools/repo/native/needed-addons.ts';
import { build } from './tools/repo/test/build-under-test.ts';
import { folder, hasIntegrationTests, isLong, tests } from './tools/repo/test/selected-tests.ts';
import { TotalsReporter } from './tools/repo/test/totals-reporter.ts';

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url));

const isCoverage = process.env['RSL_WITHOUT_CONTRACTS'] !== undefined;

const needsOwnProcess = /^vi\.mock\(|\bmemoryUsage\(/m;
const isolated = tests.filter((file) => needsOwnProcess.test(readFileSync(pathOf(file), 'utf8')));
const native = tests.filter((file) => addonsNeededBy(file).length > 0);
const golden = tests.filter((file) => file.endsWith('/simulate-seeds.test.ts'));
const others = tests.filter(
  (file) => ![isolated, native, golden].some((one) => one.includes(file)),
);

/** Built code is included: if Vite loaded it too, a test would see two copies of each class. */
const packageCode = /\/(packages|apps)\/[^/]+\/(src|dist)\/(?!.*\.test\.ts)/;

/**
 * Files share a worker process, and Node loads the packages' sources itself, once per worker.
 * Starting a process and passing every module through Vite would take longer than most files run.
 */
const shared = {
  isolate: false,
  server: { deps: { external: isCoverage ? [] : [packageCode] } },
};

const setupFiles = [pathOf('tools/repo/test/each-file.ts')];
if (process.env['RSL_CONTRACT_REPORTS'] !== undefined) {
  setupFiles.push(pathOf('tools/repo/test/record-contracts.ts'));
}

/** For coverage: removes contracts from the sources so they do not count as branches. */
const removeContracts = {
  name: 'without-contracts',
  enforce: 'pre' as const,
  transform(text: string, path: string): string | undefined {
    if (!/packages\/[^/]+\/src\/(?!.*contracts\/).+\.ts$/.test(path)) return undefined;
    return path.endsWith('.test.ts') ? undefined : withoutContracts(path, text);
  },
};

export default defineConfig({
  root,
  plugins: isCoverage ? [removeContracts] : [],
  define: { CONTRACTS: String(build.contracts) },
  resolve: { conditions: build.conditions },
  ssr: { resolve: { conditions: build.conditions, externalConditions: build.conditions } },
  test: {
    pool: 'forks',
    // The projects differ in which modules pass through Vite.
    sharedViteServer: false,
    // These limits only detect a hang. No test may depend on the speed of the machine.
    testTimeout: isLong ? 600_000 : 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    // The default would leave one of two cores idle.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    // Lets the worker threads and child processes of a test load TypeScript.
    execArgv: build.execArgv,
    // A built server starts several times faster than one that compiles its sources.
    env: hasIntegrationTests && build.name === 'source' ? { RSL_PROGRAMS: 'development' } : {},
    unstubEnvs: true,
    restoreMocks: true,
    globalSetup: folder === '' ? [] : [pathOf('tools/repo/test/package-setup.ts')],
    setupFiles,
    reporters: ['default', new TotalsReporter()],
    projects: [
      { extends: true, test: { name: 'default', include: others, ...shared } },
      // vi.mock works only on modules that pass through Vite, and lasts as long as the process.
      // A measurement of memory would be distorted when an earlier file's garbage is freed.
      { extends: true, test: { name: 'isolated', include: isolated } },
      // A replay of a seed starts in a new process, so the golden traces are taken in one too.
      { extends: true, test: { name: 'golden', include: golden, ...shared, isolate: true } },
      {
        extends: true,
        test: {
          name: 'native',
          include: native,
          ...shared,
          globalSetup: [pathOf('tools/repo/native/global-setup.ts')],
          setupFiles: [pathOf('tools/repo/native/skip.ts')],
        },
      },
    ],
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts', 'apps/*/src/**/*.ts'],
      exclude: ['**/*.test.ts'],
      reporter: ['text-summary', 'json-summary', 'html'],
    },
  },
});
