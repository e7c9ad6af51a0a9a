// Builds the native addon of the package in the current folder: for `build:native`, and before
// tests. What it says is why this machine cannot.
import { ensureAddonBuilt } from './ensure-addon.ts';

const whyNot = ensureAddonBuilt(process.cwd());
if (whyNot !== undefined) console.log(whyNot);
