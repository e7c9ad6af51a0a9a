/**
 * Before the first test of a package that needs C++: addons are built, so that tests never see an
 * older one. Where there is no compiler the reason is printed, and tests that need one are skipped.
 */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { TestProject } from 'vitest/node';
import { nativeFolders } from './folders.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Why there is no addon on this machine; empty if there is one. */
    whyNoAddon: string;
  }
}

export function setup(project: TestProject): void {
  const reasons = nativeFolders(project.config.root).map(build);
  const whyNoAddon = reasons.filter((reason) => reason !== '').join('; ');
  if (whyNoAddon !== '') console.warn(`\n${whyNoAddon}; tests that need it are skipped\n`);
  project.provide('whyNoAddon', whyNoAddon);
}

/** In a process that runs sources: vitest loads this file as if the packages were built. */
function build(folder: string): string {
  const [loader, main] = ['../build/run-sources.mjs', 'main.ts'].map((file) =>
    fileURLToPath(new URL(file, import.meta.url)),
  );
  const args = ['--conditions=@rsl/source', '--import', `${loader}`, `${main}`];
  const stdio = ['ignore', 'pipe', 'inherit'] as const;
  return execFileSync(process.execPath, args, {
    cwd: folder,
    encoding: 'utf8',
    stdio: [...stdio],
  }).trim();
}
