/** Finds an earlier revision of this repository, and builds it in a cache outside the checkout. */
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { releasedCommits } from '../../formats/versions.ts';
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

/** A group cannot leave these released commits one member at a time. */
const commitsThatNeedFullStop = ['0fd7b2993'];
const unusedMsMax = 7 * 24 * 3_600_000;

/** Returns the command's output, or undefined if it fails. */
function git(...args: string[]): string | undefined {
  const env = { ...process.env, GIT_TERMINAL_PROMPT: '0' };
  const options = { cwd: workingTree.root, env, encoding: 'utf8', timeout: hangTimeoutMs } as const;
  const { status, stdout } = spawnSync('git', args, options);
  return status === 0 ? stdout.trim() : undefined;
}

/** Returns the hash of a revision. Fetches the history of `origin` if the clone lacks it. */
function fetchCommit(name: string): string | undefined {
  const find = (): string | undefined =>
    git('rev-parse', '--verify', '--end-of-options', `${name}^{commit}`);
  // Git would otherwise use the repository of a parent folder.
  if (!fs.existsSync(join(workingTree.root, '.git'))) return undefined;
  if (find() === undefined) {
    const isShallow = git('rev-parse', '--is-shallow-repository') === 'true';
    git('fetch', ...(isShallow ? ['--unshallow'] : []), 'origin');
  }
  return find();
}

const describeMissing = (name: string): string =>
  `neither the git history of ${workingTree.root} nor its origin has "${name}"`;

/** Returns the hash of a commit, tag or branch. Exits if there is none. */
export function findCommit(name: string): string {
  return fetchCommit(name) ?? exitWithUsageError(`Cannot go on: ${describeMissing(name)}.`);
}

/**
 * Returns the released commits that users can upgrade from while they run, oldest first, and the
 * number of those that git cannot provide. Those are reported as skipped even with
 * RSL_REQUIRE_ALL=1, because no package can give a copy of the sources its history.
 */
export function findReleasedCommits(): { commits: string[]; skipped: number } {
  const names = releasedCommits.filter((name) => !commitsThatNeedFullStop.includes(name));
  const commits = names.filter((name) => {
    if (fetchCommit(name) !== undefined) return true;
    console.log(`Skipped ${name}: ${describeMissing(name)}. Run this in a full clone.`);
    return false;
  });
  return { commits, skipped: names.length - commits.length };
}

/** Writes the files of `commit` to `directory`: those under `paths`, or else all. */
export function extractCommit(commit: string, directory: string, paths: string[] = []): void {
  const archive = join(directory, 'revision.tar');
  execFileSync('git', ['archive', `--output=${archive}`, commit, ...paths], {
    cwd: workingTree.root,
  });
  execFileSync('tar', ['-xf', archive], { cwd: directory });
  fs.rmSync(archive);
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
  return { name: commit.slice(0, 9), root };
}

function build(commit: string, directory: string): void {
  const run = (program: string, ...args: string[]): void => {
    // Removing dead code would take most of the build's time.
    const env = { ...process.env, TURBO_TELEMETRY_DISABLED: '1', RSL_KEEP_DEAD_CODE: '1' };
    const options = { cwd: directory, env, encoding: 'utf8', maxBuffer: 2 ** 26 } as const;
    const { error, status, stderr, stdout } = spawnSync(program, args, options);
    if (status === 0) return;
    const output = error?.message ?? stdout + stderr;
    throw new Error(`Cannot build ${commit}: "${program} ${args.join(' ')}" failed.\n${output}`);
  };
  extractCommit(commit, directory);
  const { packageManager } = JSON.parse(fs.readFileSync(join(directory, 'package.json'), 'utf8'));
  const withPnpm = ['exec', '--yes', `--package=${packageManager}`, '--'];
  const turbo = 'node_modules/.bin/turbo';
  run('npm', ...withPnpm, 'pnpm', 'install', '--frozen-lockfile', '--filter=@rsl/server...');
  run('npm', ...withPnpm, turbo, 'run', 'build:production', '--filter=@rsl/server...');
}
