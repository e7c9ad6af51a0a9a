/**
 * Builds deploy/docker/Dockerfile with Buildah, which needs no daemon. No image is pulled: a
 * minimal Debian 12 with Node from conda-forge takes the place of the base image.
 */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deployPath } from '../../cluster/deployments.ts';
import { run } from '../../repo/packages/tarballs.ts';
import { cachedFolder, installFromCondaForge } from '../../repo/runtimes/install.ts';

/** The build fails if the Dockerfile names another base image. */
const base = { name: 'node:24-bookworm-slim', suite: 'bookworm', nodeVersion: '24.16.0' };
/** Only detects a hang. */
const timeoutMs = 1_800_000;

export interface Image {
  /** The folder with the image's files. */
  readonly root: string;
  /** See the OCI image specification. */
  readonly config: {
    readonly User: string;
    readonly Env: readonly string[];
    readonly Entrypoint: readonly string[];
    readonly Cmd: readonly string[];
    readonly WorkingDir?: string;
  };
}

type Buildah = (...args: readonly string[]) => string;

/** Writes the image to `directory`, for `readImage`. */
export function buildImage(directory: string): void {
  const storage = ['--root', join(directory, 'storage'), '--runroot', join(directory, 'run')];
  // The mount namespace removes Buildah's mounts, even if it is interrupted.
  const command = ['--mount', 'buildah', '--storage-driver=overlay', ...storage];
  const buildah: Buildah = (...args) =>
    run('unshare', [...command, ...args], deployPath('..'), { timeoutMs }).trim();
  createBaseImage(buildah);
  const output = `--output=type=local,dest=${join(directory, 'root')}`;
  const asInGuide = ['-f', 'deploy/docker/Dockerfile', '-t', 'rsl-server:local', '.'];
  buildah('build', '--isolation=chroot', '--pull-never', output, ...asInGuide);
  // Buildah creates the folder for its owner alone.
  chmodSync(join(directory, 'root'), 0o755);
  const { OCIv1 } = JSON.parse(buildah('inspect', '--type=image', 'rsl-server:local'));
  writeFileSync(join(directory, 'config.json'), JSON.stringify(OCIv1.config));
}

export const readImage = (directory: string): Image => ({
  root: join(directory, 'root'),
  config: JSON.parse(readFileSync(join(directory, 'config.json'), 'utf8')),
});

function createBaseImage(buildah: Buildah): void {
  const debian = cachedFolder(`debian-${base.suite}`, (folder) => {
    mkdirSync(folder);
    run('mmdebstrap', ['--quiet', '--variant=apt', base.suite, 'root.tar'], folder, { timeoutMs });
  });
  const container = buildah('from', 'scratch');
  buildah('add', container, join(debian, 'root.tar'), '/');
  buildah('copy', container, installFromCondaForge('nodejs', base.nodeVersion), '/opt/node');
  const path = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/node/bin';
  buildah('config', `--env=PATH=${path}`, container);
  // This build of Node would look for the file in the folder in which it was installed.
  buildah('config', '--env=OPENSSL_CONF=/opt/node/ssl/openssl.cnf', container);
  // Behind a proxy that inspects TLS, npm needs the same certificates as on this machine.
  const certificates = process.env['NODE_EXTRA_CA_CERTS'];
  if (certificates !== undefined) {
    buildah('copy', '--chmod=644', container, certificates, '/opt/node/extra-ca.crt');
    buildah('config', '--env=NODE_EXTRA_CA_CERTS=/opt/node/extra-ca.crt', container);
  }
  buildah('commit', '--quiet', '--rm', container, base.name);
}
