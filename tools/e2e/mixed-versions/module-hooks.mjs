/**
 * Preloaded into every process of the test. It makes the test's own programs import the packages of
 * the revision in MIXED_ROOT, and appends the URL of every loaded module to MIXED_MODULES_FILE.
 */
import { appendFileSync } from 'node:fs';
import { register } from 'node:module';
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';

const { MIXED_MODULES_FILE: modulesFile, MIXED_ROOT: root } = process.env;
const testFolder = new URL('.', import.meta.url).href;

// Node loads this file again on another thread, which runs the hooks.
if (isMainThread) register(import.meta.url);

export function resolve(specifier, context, nextResolve) {
  if (!specifier.startsWith('@rsl/') || !context.parentURL?.startsWith(testFolder))
    return nextResolve(specifier, context);
  // rsl-server depends on all of the packages that the programs use.
  const parentURL = pathToFileURL(`${root}/apps/server/package.json`).href;
  return nextResolve(specifier, { ...context, parentURL });
}

export function load(url, context, nextLoad) {
  appendFileSync(modulesFile, `${url}\n`);
  return nextLoad(url, context);
}
