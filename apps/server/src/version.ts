/** The version of this package, and the Redis version whose commands and replies it follows. */
import { createRequire } from 'node:module';

const manifest = createRequire(import.meta.url)('@rsl/server/package.json') as { version: string };

export const serverVersion = { rsl: manifest.version, redis: '7.0.15' };
