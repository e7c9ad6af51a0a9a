/** Builds the native addons before their tests run, so that no test loads an outdated addon. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { TestProject } from 'vitest/node';
import { root } from '../conventions/all-files.ts';
import { addonsNeededBy } from './needed-addons.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Maps a package's folder to the reason why its addon cannot be built, or to ''. */
    addonSkipReasons: Record<string, string>;
  }
}

export async function setup(project: TestProject): Promise<void> {
  const folders = new Set(project.config.include.flatMap(addonsNeededBy));
  const reasons = [...folders].map(async (folder) => [folder, await build(folder)] as const);
  project.provide('addonSkipReasons', Object.fromEntries(await Promise.all(reasons)));
}

/** Uses a child process, because vitest resolves this file's imports to the built packages. */
async function build(folder: string): Promise<string> {
  const loader = join(root, 'tools/repo/build/run-sources.mjs');
  const args = [
    '--conditions=@rsl/source',
    '--import',
    loader,
    join(import.meta.dirname, 'main.ts'),
    '--contracts',
  ];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: join(root, folder) });
  return stdout.trim();
}
