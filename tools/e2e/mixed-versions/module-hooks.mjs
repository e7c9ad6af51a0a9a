/**
 * Preloaded into every process of the test. It makes the test's own programs import the packages of
 * the revision in MIXED_ROOT, and appends the URL of every loaded module to MIXED_MODULES_FILE.
 */
import { appendFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';

const { MIXED_MODULES_FILE: modulesFile, MIXED_ROOT: root } = process.env;
const testFolder = new URL('.', import.meta.url).href;

registerHooks({ resolve, load });

function resolve(specifier, context, nextResolve) {
  if (!specifier.startsWith('@rsl/') || !context.parentURL?.startsWith(testFolder))
    return nextResolve(specifier, context);
  // rsl-server depends on all of the packages that the programs use.
  const parentURL = pathToFileURL(`${root}/apps/server/package.json`).href;
  return nextResolve(specifier, { ...context, parentURL });
}

function load(url, context, nextLoad) {
  appendFileSync(modulesFile, `${url}\n`);
  return nextLoad(url, context);
}
