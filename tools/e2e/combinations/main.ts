/**
 * `npm run e2e -- combinations [text] [--pairs]`: checks every combination of parts that needs no
 * RDMA device, or those whose name contains `text`. `npm run e2e -- rdma` runs the others.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const launcher = fileURLToPath(new URL('launch.mjs', import.meta.url));
const args = [launcher, 'host.ts', ...process.argv.slice(2)];
process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
