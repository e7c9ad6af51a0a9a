/**
 * Detects an object that was made with another installed copy of @rsl/core. Each copy has its own
 * classes, so their objects cannot work together. Copies that exchange no objects may coexist.
 */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RslError } from './errors.ts';

/** This module's URL, or a placeholder in a CommonJS bundle, which has no `import.meta.url`. */
const moduleUrl = import.meta.url || 'bundle:/';

/**
 * Identifies this copy of @rsl/core by its location. Objects such as log and transport factories
 * have a `coreModuleUrl` property with this value, to show which copy they were made with.
 */
export const coreModuleUrl: string = moduleUrl.replace(/\?.*/, '');

/**
 * Throws RSL_DUPLICATE_CORE if any of `objects` has a `coreModuleUrl` that differs from this
 * copy's. The keys are option names, which appear in the error message. A value without a
 * `coreModuleUrl` is accepted.
 */
export function checkNoDuplicateCore(objects: Readonly<Record<string, unknown>>): void {
  for (const [option, object] of Object.entries(objects)) {
    const otherUrl = (object as { coreModuleUrl?: unknown } | null | undefined)?.coreModuleUrl;
    checkSameCopy('@rsl/core', option, { ownUrl: coreModuleUrl, otherUrl });
  }
}

/** Throws RSL_DUPLICATE_CORE if the URLs are of one module in two copies of a package. */
export function checkSameCopy(
  packageName: string,
  option: string,
  { ownUrl, otherUrl }: { ownUrl: string; otherUrl: unknown },
): void {
  if (typeof otherUrl !== 'string' || otherUrl === ownUrl) return;
  const [other, own] = [otherUrl, ownUrl].map((url) => describe(packageName, url));
  const message =
    `two copies of ${packageName} are in use: \`${option}\` was made with ${other}, ` +
    `but was passed to ${own}. Run "npm explain ${packageName}" or ` +
    `"pnpm why ${packageName}" to see what requires each copy, upgrade those packages, and then ` +
    'run "npm dedupe" or "pnpm dedupe"';
  throw new RslError('RSL_DUPLICATE_CORE', message);
}

function describe(packageName: string, url: string): string {
  try {
    // The modules of a build are two folders deep.
    const path = fileURLToPath(new URL('../../package.json', url));
    const { name, version } = JSON.parse(readFileSync(path, 'utf8')) as Record<string, string>;
    if (name === packageName) return `version ${version} in ${dirname(path)}`;
  } catch {
    // A bundled copy has no package.json.
  }
  return `an unknown version in ${url}`;
}
