/** Runs Verdaccio, an npm registry, on loopback. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import getPort from 'get-port';
import { Server, sh, waitFor } from './processes.ts';

/** Fetched on first use, because its hundreds of dependencies would slow every first install. */
const verdaccio = 'verdaccio@6.8.0';

export class Registry {
  readonly url: string;
  readonly #folder: string;
  readonly #uplink: string;
  readonly #program: string;
  #server: Server | undefined;

  private constructor(folder: string, port: number, uplink: string, program: string) {
    this.url = `http://127.0.0.1:${port}/`;
    this.#folder = folder;
    this.#uplink = uplink;
    this.#program = program;
  }

  /** Also makes every later npm and pnpm command of this process use the new registry. */
  static async create(folder: string): Promise<Registry> {
    const uplink = await sh('npm config get registry', folder);
    const npmExec = `npm exec --yes --prefer-offline --package=${verdaccio}`;
    const program = await sh(`${npmExec} --call "command -v verdaccio"`, folder);
    const registry = new Registry(folder, await getPort(), uplink.trim(), program.trim());
    configureClients(folder, registry.url);
    return registry;
  }

  /** Starts or restarts the registry. Publishing the packages in `denied` then fails. */
  async start(denied: readonly string[] = []): Promise<void> {
    await this.#server?.kill();
    const config = {
      storage: join(this.#folder, 'storage'),
      uplinks: { configured: { url: this.#uplink, maxage: '1h', timeout: '120s' } },
      packages: {
        ...Object.fromEntries(denied.map((name) => [name, { access: '$all', publish: 'nobody' }])),
        '@rsl/*': { access: '$all', publish: '$all' },
        rsl: { access: '$all', publish: '$all' },
        '**': { access: '$all', proxy: 'configured' },
      },
      web: { enable: false },
      log: { type: 'stdout', level: 'warn' },
    };
    writeFileSync(join(this.#folder, 'verdaccio.yaml'), JSON.stringify(config));
    const flags = `--config verdaccio.yaml --listen ${new URL(this.url).host}`;
    const server = new Server(`"${this.#program}" ${flags}`, this.#folder);
    this.#server = server;
    await waitFor(() => server.output.includes('http address'));
  }
}

/** Replaces the user's .npmrc and caches, so that no login is used and nothing is left behind. */
function configureClients(folder: string, url: string): void {
  const userconfig = join(folder, 'npmrc');
  const token = `${url.replace('http:', '')}:_authToken=unused`;
  writeFileSync(userconfig, `registry=${url}\n@rsl:registry=${url}\n${token}\n`);
  const settings = {
    npm_config_userconfig: userconfig,
    npm_config_registry: url,
    npm_config_cache: join(folder, 'npm-cache'),
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
    pnpm_config_userconfig: userconfig,
    pnpm_config_registry: url,
    pnpm_config_cache_dir: join(folder, 'pnpm-cache'),
    pnpm_config_store_dir: join(folder, 'pnpm-store'),
    pnpm_config_minimum_release_age: '0',
    // The tutorial's tsx depends on esbuild, which works without its install script.
    pnpm_config_strict_dep_builds: 'false',
  };
  for (const name of Object.keys(settings)) delete process.env[name.toUpperCase()];
  Object.assign(process.env, settings);
}
