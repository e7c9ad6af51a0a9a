// Writes docs/reference/errors.md anew. Run it after every change of packages/core/src/errors/errors.ts:
//   node --conditions=@rsl/source --import ./tools/repo/build/run-sources.mjs \
//     tools/repo/write-error-docs.ts
import { writeFileSync } from 'node:fs';
import { renderErrorsDocument } from '../../packages/core/test/errors-document.ts';

const file = new URL('../../docs/reference/errors.md', import.meta.url);
writeFileSync(file, renderErrorsDocument());
console.log('docs/reference/errors.md is written');
