/** The steps of publishing. Nothing is published unless every tarball passes every check. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../packages/tarballs.ts';
import { checkComplete, publishedArchitectures } from './inspect.ts';
import { packAll, type Tarball } from './pack.ts';
import { findUnpublished, isLoopback, publish } from './publish.ts';
import { PublishError, readRepositoryUrl } from './workspace.ts';

export interface PublishOptions {
  readonly root: string;
  readonly registry: string;
  readonly isDryRun?: boolean;
  /** The rehearsal omits `build` and `lint`, because `npm run check -- packages` covers both. */
  readonly build?: () => void;
  readonly lint?: (tarballs: readonly Tarball[]) => void;
}

/** Publishes the versions that the registry lacks, and returns the names of their packages. */
export async function publishPackages(options: PublishOptions): Promise<string[]> {
  const { root, registry, isDryRun = false } = options;
  const isReal = !isLoopback(registry);
  const obstacles = [...findObstacles(root, registry)];
  if (obstacles.length > 0)
    throw new PublishError([`Cannot publish to ${registry}:`, ...obstacles].join('\n  '));

  options.build?.();
  const commit = isReal ? run('git', ['rev-parse', 'HEAD'], root).trim() : 'HEAD';
  const tarballs = await packAll(root, await findUnpublished(root, registry), commit);
  const architectures = isReal ? publishedArchitectures : [process.arch];
  await checkComplete(tarballs, { architectures, needsChangelog: true });
  options.lint?.(tarballs);

  const list = tarballs.map(({ name, version }) => `${name}@${version}`).join(', ');
  console.log(`${isDryRun ? 'Would publish' : 'Publishing'} to ${registry}: ${list || 'nothing'}`);
  if (!isDryRun) publish(tarballs, registry);
  // This also tells the publishing workflow which tags to push, through CHANGESETS_OUTPUT.
  if (!isDryRun && isReal) console.log(run('changeset', ['git-tag'], root));
  return tarballs.map(({ name }) => name);
}

function* findObstacles(root: string, registry: string): Generator<string> {
  // Otherwise a package could use a feature that the published version of its dependency lacks.
  if (readdirSync(join(root, '.changeset')).some((name) => /(?<!^README)\.md$/.test(name)))
    yield 'There are unapplied changesets. Run "npm run changeset -- version".';
  if (isLoopback(registry)) return;
  if (readRepositoryUrl(root) === undefined)
    yield 'The repository URL is not set. Run "npm pkg set repository=https://HOST/OWNER/NAME".';
  else if (run('git', ['status', '--porcelain'], root) !== '')
    yield 'The checkout has uncommitted changes. Commit and push them.';
}
