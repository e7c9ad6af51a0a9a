import { execFileSync, spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';

/**
 * On a machine that the tarball has no addon for, a program that needs one says which command
 * builds it; after that command the program runs.
 */
export function checkAddonRebuild(cwd: string, program: string): void {
  rmSync(join(cwd, 'node_modules/@rsl/log-nvm/prebuilds'), { recursive: true });
  const { status, stderr } = spawnSync(process.execPath, [program], { cwd, encoding: 'utf8' });
  const [, command] = /build it with "node ([^"]+)"/.exec(stderr) ?? [];
  if (status === 0 || command === undefined) {
    throw new Error(`without its addon it ended with ${status} and said: ${stderr}`);
  }
  console.log(execFileSync(process.execPath, [command], { cwd, encoding: 'utf8' }).trim());
  console.log(execFileSync(process.execPath, [program], { cwd, encoding: 'utf8' }).trim());
}
