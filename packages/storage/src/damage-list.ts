/** Collects the problems found while inspecting a log or snapshot directory. */
import { InvalidOptionError, RslError, type Slot } from '@rsl/core';
import { toAccessError } from './data-files.ts';

const listedProblemsMax = 1_000;

/** Lists the first 1,000 problems and only counts the rest. */
export class DamageList {
  readonly list: { file: string; offset: number; problem: string; slot?: Slot }[] = [];
  count = 0;

  get isFull(): boolean {
    return this.count >= listedProblemsMax;
  }

  /** Pass `slot` if only the value of that slot is damaged. */
  add(file: string, offset: number, problem: string, slot?: Slot): void {
    this.count += 1;
    if (this.list.length < listedProblemsMax)
      this.list.push({ file, offset, problem, ...(slot === undefined ? {} : { slot }) });
  }

  /** Retains only the first `count` problems. */
  rollBackTo(count: number): void {
    this.count = count;
    this.list.length = Math.min(this.list.length, count);
  }
}

/** Runs an inspection, and explains the errors that are about `directory` instead of its data. */
export async function withDirectoryErrors<T>(directory: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR')
      throw new InvalidOptionError('directory', `${directory} is not a directory (${message})`);
    if (code !== 'EACCES' && code !== 'EPERM') throw cause;
    const problem = `${directory}: permission denied; check owner and mode (${message})`;
    const fallback = new RslError('RSL_STORAGE_UNUSABLE', problem, { cause });
    throw toAccessError(cause, directory) ?? fallback;
  }
}
