/**
 * Builds the images of rsl-server and of the seat reservation example, and runs them as the Compose
 * file and the Kubernetes manifests say. No port, name or path in those files is replaced.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { deployPath } from '../../cluster/deployments.ts';
import { namespacesUnavailableReason } from '../../cluster/hosts.ts';
import { describeMissingMicromamba } from '../../repo/runtimes/install.ts';
import { describeMissingPrograms, skipSuite } from '../suite.ts';
import { Images } from './image.ts';
import { installPrograms } from './programs.ts';
import { buildSeatImages } from './seat-images.ts';

parseArgs({});
const missing =
  describeMissingPrograms({
    buildah: 'buildah',
    bwrap: 'bubblewrap',
    'mkfs.ext4': 'e2fsprogs',
    mmdebstrap: 'mmdebstrap',
    'systemd-analyze': 'systemd',
  }) ??
  describeMissingMicromamba() ??
  namespacesUnavailableReason();
if (missing !== undefined) skipSuite('deploy', missing);

const env = { ...process.env, PATH: [...installPrograms(), process.env['PATH']].join(':') };
const directory = mkdtempSync(join(tmpdir(), 'rsl-deploy-'));
try {
  const images = new Images(directory);
  await images.createBase();
  // Wait for both even after a failure, because the folder cannot be deleted during a build.
  const builds = await Promise.allSettled([
    images.build('rsl-server:local', '-f', deployPath('docker/Dockerfile'), deployPath('..')),
    buildSeatImages(images, directory),
  ]);
  for (const build of builds) if (build.status === 'rejected') throw build.reason;
  // The namespaces end with the checks, and take every process, mount and address with them.
  const namespaces = ['--net', '--mount', '--pid', '--mount-proc', '--kill-child'];
  const checks = fileURLToPath(new URL('checks.ts', import.meta.url));
  const args = [...namespaces, process.execPath, ...process.execArgv, checks, directory];
  process.exitCode = spawnSync('unshare', args, { env, stdio: 'inherit' }).status ?? 1;
} finally {
  rmSync(directory, { recursive: true, force: true });
}
