/** Errors of the write path. Most of these stop the log. */
import { OverloadedError, RslError } from '@rsl/core';
import { isOutOfSpace } from '@rsl/storage';
import { isDescriptorShortage } from '../format/file-system.ts';
import type { WriteBuffer } from './write-buffer.ts';

/** The size limit for a single append. */
export const appendBytesMax = 128 * 1024 * 1024;

export const diskFullAdvice =
  "free up disk space, raise storeBytesMax, or save a snapshot; never delete the log's files";

function logStoppedError(problem: string, cause: Error): RslError {
  const remedy = isOutOfSpace(cause) ? 'the disk is full; free up space' : 'repair the disk';
  const advice = `the log has stopped; ${remedy}, then restart`;
  return new RslError('RSL_STORAGE_FAILED', `${problem}; ${advice}`, { cause });
}

export const writeFailedError = ({ segment, start }: WriteBuffer, cause: Error): RslError =>
  logStoppedError(`${segment.file}, byte ${start}: ${cause.message}`, cause);

export const fileOperationError = (directory: string, cause: Error): RslError =>
  logStoppedError(`${directory}: ${cause.message}`, cause);

export const fileMissingError = (file: string, cause: Error): RslError =>
  logStoppedError(`${file} was deleted or moved while in use (${cause.message})`, cause);

/** This error does not stop the log: nothing was written, and later appends may succeed. */
export function diskFullError(directory: string, cause: Error): RslError {
  const problem = `${directory}: no space for the next segment file (${cause.message})`;
  return new RslError('RSL_STORAGE_FULL', `${problem}; ${diskFullAdvice}`, { cause });
}

/** A probe stores nothing, so a lack of space or of file descriptors does not stop the log. */
export function probeError(file: string, cause: NodeJS.ErrnoException): RslError {
  const isTemporary = isOutOfSpace(cause) || isDescriptorShortage(cause);
  if (!isTemporary) return fileOperationError(file, cause);
  const problem = `${file}: cannot overwrite a block (${cause.message})`;
  return new RslError('RSL_STORAGE_FULL', `${problem}; free up disk space or descriptors`, {
    cause,
  });
}

export function appendLimitError(
  bytes: number,
  waitingBytes: number,
  waitingMax: number,
): RslError {
  const isTooLarge = bytes > appendBytesMax;
  const problem = isTooLarge
    ? `an append of ${bytes} bytes exceeds the limit of ${appendBytesMax}`
    : `${waitingBytes} waiting bytes plus ${bytes} new bytes exceed waitingBytesMax, ${waitingMax}`;
  const cause = new OverloadedError(isTooLarge ? 'appendBytesMax' : 'waitingBytesMax', problem);
  const advice = `use smaller ${isTooLarge ? '' : 'or fewer '}appends, then restart`;
  return new RslError('RSL_STORAGE_FAILED', `${problem}; ${advice}`, { cause });
}

export const closedError = (): RslError =>
  new RslError('RSL_CLOSED', 'the log is closed; open it again');
