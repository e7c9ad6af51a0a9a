/** The errors for the files of an archive. Each names its file. */
import { CorruptionError, LogTruncatedError, RslError, type Slot } from '@rsl/core';

/** `problem` continues a sentence that starts with the file, as in "is missing". */
export function damageError(file: string, problem: string, alternative?: string): RslError {
  const advice = 'copy it again from another copy of the archive';
  const error = new CorruptionError(file, 0, problem);
  error.message = `${file} ${problem}; ${advice}${alternative ? `, or ${alternative}` : ''}`;
  return error;
}

export function foreignFileError(file: string, found: string, expected: string): RslError {
  const problem = `${file} belongs to group ${found}, but the archive is of group ${expected}`;
  const advice = 'remove that file, and give each group its own folder, also after a restore';
  return Object.assign(new RslError('RSL_WRONG_STORE', `${problem}; ${advice}`), { file });
}

export function expiredError(what: string, location: string, firstSlot: Slot): RslError {
  const error = new LogTruncatedError(firstSlot - 1, firstSlot);
  const oldest = `whose oldest state is that of slot ${firstSlot - 1}`;
  error.message = `${what} is before the window of the archive ${location}, ${oldest}`;
  return error;
}

export function gapError(location: string, firstSlot: Slot, lastSlot: Slot): RslError {
  const error = new LogTruncatedError(firstSlot, lastSlot + 1);
  error.message =
    `the archive ${location} has a gap from slot ${firstSlot} to ${lastSlot}, because the group ` +
    `dropped those slots before the archiver had them; it goes on from a snapshot of ${lastSlot}`;
  return error;
}

/** True for the error of a file that was deleted after the folder was listed. */
export const isVanished = (error: unknown): boolean =>
  [error, (error as Error | undefined)?.cause].some(
    (one) => (one as NodeJS.ErrnoException | undefined)?.code === 'ENOENT',
  );

/** True for the error of a file that exists, but whose bytes are wrong or unreadable. */
export const isDamage = (error: unknown): error is RslError =>
  error instanceof RslError &&
  ['RSL_LOG_CORRUPT', 'RSL_SNAPSHOT_CORRUPT', 'RSL_STORAGE_FAILED'].includes(error.code);
