// Builds the native addon of the package in the current folder: for `build:native`, and before
// tests. What it says is why this machine cannot.
import { buildHere } from './build-here.ts';

const whyNot = buildHere(process.cwd());
if (whyNot !== undefined) console.log(whyNot);
