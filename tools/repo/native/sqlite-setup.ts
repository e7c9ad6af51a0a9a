/**
 * Builds the SQLite driver before its tests run. The workspace's install skips its script, which
 * compiles SQLite for minutes if it cannot download a binary.
 */
import { exec } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { root } from '../conventions/all-files.ts';

let built: Promise<void> | undefined;

/** Concurrent calls share one build. */
export const setup = (): Promise<void> => (built ??= build());

async function build(): Promise<void> {
  const cwd = realpathSync(join(root, 'packages/state-sqlite/node_modules/better-sqlite3'));
  if (existsSync(join(cwd, 'build/Release/better_sqlite3.node'))) return;
  // Without optimization, compiling takes a fraction of the time.
  const env = { ...process.env, JOBS: 'max', CFLAGS: '-O0', CXXFLAGS: '-O0' };
  await promisify(exec)('npm run install', { cwd, env });
}
