/**
 * Builds the native addon of the package in the current folder, for `build:native` and before
 * tests. Prints the reason if this machine cannot build it, and nothing otherwise.
 */
import { ensureAddonBuilt } from './ensure-addon.ts';

const skipReason = ensureAddonBuilt(process.cwd());
if (skipReason !== undefined) console.log(skipReason);
