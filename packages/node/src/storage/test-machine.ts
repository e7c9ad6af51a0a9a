/** Adds the option `backup` to the `testMachine` of @rsl/machine, which reads no files. */
import { isRecord } from '@rsl/client/internal';
import * as machines from '@rsl/machine';
import { testMachineFrom } from '@rsl/machine/internal';
import { readBackup } from '@rsl/snapshot/offline';

/** Options for `testMachine`. `S` is the machine's state. */
export interface TestMachineOptions<S = unknown> extends machines.TestMachineOptions<S> {
  /**
   * Starts from this snapshot file, or from the newest one in this directory, which is only read.
   * The machine has the backup's state, time, timers and pending effects, with their IDs, and runs
   * the migrations that the backup lacks. Timers that are already due run with the first command or
   * `advanceTime`. The backup's sessions never end. A `store` must start empty.
   */
  readonly backup?: string;
}

/**
 * Starts a machine for a unit test. It runs the code that a node runs, including the schemas, the
 * encoding of values and the timers, but uses no real timers or ports, and runs no effect by
 * itself. The same calls always have the same results, including `context.random` and the IDs of
 * effects. See docs/guide/testing.md.
 *
 * Rejects with RSL_INVALID_OPTION, or with the error of a machine that fails to start. With
 * `backup`, it also rejects with RSL_SNAPSHOT_CORRUPT, RSL_LOAD_FAILED if the backup is of another
 * kind of machine, RSL_UPGRADE_FAILED if a migration fails or is missing, and RSL_WRONG_STATE if
 * the store has data. Only a state on disk needs to be closed.
 */
export function testMachine<M extends machines.Machine>(
  machine: M,
  options?: TestMachineOptions<machines.State<M>>,
): Promise<machines.TestMachine<M>>;
export async function testMachine(
  machine: machines.Machine,
  options: TestMachineOptions = {},
): Promise<unknown> {
  if (!isRecord(options as unknown)) return machines.testMachine(machine, options);
  const { backup, ...rest } = options;
  if (backup === undefined) return machines.testMachine(machine, rest);
  return readBackup({ backup }, (content) =>
    testMachineFrom(machine, rest, { ...content, location: backup }),
  );
}
