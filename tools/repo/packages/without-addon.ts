/** Tests the fallback for machines that have no prebuilt addon. */
import { execFileSync, spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Deletes the prebuilt addon and checks that `program` fails with a build command in its error
 * message. Then runs that command and checks that `program` succeeds.
 */
export function checkAddonRebuild(cwd: string, program: string): void {
  rmSync(join(cwd, 'node_modules/@rsl/log-nvm/prebuilds'), { recursive: true });
  const { status, stderr } = spawnSync(process.execPath, [program], { cwd, encoding: 'utf8' });
  const [, command] = /build it with "node ([^"]+)"/.exec(stderr) ?? [];
  if (status === 0 || command === undefined) {
    throw new Error(`expected an error with a build command, got exit code ${status}: ${stderr}`);
  }
  console.log(execFileSync(process.execPath, [command], { cwd, encoding: 'utf8' }).trim());
  console.log(execFileSync(process.execPath, [program], { cwd, encoding: 'utf8' }).trim());
}
