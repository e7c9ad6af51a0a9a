/**
 * `npm run check -- publishing`: publishes a copy of the built checkout to a registry on loopback,
 * and installs, runs and upgrades the packages as a user would, with npm and with pnpm.
 */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { npmNameOf, smallPackages, root, withTempDir } from '../../packages/tarballs.ts';
import { publishPackages, type PublishOptions } from '../publish-packages.ts';
import { listPackages, readManifest } from '../workspace.ts';
import {
  checkNvmLog,
  checkScripts,
  checkServer,
  checkSourceMaps,
  checkTwoCores,
  checkTwoMachinePackages,
} from './installed.ts';
import { killServers, sh } from './processes.ts';
import { checkPublished } from './published.ts';
import { Registry } from './registry.ts';
import { TutorialApp } from './tutorial-app.ts';

const repository = 'https://example.com/owner/name';

await withTempDir('publishing', async (folder) => {
  try {
    await rehearse(folder);
  } finally {
    await killServers();
  }
});
console.log(`The rehearsal passed in ${Math.round(process.uptime())} s.`);

async function rehearse(folder: string): Promise<void> {
  const copy = join(folder, 'checkout');
  const registry = await Registry.create(folder);
  await registry.start(['@rsl/node']);
  await copyCheckout(copy);
  step('refuse an unbuilt package');
  await checkRefusals(copy, registry.url);

  step('publish everything; the registry denies one package in the first attempt');
  const options = { root: copy, registry: registry.url };
  await assert.rejects(publishPackages(options), /Publishing @rsl\/node@\S+ failed/);
  await registry.start();
  const names = listPackages(copy).map(({ manifest }) => manifest.name);
  assert.deepEqual(await publishPackages(options), names.slice(names.indexOf('@rsl/node')));
  await checkPublished(copy, registry.url);

  const apps = [new TutorialApp('npm', folder), new TutorialApp('pnpm', folder)] as const;
  const inBoth = (work: (app: TutorialApp) => Promise<unknown>) => Promise.all(apps.map(work));
  step('install, and run npx @rsl/server');
  await Promise.all([inBoth((app) => app.create()), checkServer(join(folder, 'server'))]);
  checkMetadata(join(apps[0].folder, 'node_modules/@rsl/core'));
  for (const app of apps) app.checkHasLatest(listPackages(copy));
  step('follow the tutorial');
  await inBoth((app) => app.checkFailover());
  await Promise.all([apps[0].sh('npx tsx stock.test.ts'), apps[1].sh('npx tsc')]);
  await checkSourceMaps(apps[0]);

  const firstVersion = readManifest(join(copy, 'packages/core')).version;
  await checkUpgrades(options, apps);
  await checkPublished(copy, registry.url);

  step('run the example scripts, and rebuild an addon');
  const libraries = smallPackages.map(npmNameOf).join(' ');
  await inBoth((app) => app.sh(`${app.manager} add ${libraries}`));
  await inBoth(checkScripts);
  step('refuse to mix two copies of a package');
  await checkTwoCores(apps[0], firstVersion);
  await checkTwoMachinePackages(apps[0]);
}

async function checkUpgrades(options: PublishOptions, apps: readonly TutorialApp[]): Promise<void> {
  const { root: copy } = options;
  const publishAlone = async (name: string, bump: string): Promise<void> => {
    const changeset = `---\n'${name}': ${bump}\n---\n\nA change.\n`;
    writeFileSync(join(copy, '.changeset/rehearsal.md'), changeset);
    await sh('changeset version', copy);
    assert.deepEqual(await publishPackages(options), [name]);
  };
  const check = async (app: TutorialApp): Promise<void> => {
    app.checkHasLatest(listPackages(copy));
    await app.checkServes();
    await checkNvmLog(app);
  };
  const upgrade = (command: string) =>
    Promise.all(
      apps.map(async (app) => {
        await app.sh(`${app.manager} ${command}`);
        await check(app);
      }),
    );
  const install = (name: string) =>
    Promise.all(
      apps.map(async ({ manager }) => {
        const app = new TutorialApp(manager, join(copy, '..', name));
        await app.create();
        await app.sh(`${manager} add @rsl/log-nvm`);
        await check(app);
      }),
    );

  step('publish a patch of one adapter; add it, and install from scratch');
  await publishAlone('@rsl/log-nvm', 'patch');
  await upgrade('add @rsl/log-nvm@latest');
  await install('after-adapter');

  step('publish a compatible core; upgrade, and install from scratch');
  await publishAlone('@rsl/core', 'minor');
  await upgrade('update');
  await install('after-core');

  for (const name of ['@rsl/log-nvm', '@rsl/node']) {
    step(`upgrade only ${name}, to a version that needs a newer core`);
    await publishAlone('@rsl/core', 'minor');
    await publishAlone(name, 'patch');
    await upgrade(`add ${name}@latest`);
  }
}

function step(title: string): void {
  console.log(`--- ${Math.round(process.uptime())} s: ${title}`);
}

/** The copy shares the installed dependencies, and has all pending changesets applied. */
async function copyCheckout(copy: string): Promise<void> {
  const skipped = /^(\.git|certs|coverage|data|dist|node_modules)$|\.turbo$/;
  const filter = (from: string): boolean => !skipped.test(relative(root, from));
  // Links between packages must lead to the copies, because pnpm uses the versions it finds there.
  cpSync(root, copy, { recursive: true, filter, verbatimSymlinks: true });
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  writeFileSync(join(copy, 'package.json'), JSON.stringify({ ...readManifest(root), repository }));
  await sh('changeset version', copy);
}

async function checkRefusals(copy: string, registry: string): Promise<void> {
  const folder = join(copy, 'packages/log-file');
  renameSync(join(folder, 'dist'), join(folder, 'hidden'));
  for (const command of ['npm publish', 'pnpm publish --no-git-checks', 'changeset publish'])
    await assert.rejects(
      sh(`${command} --registry=${registry} >&2`, folder),
      /npm run publish-packages/,
    );
  const missing = /@rsl\/log-file: dist\/production\/index\.js is missing/;
  await assert.rejects(publishPackages({ root: copy, registry }), missing);
  assert.equal((await fetch(`${registry}@rsl%2fcore`)).status, 404);
  renameSync(join(folder, 'hidden'), join(folder, 'dist'));
}

function checkMetadata(folder: string): void {
  const expected = { type: 'git', url: `git+${repository}.git`, directory: 'packages/core' };
  assert.deepEqual(readManifest(folder).repository, expected);
  const readme = readFileSync(join(folder, 'README.md'), 'utf8');
  assert.ok(readme.includes(`](${repository}/blob/HEAD/docs/`));
  assert.doesNotMatch(readme, /\]\(\.\.?\//);
}
