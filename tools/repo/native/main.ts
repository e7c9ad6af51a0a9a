/**
 * Builds the native addon of the package in the current folder, for `build:native` and before
 * tests. Prints the reason if this machine cannot build it, and nothing otherwise.
 *   --contracts   also builds the addon that checks the C++ contracts
 */
import { ensureAddonBuilt } from './ensure-addon.ts';

const withContracts = process.argv.includes('--contracts');
const skipReason = ensureAddonBuilt(process.cwd(), { withContracts });
if (skipReason !== undefined) console.log(skipReason);
