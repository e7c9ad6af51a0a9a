/** Checks what the registry serves against the packages of the workspace. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { hasChangelogEntry } from '../inspect.ts';
import type { Manifest } from '../workspace.ts';
import { sh } from './processes.ts';

interface RegistryEntry {
  readonly 'dist-tags': { readonly latest?: string };
  readonly versions: Readonly<Record<string, { readonly dist: { readonly tarball: string } }>>;
}

/** The registry must serve every public package of `checkout`, with its changelog entry. */
export async function checkPublished(checkout: string, registry: string): Promise<void> {
  // pnpm lists the packages, so that this check also finds one that publishing overlooks.
  const list = await sh('pnpm list --recursive --depth=-1 --json', checkout);
  const packages = (JSON.parse(list) as Manifest[]).filter((one) => one.private !== true);
  assert.notEqual(packages.length, 0, 'pnpm lists no public package');
  for (const { name, version } of packages) {
    const response = await download(`${registry}${name.replace('/', '%2f')}`);
    const entry = (await response.json()) as RegistryEntry;
    assert.equal(entry['dist-tags'].latest, version, `the latest version of ${name}`);
    const tarball = await download(entry.versions[version]?.dist.tarball ?? '');
    const input = Buffer.from(await tarball.arrayBuffer());
    const changelog = execFileSync('tar', ['-xzOf', '-', 'package/CHANGELOG.md'], { input });
    assert.ok(
      hasChangelogEntry(String(changelog), version),
      `the published CHANGELOG.md of ${name} has no entry for ${version}`,
    );
  }
  console.log(`The registry serves ${packages.length} packages, each with its changelog.`);
}

async function download(url: string): Promise<Response> {
  const response = await fetch(url);
  assert.ok(response.ok, `the registry answered ${response.status} for ${url}`);
  return response;
}
