/** Builds a package's native addon when its sources have changed. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type NativePackage, addonFlags, buildAddon, readNativePackage } from '@rsl/addon/build';
import { checkedFileOf, contractsHeader } from '@rsl/addon/build';
import { isRslError } from '@rsl/core';

/** In CI, an addon that cannot be built is a failure and not a reason to skip. */
const isRequired = process.env['RSL_REQUIRE_ALL'] === '1';

/** Only for builds in this repository: a user's compiler may emit warnings that ours does not. */
const strictFlags = ['-Werror'];

/**
 * Builds the addon unless it was already built from the same sources. If this machine cannot build
 * it, deletes any outdated addon and returns the reason. `withContracts` also builds a second addon
 * that checks the C++ contracts, and that code with contracts then loads.
 */
export function ensureAddonBuilt(
  folder: string,
  { withContracts = false } = {},
): string | undefined {
  const addon = readNativePackage(folder);
  const checked = { ...addon, file: checkedFileOf(addon) };
  const digest = hashSources(addon);
  for (const { file } of [addon, checked]) {
    const isCurrent =
      existsSync(digestFileOf(file)) && readFileSync(digestFileOf(file), 'utf8') === digest;
    if (!isCurrent) rmSync(file, { force: true });
  }
  const buildIfMissing = (target: NativePackage, flags: readonly string[]): void => {
    if (existsSync(target.file)) return;
    buildAddon(target, flags);
    writeFileSync(digestFileOf(target.file), digest);
  };
  try {
    buildIfMissing(addon, strictFlags);
    if (withContracts) buildIfMissing(checked, [...strictFlags, '-DRSL_CONTRACTS', '-O1']);
    return undefined;
  } catch (error) {
    if (isRequired || !isRslError(error, 'RSL_DEVICE_UNAVAILABLE')) throw error;
    return `cannot build the native addon of ${addon.name}: ${error.message}`;
  }
}

const digestFileOf = (file: string): string => `${file}.sources`;

function hashSources(addon: NativePackage): string {
  const hash = createHash('sha256');
  hash.update(JSON.stringify([process.env['CXX'], addonFlags(addon)]));
  hash.update(readFileSync(contractsHeader));
  const native = path.join(addon.folder, 'native');
  const files = readdirSync(native, { recursive: true, encoding: 'utf8' }).toSorted();
  for (const name of files.filter((file) => /\.(cc|h)$/.test(file))) {
    hash.update(`\n${name}\n`).update(readFileSync(path.join(native, name)));
  }
  return hash.digest('hex');
}
