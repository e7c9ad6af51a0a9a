/**
 * Regenerates docs/reference/errors.md. Run it after changing packages/core/src/errors/codes.ts:
 *
 *   node --conditions=@rsl/source --import ./tools/repo/build/run-sources.mjs \
 *     tools/repo/write-error-docs.ts
 */
import { writeFileSync } from 'node:fs';
import { renderErrorsDocument } from '@rsl/fixtures/core/errors-document.ts';

const file = new URL('../../docs/reference/errors.md', import.meta.url);
writeFileSync(file, renderErrorsDocument());
console.log('wrote docs/reference/errors.md');
