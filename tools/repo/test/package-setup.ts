/** Prepares a run of vitest inside a package, where `npm test` has not built anything. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { lock } from 'proper-lockfile';
import type { TestProject } from 'vitest/node';
import { root } from '../conventions/all-files.ts';
import { buildCode } from '../scripts.mjs';
import { build } from './build-under-test.ts';
import { hasIntegrationTests } from './selected-tests.ts';

export async function setup(project: TestProject): Promise<void> {
  // Vitest calls this once for each of its projects.
  if (!project.isRootProject()) return;
  // Turbo has built what the tests need, but starts the tests of many packages at once.
  if (process.env['TURBO_HASH'] !== undefined) project.vitest.onClose(await waitForOtherRuns());
  else if (hasIntegrationTests || build.name !== 'source') await buildPackages();
}

/** Runs take turns, because each uses all cores and the same ports. Waits for up to an hour. */
function waitForOtherRuns(): Promise<() => Promise<void>> {
  const retries = { retries: 7_200, factor: 1, minTimeout: 500 };
  const lockfilePath = join(root, 'node_modules/.tests.lock');
  return lock(root, { lockfilePath, retries, stale: 60_000 });
}

async function buildPackages(): Promise<void> {
  console.error(`${buildCode.setup}...`);
  const [program = '', ...args] = buildCode.command;
  const env = { ...process.env, TURBO_TELEMETRY_DISABLED: '1' };
  await promisify(execFile)(join(root, 'node_modules/.bin', program), args, { cwd: root, env });
}
