/** The default `Random`, backed by the operating system's secure generator. */
import { randomInt } from 'node:crypto';
import type { Random } from './random.ts';

export const systemRandom: Random = {
  nextInt: (limit) => (limit <= 1 ? 0 : randomInt(Math.min(limit, 2 ** 48 - 1))),
};
