import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { withoutContracts } from './tools/repo/coverage/without-contracts.ts';
import { nativeFolders } from './tools/repo/native/folders.ts';
import { build } from './tools/repo/test/build-under-test.ts';

/** One project for each place where tests live, so that `--project core` runs only those. */
const places = {
  addon: 'packages/addon',
  contracts: 'packages/contracts',
  core: 'packages/core',
  'config-change': 'packages/config-change',
  'log-file': 'packages/log-file',
  'log-nvm': 'packages/log-nvm',
  'log-parts': 'packages/log-parts',
  snapshot: 'packages/snapshot',
  peering: 'packages/peering',
  'transport-tcp': 'packages/transport-tcp',
  'transport-rdma': 'packages/transport-rdma',
  server: 'apps/server',
  bench: 'apps/bench',
};

/** Addons that a package needs are built before its tests; without one what needs it is skipped. */
function nativeSetUp(place: string): { globalSetup?: string[]; setupFiles?: string[] } {
  const folder = fileURLToPath(new URL(place, import.meta.url));
  if (nativeFolders(folder).length === 0) return {};
  const file = (name: string): string =>
    fileURLToPath(new URL(`./tools/repo/native/${name}.ts`, import.meta.url));
  return { globalSetup: [file('set-up')], setupFiles: [file('skip')] };
}

/** Only who asks for reports of the contracts pays for them. */
const contractReports =
  process.env['RSL_CONTRACT_REPORTS'] === undefined ? [] : [setUp('hear-contracts')];

function setUp(name: string): string {
  return fileURLToPath(new URL(`./tools/repo/test/${name}.ts`, import.meta.url));
}

/** For counting what tests reach: contracts are taken out of the protocol's sources. */
const takeContractsOut = {
  name: 'without-contracts',
  enforce: 'pre' as const,
  transform(text: string, path: string): string | undefined {
    if (!/packages\/core\/src\/paxos\/[^/]+\.ts$/.test(path)) return undefined;
    return path.endsWith('.test.ts') ? undefined : withoutContracts(path, text);
  },
};

export default defineConfig({
  plugins: process.env['RSL_WITHOUT_CONTRACTS'] === undefined ? [] : [takeContractsOut],
  define: { CONTRACTS: String(build.contracts) },
  resolve: { conditions: build.conditions },
  ssr: { resolve: { conditions: build.conditions, externalConditions: build.conditions } },
  test: {
    pool: 'forks',
    // Those that wait for something have deadlines of their own, which say for what.
    testTimeout: 30_000,
    hookTimeout: 30_000,
    // Many tests wait for time to pass: one core at a time, the default for two, is half idle.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    // What a test starts itself (worker threads) gets the same build and can load `.ts`.
    execArgv: build.execArgv,
    setupFiles: [setUp('property-seed'), ...contractReports],
    projects: [
      ...Object.entries(places).map(([name, root]) => ({
        extends: true as const,
        test: {
          name,
          root,
          include: ['src/**/*.test.ts', 'test/**/*.test.ts'],
          ...nativeSetUp(root),
        },
      })),
      { extends: true as const, test: { name: 'tools', root: 'tools', include: ['**/*.test.ts'] } },
    ],
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts', 'apps/*/src/**/*.ts'],
      exclude: ['**/*.test.ts'],
      reporter: ['text-summary', 'json-summary', 'html'],
    },
  },
});
