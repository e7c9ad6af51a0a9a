/** `npm run publish-packages`: builds, packs and checks the new versions, and publishes them. */
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { root, run } from '../packages/tarballs.ts';
import { lintTarballs } from './inspect.ts';
import { publishPackages } from './publish-packages.ts';
import { PublishError } from './workspace.ts';

const usage = 'usage: npm run publish-packages -- [--dry-run] [--provenance] [--registry URL]';

try {
  const options = parseOptions();
  const registry = options.registry ?? configuredRegistry();
  if (!/^https?:\/\//.test(registry) || !URL.canParse(registry))
    throw new PublishError(`The registry "${registry}" is not an HTTP or HTTPS URL.\n${usage}`);
  if (options.provenance) process.env['npm_config_provenance'] = 'true';
  await publishPackages({
    root,
    registry,
    isDryRun: options['dry-run'],
    build,
    lint: lintTarballs,
  });
} catch (error) {
  if (!(error instanceof PublishError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}

function parseOptions() {
  const flag = { type: 'boolean', default: false } as const;
  try {
    const options = { 'dry-run': flag, provenance: flag, registry: { type: 'string' } } as const;
    return parseArgs({ options }).values;
  } catch (error) {
    throw new PublishError(`${(error as Error).message}\n${usage}`);
  }
}

function configuredRegistry(): string {
  const get = (key: string): string => run('npm', ['config', 'get', key], root).trim();
  // npm sets this variable for `npm run publish-packages --registry URL`, which lacks the `--`.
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
    throw new PublishError(`"${command} ${args.join(' ')}" failed. Nothing was published.`);
}
