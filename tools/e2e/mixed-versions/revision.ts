/** Finds an earlier revision of this repository, and builds it in a cache outside the checkout. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exitWithUsageError } from '../suite.ts';

/** A checkout with a production build of rsl-server and of the packages that it uses. */
export interface Revision {
  readonly name: string;
  readonly root: string;
}

export const workingTree: Revision = {
  name: 'working tree',
  root: resolve(fileURLToPath(new URL('../../..', import.meta.url))),
};

/** `npm run publish-packages` creates a tag such as `@rsl/core@1.2.3` for each new version. */
const versionTags = '@rsl/*@*';
/** The formats have not changed since the last commit that changed this folder. */
const fixturesPath = 'tools/formats/versions';
const unusedMsMax = 7 * 24 * 3_600_000;

/** Returns the command's output, or undefined if it fails. */
function git(...args: string[]): string | undefined {
  const { status, stdout } = spawnSync('git', args, { cwd: workingTree.root, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** Returns the hash of `from`, which defaults to the last version. Exits if there is none. */
export function findCommit(from: string | undefined): string {
  const isShallow = git('rev-parse', '--is-shallow-repository');
  if (isShallow === undefined)
    exitWithUsageError(`Git cannot read the history of ${workingTree.root}; run this in a clone.`);
  const unshallow = 'This clone is shallow; run "git fetch --unshallow --tags".';
  // In a shallow clone, the oldest commit seems to have added every file.
  if (from === undefined && isShallow === 'true')
    exitWithUsageError(`Cannot find the last published version. ${unshallow}`);
  const name = from ?? findLastVersion();
  const commit = git('rev-parse', '--verify', '--end-of-options', `${name}^{commit}`);
  const advice = isShallow === 'true' ? unshallow : 'Pass a commit, tag or branch to --from.';
  return commit ?? exitWithUsageError(`There is no revision named "${name}". ${advice}`);
}

function findLastVersion(): string {
  const tag = git('describe', '--tags', '--abbrev=0', `--match=${versionTags}`);
  if (tag !== undefined) {
    console.log(`The last published version is ${tag}.`);
    return `refs/tags/${tag}`;
  }
  const commit = git('rev-list', '-1', 'HEAD', '--', fixturesPath);
  if (!commit)
    exitWithUsageError(`Nothing is published, and no commit has ${fixturesPath}; pass --from.`);
  console.log(`Nothing is published, so using the last commit that changed ${fixturesPath}.`);
  return commit;
}

/**
 * Builds `commit`, unless the cache has it. The cache is outside the checkout, because Node would
 * otherwise look in the working tree's node_modules for a package that the revision lacks.
 */
export function buildRevision(commit: string): Revision {
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'rsl-revisions');
  fs.mkdirSync(cache, { recursive: true });
  const root = join(fs.realpathSync(cache), commit);
  if (!fs.existsSync(root)) {
    console.log(`Building ${commit} in ${cache}...`);
    // Only a finished build gets the commit's name.
    const draft = fs.mkdtempSync(`${root}.draft-`);
    try {
      build(commit, draft);
      // Another run may have finished first.
      if (!fs.existsSync(root)) fs.renameSync(draft, root);
    } finally {
      fs.rmSync(draft, { recursive: true, force: true });
    }
  }
  fs.utimesSync(root, new Date(), new Date());
  for (const path of fs.readdirSync(cache).map((entry) => join(cache, entry))) {
    if (Date.now() - fs.statSync(path).mtimeMs > unusedMsMax) fs.rmSync(path, { recursive: true });
  }
  return { name: commit.slice(0, 8), root };
}

function build(commit: string, directory: string): void {
  const run = (program: string, ...args: string[]): void => {
    const env = { ...process.env, TURBO_TELEMETRY_DISABLED: '1' };
    const options = { cwd: directory, env, encoding: 'utf8', maxBuffer: 2 ** 26 } as const;
    const { error, status, stderr, stdout } = spawnSync(program, args, options);
    if (status === 0) return;
    const output = error?.message ?? stdout + stderr;
    throw new Error(`Cannot build ${commit}: "${program} ${args.join(' ')}" failed.\n${output}`);
  };
  const archive = join(directory, 'revision.tar');
  run('git', '-C', workingTree.root, 'archive', `--output=${archive}`, commit);
  run('tar', '-xf', archive);
  fs.rmSync(archive);
  const { packageManager } = JSON.parse(fs.readFileSync(join(directory, 'package.json'), 'utf8'));
  const withPnpm = ['exec', '--yes', `--package=${packageManager}`, '--'];
  const turbo = 'node_modules/.bin/turbo';
  run('npm', ...withPnpm, 'pnpm', 'install', '--frozen-lockfile', '--filter=@rsl/server...');
  run('npm', ...withPnpm, turbo, 'run', 'build:production', '--filter=@rsl/server...');
}
