/** Checks that a backup can be loaded, before a tool approves it. */
import { isRslError, RslError, type StateMachine } from '@rsl/core';
import { messageOf, newerFormatError } from '@rsl/core/protocol';
import { checkSavedState } from '@rsl/machine/internal';
import { type BackupContent, readBackup, type ReadBackupOptions } from '@rsl/snapshot/offline';

/**
 * Verifies a backup, and decodes its settings and sessions. Passes the state to `machine`, if
 * given. Otherwise decodes a state from `defineMachine`, with its timers and effects. Only a
 * byte-level machine can read its own state, and a backup holds no code.
 *
 * Rejects like `readBackup`, or with RSL_LOAD_FAILED. Writes nothing, and executes nothing.
 */
export async function checkLoadable(
  options: ReadBackupOptions,
  machine?: Pick<StateMachine, 'load' | 'version'>,
): Promise<void> {
  const check = async (content: BackupContent): Promise<void> => {
    const { hasRelease, version } = content;
    if (machine === undefined) return checkSavedState(() => content.readState(), hasRelease);
    const { version: supported = 1 } = machine;
    if (version > supported)
      throw newerFormatError(options.backup, 'application', version, supported);
    return machine.load(content.readState(), version);
  };
  await readBackup(options, (content) =>
    check(content).catch((cause: unknown) => {
      if (isRslError(cause, 'RSL_INCOMPATIBLE') || isRslError(cause, 'RSL_SNAPSHOT_CORRUPT'))
        throw cause;
      const problem = `${options.backup} matches its checksums, but its state cannot be loaded`;
      const advice = 'Use another backup, or the program and the version that made this one';
      const message = `${problem}: ${messageOf(cause)}. ${advice}`;
      throw new RslError('RSL_LOAD_FAILED', message, { cause });
    }),
  );
}
