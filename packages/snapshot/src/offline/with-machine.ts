/** Closes the state machine of an offline tool, however the tool ends. */
import { RslError, type StateMachine } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';

/** Runs `use`, and then closes `machine`. A failure to close does not hide the error of `use`. */
export async function withMachine<T>(
  machine: StateMachine | undefined,
  use: () => Promise<T>,
): Promise<T> {
  const result = await use().catch(async (error: unknown) => {
    await closeMachine(machine).catch(() => {});
    throw error;
  });
  await closeMachine(machine);
  return result;
}

export async function closeMachine(machine: StateMachine | undefined): Promise<void> {
  try {
    await machine?.close?.();
  } catch (cause) {
    const message = `the state machine's close() threw: ${messageOf(cause)}`;
    throw new RslError('RSL_INVALID_MACHINE', message, { cause });
  }
}
