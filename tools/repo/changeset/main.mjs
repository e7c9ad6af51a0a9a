#!/usr/bin/env node
/**
 * The `changeset` command of this repository. It runs Changesets with two differences: `publish` is
 * refused, and `version` also updates the examples.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const args = process.argv.slice(2);
if (args[0] === 'publish') await import('../release/refuse-publish.mjs');

const program = fileURLToPath(import.meta.resolve('@changesets/cli/bin.js'));
const { status } = spawnSync(process.execPath, [program, ...args], { stdio: 'inherit' });
if (status !== 0) process.exit(status ?? 1);

if (args[0] === 'version') {
  const { version } = JSON.parse(readFileSync('packages/core/package.json', 'utf8'));
  for (const name of readdirSync('examples')) {
    const path = `examples/${name}/package.json`;
    if (!existsSync(path)) continue;
    const text = readFileSync(path, 'utf8');
    writeFileSync(path, text.replaceAll(/("(?:@rsl\/[\w-]+|rsl)": )"\d[^"]*"/g, `$1"${version}"`));
  }
}
