/** Packs the built packages into dist/packages, and checks the tarballs without publishing them. */
import { root } from '../packages/tarballs.ts';
import { checkComplete, lintTarballs } from './inspect.ts';
import { packAll } from './pack.ts';

const tarballs = await packAll(root);
await checkComplete(tarballs, { architectures: [process.arch], needsChangelog: false });
lintTarballs(tarballs);
console.log(`${tarballs.length} complete tarballs in dist/packages`);
