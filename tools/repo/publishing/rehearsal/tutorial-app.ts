/** The project that a reader of docs/tutorial.md creates, made from that page's code blocks. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { createPortReplacer } from '../../../cluster/ports.ts';
import { root } from '../../packages/tarballs.ts';
import { dependenciesOf, readManifest, type WorkspacePackage } from '../workspace.ts';
import { killServers, Server, sh, waitFor } from './processes.ts';

const page = fromMarkdown(readFileSync(join(root, 'docs/tutorial.md'), 'utf8'));
const blocksOf = (language: string): string[] =>
  page.children.flatMap((node) =>
    node.type === 'code' && node.lang === language ? node.value : [],
  );
const commands = blocksOf('sh').flatMap((block) => block.split('\n'));

export class TutorialApp {
  readonly manager: 'npm' | 'pnpm';
  readonly folder: string;
  #apples = 0;
  /** The server that most recently printed that it leads. */
  #leader: Server | undefined;

  constructor(manager: 'npm' | 'pnpm', parent: string, name = `${manager}-app`) {
    this.manager = manager;
    this.folder = join(parent, name);
  }

  /** `installs` are the commands that replace the tutorial's install from git. */
  async create(
    installs = ['npm install @rsl/node rsl', 'npm install --save-dev @rsl/simulator'],
  ): Promise<void> {
    mkdirSync(this.folder, { recursive: true });
    const lines = commands
      .filter((line) => line.startsWith('npm '))
      .flatMap((line) => (line.includes('git+') ? installs : line.replace(' --allow-git=all', '')));
    for (const command of lines) {
      await this.sh(this.manager === 'npm' ? command : command.replace('npm install', 'pnpm add'));
    }
    const files = new Map([['tsconfig.json', blocksOf('json')[0] ?? '']]);
    for (const code of blocksOf('ts')) {
      const name = /^\/\/ (\S+\.ts):/.exec(code)?.[1];
      if (name !== undefined) files.set(name, code);
    }
    // As a file, so that it gets the same ports as the servers.
    files.set(
      'create-group.sh',
      blocksOf('sh').find((code) => code.endsWith('npx rsl create-group')) ?? 'exit 1',
    );
    await this.write(files);
  }

  sh(command: string): Promise<string> {
    return sh(command, this.folder);
  }

  async write(files: Map<string, string>): Promise<void> {
    const replacePorts = await createPortReplacer(files.values());
    for (const [name, code] of files) writeFileSync(join(this.folder, name), replacePorts(code));
  }

  async checkFailover(): Promise<void> {
    const servers = await this.#startServers();
    await this.#runClient();
    await this.#leader?.kill();
    await this.#runClient();
    await killServers(servers);
  }

  /** The group must still have the data of earlier runs. */
  async checkServes(): Promise<void> {
    const servers = await this.#startServers();
    await this.#runClient();
    await killServers(servers);
  }

  /** The app must have one copy of core and of each other package that it uses: the latest. */
  checkHasLatest(packages: readonly WorkspacePackage[]): void {
    for (const { name, version } of packages.map(({ manifest }) => manifest)) {
      const versions = this.versionsOf(name);
      if (versions.length === 0 && name !== '@rsl/core') continue;
      const message = `${this.manager} installed ${name} ${versions.join(' and ')}, not ${version}`;
      assert.deepEqual(versions, [version], message);
    }
  }

  /** Returns the version of each copy of a package that the app loads, directly or indirectly. */
  versionsOf(name: string): string[] {
    const folders = new Set([this.folder]);
    for (const folder of folders) {
      const manifest = readManifest(folder);
      for (const dependency in { ...dependenciesOf(manifest), ...manifest.devDependencies }) {
        if (/^(@rsl\/|rsl$)/.test(dependency)) folders.add(findPackage(dependency, folder));
      }
    }
    return [...folders].map(readManifest).flatMap((one) => (one.name === name ? one.version : []));
  }

  async #startServers(): Promise<Server[]> {
    const isRestart = existsSync(join(this.folder, 'data'));
    const servers = commands
      .filter((command) => / server\.ts \d$/.test(command))
      // Starting npx for each of the rehearsal's servers would only add time.
      .map((command) => new Server(command.replace('npx ', 'node_modules/.bin/'), this.folder));
    assert.equal(servers.length, 3);
    this.#leader = undefined;
    for (const server of servers) {
      server.onOutput = (text) => {
        if (text.includes('is the leader')) this.#leader = server;
      };
    }
    if (!isRestart) await this.sh('sh create-group.sh');
    await waitFor(() => this.#leader !== undefined);
    return servers;
  }

  /** Each run of the client leaves two more apples. */
  async #runClient(): Promise<void> {
    this.#apples += 2;
    assert.equal(await this.sh('npx tsx client.ts'), `apples: ${this.#apples}\npears: sold-out\n`);
  }
}

/** `require.resolve` would return its cached result after an upgrade. */
function findPackage(name: string, from: string): string {
  const parents = createRequire(join(from, 'package.json')).resolve.paths(name) ?? [];
  const folder = parents.map((parent) => join(parent, name)).find((path) => existsSync(path));
  assert.ok(folder !== undefined, `${from} cannot import ${name}`);
  return realpathSync(folder);
}
