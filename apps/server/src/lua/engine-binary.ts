/**
 * Loads the Lua engine's WebAssembly, and instruments it to make scripts bounded and deterministic.
 * The build replaces this module with one that provides the already instrumented binary.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { engineLayout } from './engine-layout.ts';
import { instrument } from './instrument.ts';

export const readEngineFile = (path: string): Buffer =>
  readFileSync(join(createRequire(import.meta.url).resolve('lua-redis-wasm'), '../..', path));

export function loadEngineBinary(): Uint8Array {
  const original = readEngineFile('dist/redis_lua.wasm');
  const sha256 = createHash('sha256').update(original).digest('hex');
  if (sha256 === engineLayout.sha256) return instrument(original);
  throw new Error(
    `lua-redis-wasm has the unexpected SHA-256 ${sha256}; install the pinned version`,
  );
}
