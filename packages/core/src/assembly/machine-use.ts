/** Ensures that a state machine serves one replica, and is closed once. */
import { asRslError } from '../errors/as-rsl-error.ts';
import { InvalidOptionError, messageOf, RslError } from '../errors/errors.ts';
import type { Logger } from '../ports/logger.ts';
import type { StateMachine } from '../ports/state-machine.ts';

const usedMachines = new WeakSet<StateMachine>();
const closedMachines = new WeakSet<StateMachine>();
/** A start fails with these errors before it replays the log, and a later attempt may succeed. */
const codesBeforeReplay: ReadonlySet<string> = new Set([
  'RSL_DEVICE_UNAVAILABLE',
  'RSL_INVALID_OPTION',
  'RSL_LISTEN_FAILED',
  'RSL_STORAGE_LOCKED',
  'RSL_STORAGE_UNUSABLE',
  'RSL_WRONG_STORE',
]);

/**
 * Runs `start`, unless another replica has used `machine`: the log would then be applied on top of
 * that replica's state. A machine with `open` is exempt, because it reports where to resume. A
 * machine with `close` is never exempt, and is closed if `start` fails.
 */
export async function withUnusedMachine<T>(
  machine: StateMachine,
  logger: Logger,
  start: () => Promise<T>,
): Promise<T> {
  const isReusable = machine.open !== undefined && machine.close === undefined;
  if (usedMachines.has(machine) && !isReusable) {
    const advice = 'create a new one, with a new state, for each start of each replica';
    throw new InvalidOptionError('stateMachine', `another replica uses or has used it; ${advice}`);
  }
  usedMachines.add(machine);
  try {
    return await start();
  } catch (thrown) {
    const error = asRslError(thrown);
    if (machine.close !== undefined) await closeMachine(machine, logger).catch(() => {});
    else if (codesBeforeReplay.has(error.code)) usedMachines.delete(machine);
    throw error;
  }
}

/** Closes the machine of a start that has refused its options, unless a replica has used it. */
export async function closeUnusedMachine(machine: StateMachine | undefined): Promise<void> {
  if (typeof machine?.close !== 'function' || usedMachines.has(machine)) return;
  usedMachines.add(machine);
  // A failure to close must not hide the reason why the start failed.
  await closeMachine(machine, undefined).catch(() => {});
}

/** Calls the machine's `close`, if it has one that has not been called. */
export async function closeMachine(
  machine: StateMachine,
  logger: Logger | undefined,
): Promise<void> {
  if (closedMachines.has(machine) || machine.close === undefined) return;
  closedMachines.add(machine);
  try {
    await machine.close();
  } catch (cause) {
    logger?.error({ err: cause }, 'failed to close the state machine');
    const message = `the state machine's close() threw: ${messageOf(cause)}`;
    throw new RslError('RSL_INVALID_MACHINE', message, { cause });
  }
}
