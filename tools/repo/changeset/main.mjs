#!/usr/bin/env node
/**
 * The `changeset` command of this repository. It runs Changesets with three differences: `publish`
 * is refused, `status` and `version` first complete the changesets, and `version` also updates the
 * examples.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { completeChangesets, readPackages } from './complete-changesets.mjs';

const args = process.argv.slice(2);
const [command] = args;
if (command === 'publish') await import('../publishing/refuse-publish.mjs');
while (!existsSync('.changeset') && dirname(process.cwd()) !== process.cwd()) process.chdir('..');

const edits = command === 'status' || command === 'version' ? completeChangesets() : [];
for (const { path, text } of edits) writeFileSync(path, text);
const program = fileURLToPath(import.meta.resolve('@changesets/cli/bin.js'));
const { status } = spawnSync(process.execPath, [program, ...args], { stdio: 'inherit' });
if (command === 'version' && status === 0) updateExamples();
else undoEdits();
process.exitCode = status ?? 1;

function undoEdits() {
  for (const { path, originalText } of edits) {
    if (originalText === undefined) rmSync(path, { force: true });
    else writeFileSync(path, originalText);
  }
}

function updateExamples() {
  const packages = readPackages();
  for (const example of readdirSync('examples')) {
    const path = `examples/${example}/package.json`;
    if (!existsSync(path)) continue;
    const text = readFileSync(path, 'utf8').replaceAll(
      /"(@rsl\/[\w-]+|rsl)": "\d[^"]*"/g,
      (_, name) => `"${name}": "${packages.get(name).version}"`,
    );
    writeFileSync(path, text);
  }
}
