/**
 * Lets Node run the TypeScript sources, on the main thread and on every worker thread:
 * `node --conditions=@rsl/source --import ./tools/repo/build/run-sources.mjs some-file.ts`
 */
import { registerHooks } from 'node:module';
import { load } from './strip-types.mjs';

// Enable contracts exactly when the packages have them: in sources and in the development build.
globalThis.CONTRACTS = !import.meta.resolve('@rsl/core').includes('/dist/production/');

registerHooks({ load });
