import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type NativePackage, addonFlags, buildAddon, readNativePackage } from '@rsl/addon/build';
import { DeviceUnavailableError } from '@rsl/core';

/** In CI, an addon that cannot be built is a failure and not a reason to skip. */
const isRequired = process.env['RSL_REQUIRE_ALL'] === '1';

/** Here a warning is an error. Compilers of users may know warnings that ours does not. */
const strict = ['-Werror'];

/**
 * Builds the addon of a package of this repository, unless it is there already from the same
 * sources. Returns why this machine cannot, and leaves no older addon behind.
 */
export function ensureAddonBuilt(folder: string): string | undefined {
  const addon = readNativePackage(folder);
  const record = `${addon.file}.sources`;
  const sources = digestOf(addon);
  if (existsSync(addon.file) && existsSync(record) && readFileSync(record, 'utf8') === sources) {
    return undefined;
  }
  rmSync(addon.file, { force: true });
  try {
    buildAddon(addon, strict);
    writeFileSync(record, sources);
    return undefined;
  } catch (error) {
    if (isRequired || !(error instanceof DeviceUnavailableError)) throw error;
    return `${addon.name} has no native addon here: ${error.message}`;
  }
}

function digestOf(addon: NativePackage): string {
  const hash = createHash('sha256');
  hash.update(JSON.stringify([process.env['CXX'], addonFlags(addon)]));
  const native = path.join(addon.folder, 'native');
  const files = readdirSync(native, { recursive: true, encoding: 'utf8' }).toSorted();
  for (const name of files.filter((each) => /\.(cc|h)$/.test(each))) {
    hash.update(`\n${name}\n`).update(readFileSync(path.join(native, name)));
  }
  return hash.digest('hex');
}
