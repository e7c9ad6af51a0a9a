/** Recognizes the errors of system calls that failed for lack of disk space. */
import os from 'node:os';

/** True if a volume is full or a quota is used up. */
export function isOutOfSpace(error: unknown): boolean {
  const { code, errno } = (error ?? {}) as NodeJS.ErrnoException;
  if (code === 'ENOSPC' || code === 'EDQUOT') return true;
  // Node has no name for EDQUOT, and reports it as an unknown error with a negative number.
  return errno === -os.constants.errno.EDQUOT;
}
