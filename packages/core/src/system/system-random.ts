/** The default `Random`, backed by the operating system's secure generator. */
import { randomInt } from 'node:crypto';
import type { Random } from '../ports/random.ts';

export const systemRandom: Random = {
  // Node's `randomInt` requires a range below 2^48.
  nextInt: (limit) => (limit <= 1 ? 0 : randomInt(Math.min(limit, 2 ** 48 - 1))),
};
