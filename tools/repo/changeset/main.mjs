#!/usr/bin/env node
/**
 * The `changeset` command of this repository. It runs Changesets with three differences: `publish`
 * is refused, pinned peers cause no major release, and `version` also updates the examples.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const args = process.argv.slice(2);
if (args[0] === 'publish') await import('../release/refuse-publish.mjs');

// Changesets makes a major release of a package whose peer leaves its range, as a pinned peer does
// in every release. So widen the pins while it plans one. All packages get the new version anyway.
const hasChangesets = readdirSync('.changeset').some((name) => name.endsWith('.md'));
const widened =
  hasChangesets && ['status', 'version'].includes(args[0]) ? ['packages', 'apps'] : [];
replaceInManifests(widened, '"workspace:*"', '"workspace:x"');
const program = fileURLToPath(import.meta.resolve('@changesets/cli/bin.js'));
const { status } = spawnSync(process.execPath, [program, ...args], { stdio: 'inherit' });
replaceInManifests(widened, '"workspace:x"', '"workspace:*"');
if (status !== 0) process.exit(status ?? 1);

if (args[0] === 'version') {
  const { version } = JSON.parse(readFileSync('packages/core/package.json', 'utf8'));
  replaceInManifests(['examples'], /("(?:@rsl\/[\w-]+|rsl)": )"\d[^"]*"/g, `$1"${version}"`);
}

function replaceInManifests(folders, pattern, replacement) {
  for (const folder of folders) {
    for (const name of readdirSync(folder)) {
      const path = `${folder}/${name}/package.json`;
      if (!existsSync(path)) continue;
      writeFileSync(path, readFileSync(path, 'utf8').replaceAll(pattern, replacement));
    }
  }
}
