/** The `build` script of a package: has turbo build that package and its dependencies. */
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';

// If turbo started this script, it has already run the tasks that make up the build.
if (process.env.TURBO_HASH === undefined) {
  const turbo = createRequire(import.meta.url).resolve('turbo/bin/turbo');
  // Turbo selects the package of the current folder.
  const args = [turbo, 'run', 'build', '--output-logs=errors-only', ...process.argv.slice(2)];
  const env = { ...process.env, TURBO_TELEMETRY_DISABLED: '1' };
  process.exitCode = spawnSync(process.execPath, args, { env, stdio: 'inherit' }).status ?? 1;
}
