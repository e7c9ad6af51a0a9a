/** RSL.RESET-TIME, the server side of `rsl-server reset-time`. */
import type { AsyncCommand } from './command-types.ts';
import { jsonReply } from './json-reply.ts';

export const resetTimeCommand: AsyncCommand = {
  kind: 'async',
  name: 'rsl.reset-time',
  arity: 1,
  keys: [0, 0, 0], // No key arguments.
  flags: ['admin', 'noscript'],
  group: 'server',
  role: 'admin',
  summary: 'Sets replicated time back to the time that a quorum agrees on. Keys keep their TTL.',
  async run({ limits, replica }) {
    const previousTimeMs = replica.status().timeMs;
    await replica.resetTime({ timeoutMs: limits.timeoutMs });
    return jsonReply({ previousTimeMs, timeMs: replica.status().timeMs });
  },
};
