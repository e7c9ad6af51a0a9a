/**
 * Loads prom-client on first use. It is a CommonJS package, so an `import` of it would crash a
 * bundled ES module as the program loads, before the library could say what to do.
 */
import { createRequire } from 'node:module';
import { RslError } from '@rsl/core';
import type * as PromClient from 'prom-client';

export function loadPromClient(): typeof PromClient {
  try {
    return createRequire(import.meta.url)('prom-client') as typeof PromClient;
  } catch (cause) {
    throw new RslError(
      'RSL_UNSUPPORTED_ENVIRONMENT',
      '@rsl/admin cannot load prom-client; if you use a bundler, mark the @rsl packages as ' +
        'external (esbuild: --external:@rsl/*)',
      { cause },
    );
  }
}
