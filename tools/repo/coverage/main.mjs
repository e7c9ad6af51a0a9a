/**
 * Measures branch coverage, with contracts removed so that they do not count as branches. By
 * default, it checks that the protocol's own tests cover 95% of it. With `--simulation`, it reports
 * what simulation alone covers of the rest of a node. Prints a line of JSON for each part.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const protocol = {
  tests: ['packages/core/src/paxos', 'packages/core/test/paxos'],
  parts: ['packages/core/src/paxos'],
  files: '{*,election/*,learning/*,reads/*}.ts',
  env: { RSL_BUILD: 'production', NODE_ENV: 'production' },
  branchesMin: 95,
};
const simulation = {
  tests: ['tools/simulate/integration/coverage.long.test.ts'],
  parts: ['node', 'peering', 'transport-tcp', 'log-file', 'snapshot'].map(
    (name) => `packages/${name}/src`,
  ),
  files: '**/*.ts',
  env: { RSL_TIER: 'integration', RSL_LONG: '1' },
  branchesMin: 0,
};
const isSimulation = process.argv.includes('--simulation');
const { branchesMin, env, files, parts, tests } = isSimulation ? simulation : protocol;
const root = fileURLToPath(new URL('../../../', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'rsl-coverage-'));
const { status } = spawnSync(
  process.execPath,
  [
    'node_modules/vitest/vitest.mjs',
    'run',
    ...tests,
    '--coverage.enabled',
    ...parts.map((part) => `--coverage.include=${part}/${files}`),
    `--coverage.reportsDirectory=${folder}`,
    '--coverage.reporter=json-summary',
    '--coverage.reporter=text',
  ],
  { cwd: root, stdio: 'inherit', env: { ...process.env, ...env, RSL_WITHOUT_CONTRACTS: 'yes' } },
);
if (status !== 0) process.exit(status ?? 1);
const summary = JSON.parse(readFileSync(join(folder, 'coverage-summary.json'), 'utf8'));
rmSync(folder, { recursive: true });
for (const code of parts) {
  const counts = Object.entries(summary).filter(([file]) => file.includes(code));
  const percentOf = (kind) => {
    const sum = (name) => counts.reduce((total, [, file]) => total + file[kind][name], 0);
    return Math.round((1_000 * sum('covered')) / sum('total')) / 10;
  };
  const [branches, functions, lines] = ['branches', 'functions', 'lines'].map(percentOf);
  console.log(JSON.stringify({ code, branches, functions, lines }));
  if (!(branches >= branchesMin)) process.exitCode = 1;
}
