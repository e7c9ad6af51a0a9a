/**
 * Builds Dockerfiles with Buildah, which needs no daemon. No image is pulled: a minimal Debian 12
 * with Node from conda-forge takes the place of the base image.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { cachedFolder, installFromCondaForge } from '../../repo/runtimes/install.ts';
import { run as runSync } from '../../repo/packages/tarballs.ts';
import { run } from './programs.ts';

/** The build fails if a Dockerfile names another base image. */
const base = { name: 'node:26-bookworm-slim', suite: 'bookworm', nodeVersion: '26.10.0' };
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
    readonly Cmd?: readonly string[];
    readonly WorkingDir?: string;
  };
}

/** The images in a folder, by tag. */
export class Images {
  readonly #command: readonly string[];

  constructor(directory: string) {
    const storage = ['--root', join(directory, 'storage'), '--runroot', join(directory, 'run')];
    this.#command = ['buildah', '--storage-driver=overlay', ...storage];
  }

  /** Must finish before the first build. */
  async createBase(): Promise<void> {
    const debian = cachedFolder(`debian-${base.suite}`, (folder) => {
      mkdirSync(folder);
      const args = ['--quiet', '--variant=apt', base.suite, 'root.tar'];
      runSync('mmdebstrap', args, folder, { timeoutMs });
    });
    const container = await this.#buildah('from', 'scratch');
    const setEnv = (entry: string) => this.#buildah('config', `--env=${entry}`, container);
    await this.#buildah('add', container, join(debian, 'root.tar'), '/');
    const node = installFromCondaForge('nodejs', base.nodeVersion);
    await this.#buildah('copy', container, node, '/opt/node');
    await setEnv('PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/node/bin');
    // This build of Node would look for the file in the folder in which it was installed.
    await setEnv('OPENSSL_CONF=/opt/node/ssl/openssl.cnf');
    // Behind a proxy that inspects TLS, npm needs the same certificates as on this machine.
    const certificates = process.env['NODE_EXTRA_CA_CERTS'];
    if (certificates !== undefined) {
      await this.#buildah('copy', '--chmod=644', container, certificates, '/opt/node/extra-ca.crt');
      await setEnv('NODE_EXTRA_CA_CERTS=/opt/node/extra-ca.crt');
    }
    await this.#buildah('commit', '--quiet', '--rm', container, base.name);
  }

  /** `args` are those of `docker build`, with absolute paths. */
  async build(tag: string, ...args: readonly string[]): Promise<void> {
    const startMs = performance.now();
    await this.#buildah('build', '--isolation=chroot', '--pull-never', '-t', tag, ...args);
    console.log(`Built ${tag} in ${Math.round((performance.now() - startMs) / 1_000)} s.`);
  }

  /** Mounts a writable copy of an image. The caller must be in a mount namespace of its own. */
  async mount(tag: string): Promise<Image> {
    const container = await this.#buildah('from', '--pull-never', tag);
    const { OCIv1 } = JSON.parse(await this.#buildah('inspect', container));
    const root = await run([...this.#command, 'mount', container]);
    return { root: root.trim(), config: OCIv1.config };
  }

  /** The mount namespace removes Buildah's mounts, even if it is interrupted. */
  async #buildah(...args: readonly string[]): Promise<string> {
    const command = ['unshare', '--mount', ...this.#command, ...args];
    return (await run(command, { timeout: timeoutMs })).trim();
  }
}
