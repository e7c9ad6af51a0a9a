import { defineConfig, type Options } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

// A node copies its machine's module, so each machine must be an entry, apart from the other code.
const machines = {
  bank: 'src/typed/machines/bank.ts',
  ledger: 'src/typed/machines/ledger.ts',
  shop: 'src/typed/machines/shop.ts',
  'value-store': 'src/breadth/machines/value-store.ts',
  list: 'src/breadth/machines/list.ts',
  'sql-table': 'src/breadth/machines/sql-table.ts',
  table: 'src/breadth/machines/table.ts',
  worker: 'src/breadth/machines/worker.ts',
  'zod-table': 'src/breadth/machines/zod-table.ts',
};
const scenarioEntries = {
  ...machines,
  customers: 'src/scenarios/scaling/customers.ts',
  issues: 'src/scenarios/tracker/issues.ts',
  main: 'src/scenarios/main.ts',
};

const command = createBuildConfig({ entry: { ...machines, main: 'src/main.ts' } });
const scenarios = createBuildConfig({
  entry: Object.fromEntries(
    Object.entries(scenarioEntries).map(([name, file]) => [`scenarios/${name}`, file]),
  ),
});

/** The scenarios are a separate bundle in the folder `scenarios`, which the tarball omits. */
function configureScenarios(commandLine: Options): Options {
  const options = scenarios(commandLine);
  return {
    ...options,
    clean: ['!*'],
    // tsup would bundle these, because they are only development dependencies.
    external: ['etcd3', 'pg'],
    esbuildOptions(esbuild, context) {
      options.esbuildOptions?.(esbuild, context);
      esbuild.chunkNames = 'scenarios/[name]-[hash]';
    },
  };
}

// The two bundles are built at the same time, so each cleans only its own files.
export default defineConfig((commandLine) => [
  { ...command(commandLine), clean: ['!scenarios/**'] },
  configureScenarios(commandLine),
]);
