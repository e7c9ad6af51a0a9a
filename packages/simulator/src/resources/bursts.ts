/** Proposes many commands at once, with sizes at and around `commandBytesMax`. */
import { RslError } from '@rsl/core';
import { check } from '../checkers/check.ts';
import type { ClientTurn } from '../client-turn.ts';

const KiB = 1024;

/**
 * Returns the maximum number of commands in a burst: enough to fill a pipeline or a log queue, but
 * few enough to keep the run fast.
 */
export const burstCommandsMax = (commandBytesMax: number): number =>
  Math.max(3, Math.min(70, Math.floor((192 * KiB) / commandBytesMax)));

/** Returns the sizes of a burst's commands: all at the limit, or a mix of the boundary sizes. */
export function randomBurst({ random }: ClientTurn, limit: number): number[] {
  const count = Math.ceil(burstCommandsMax(limit) / random.pick([1, 3, 10]));
  const sizes = random.chance(50) ? [limit] : [0, 1, limit - 1, limit, limit + 1];
  return Array.from({ length: count }, () => random.pick(sizes));
}

/**
 * Proposes one command of each size and waits for all calls to settle. Checks that no command above
 * `limit` succeeds, and that no other command is rejected as too large. `limit` must be the
 * `commandBytesMax` of every replica.
 */
export async function proposeBurst(
  client: ClientTurn,
  sizes: readonly number[],
  limit: number,
): Promise<void> {
  const propose = async (bytes: number): Promise<void> => {
    let outcome = 'a result';
    try {
      await client.proposeOfSize(bytes);
    } catch (error) {
      if (!(error instanceof RslError)) throw error;
      outcome = error.code;
    }
    // Accept any error for an oversized command. A stopped or overloaded replica may reject the
    // command before checking its size.
    const isExpected = bytes > limit ? outcome !== 'a result' : outcome !== 'RSL_COMMAND_TOO_LARGE';
    check(isExpected, () => `a command of ${bytes} bytes got ${outcome}, with a limit of ${limit}`);
  };
  await Promise.all(sizes.map(propose));
}
