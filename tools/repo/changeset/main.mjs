#!/usr/bin/env node
/**
 * The `changeset` command of this repository. It runs Changesets with two differences: `publish` is
 * refused, and `version` also updates the version ranges between the packages.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { spawnArguments } from '../command-line.mjs';

const args = process.argv.slice(2);
if (args[0] === 'publish') await import('../release/refuse-publish.mjs');

const before = args[0] === 'version' ? readVersions() : undefined;
const program = fileURLToPath(import.meta.resolve('@changesets/cli/bin.js'));
const { status } = spawnSync(process.execPath, [program, ...args], { stdio: 'inherit' });
if (status !== 0) process.exit(status ?? 1);

if (before !== undefined) {
  const versions = readVersions();
  // Changesets replaces a range such as 0.x with an exact version.
  setRanges(['packages', 'apps'], (name) => `workspace:${majorOf(versions.get(name))}.x`);
  setRanges(['examples'], (name) => versions.get(name));
  if ([...versions].some(([name, version]) => majorOf(version) !== majorOf(before.get(name)))) {
    const { packageManager } = JSON.parse(readFileSync('package.json', 'utf8'));
    const install = ['pnpm', 'install', '--lockfile-only', '--no-frozen-lockfile'];
    const npmExec = ['npm', 'exec', '--yes', `--package=${packageManager}`, '--'];
    execFileSync(...spawnArguments([...npmExec, ...install], { stdio: 'inherit' }));
  }
}

function majorOf(version) {
  return version.split('.')[0];
}

function readManifests(folders) {
  return folders
    .flatMap((folder) => readdirSync(folder).map((name) => `${folder}/${name}/package.json`))
    .filter((path) => existsSync(path))
    .map((path) => ({ path, manifest: JSON.parse(readFileSync(path, 'utf8')) }));
}

function readVersions() {
  const manifests = readManifests(['packages', 'apps']);
  return new Map(manifests.map(({ manifest }) => [manifest.name, manifest.version]));
}

function setRanges(folders, rangeOf) {
  for (const { path } of readManifests(folders)) {
    // Private packages and development dependencies use `workspace:*`, which never changes.
    const text = readFileSync(path, 'utf8').replace(
      /"(@rsl\/[\w-]+)": "[^"]*\d[^"]*"/g,
      (_, name) => `"${name}": "${rangeOf(name)}"`,
    );
    writeFileSync(path, text);
  }
}
