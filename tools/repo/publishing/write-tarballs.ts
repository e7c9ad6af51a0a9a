/** `npm run tarballs`: packs the built packages, for projects that use them unpublished. */
import { dirname } from 'node:path';
import { root } from '../packages/tarballs.ts';
import { packAll } from './pack.ts';

const tarballs = await packAll(root);
const folder = dirname(tarballs[0]?.path ?? '');
console.log(`Packed ${tarballs.length} packages. To install them, run this in your project:`);
// The shells of Windows do not expand wildcards.
const quoted = tarballs.map(({ path }) => `"${path}"`).join(' ');
console.log(`  npm install ${process.platform === 'win32' ? quoted : `"${folder}"/*.tgz`}`);
