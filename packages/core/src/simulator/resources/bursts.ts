/** Proposes many commands at once, with sizes at and around `commandBytesMax`. */
import { RslError } from '../../errors/errors.ts';
import { check } from '../checkers/check.ts';
import type { ClientTurn } from '../client-turn.ts';

const KiB = 1024;

/** Returns enough commands to fill a pipeline or a log queue, within what a run can afford. */
export const burstCommandsMax = (commandBytesMax: number): number =>
  Math.max(3, Math.min(70, Math.floor((192 * KiB) / commandBytesMax)));

/** Returns the sizes of a burst's commands: all at the limit, or a mix of the boundary sizes. */
export function randomBurst({ random }: ClientTurn, limit: number): number[] {
  const count = Math.ceil(burstCommandsMax(limit) / random.pick([1, 3, 10]));
  const sizes = random.chance(50) ? [limit] : [0, 1, limit - 1, limit, limit + 1];
  return Array.from({ length: count }, () => random.pick(sizes));
}

/**
 * Resolves once every command has ended. Checks that a command is rejected for its size if and only
 * if it exceeds `limit`, which must be the `commandBytesMax` of every replica.
 */
export async function proposeBurst(
  turn: ClientTurn,
  sizes: readonly number[],
  limit: number,
): Promise<void> {
  const propose = async (bytes: number): Promise<void> => {
    let code = 'a result';
    try {
      await turn.proposeOfSize(bytes);
    } catch (error) {
      if (!(error instanceof RslError)) throw error;
      code = error.code;
    }
    // A replica that has stopped or is overloaded may reject a command before it looks at its size.
    const isWrong = bytes > limit ? code === 'a result' : code === 'RSL_COMMAND_TOO_LARGE';
    check(!isWrong, () => `a command of ${bytes} bytes got ${code}, with a limit of ${limit}`);
  };
  await Promise.all(sizes.map(propose));
}
