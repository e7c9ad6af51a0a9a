/** `npm run release`: builds, packs and checks all packages, and publishes the new versions. */
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { root, run } from '../packages/tarballs.ts';
import { lintTarballs } from './inspect.ts';
import { release } from './release.ts';
import { ReleaseError } from './workspace.ts';

const usage = 'usage: npm run release -- [--dry-run] [--provenance] [--registry URL]';

try {
  const options = parseOptions();
  const registry = options.registry ?? configuredRegistry();
  if (!/^https?:\/\//.test(registry) || !URL.canParse(registry))
    throw new ReleaseError(`The registry "${registry}" is not an HTTP or HTTPS URL.\n${usage}`);
  if (options.provenance) process.env['npm_config_provenance'] = 'true';
  await release({ root, registry, isDryRun: options['dry-run'], build, lint: lintTarballs });
} catch (error) {
  if (!(error instanceof ReleaseError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}

function parseOptions() {
  const flag = { type: 'boolean', default: false } as const;
  try {
    const options = { 'dry-run': flag, provenance: flag, registry: { type: 'string' } } as const;
    return parseArgs({ options }).values;
  } catch (error) {
    throw new ReleaseError(`${(error as Error).message}\n${usage}`);
  }
}

function configuredRegistry(): string {
  const get = (key: string): string => run('npm', ['config', 'get', key], root).trim();
  // npm sets this variable for `npm run release --registry URL`, which lacks the `--`.
  const explicit = process.env['npm_config_registry'] ?? get('@rsl:registry');
  return explicit === 'undefined' ? get('registry') : explicit;
}

function build(): void {
  // Restoring from turbo's cache would leave the files of earlier builds in the dist folders.
  runStep('turbo', 'run', 'build', '--force', '--output-logs=errors-only');
  runStep('node', 'tools/repo/packages/no-contracts.mjs');
}

function runStep(command: string, ...args: string[]): void {
  if (spawnSync(command, args, { cwd: root, stdio: 'inherit' }).status !== 0)
    throw new ReleaseError(`"${command} ${args.join(' ')}" failed. Nothing was published.`);
}
