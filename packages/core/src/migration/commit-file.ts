/**
 * The file that commits a migration from one log to another. Two logs cannot be updated in one
 * atomic write, so the name of this empty file decides which log is usable. The extension `.source`
 * selects the source log, and renaming the file to `.target` selects the target log. If the file is
 * missing, neither log is selected.
 */
import fs from 'node:fs/promises';
import { dirname } from 'node:path';
import { retryIfOpen, syncDirectory } from '@rsl/platform';
import { RslError } from '../errors/errors.ts';

type Side = 'source' | 'target';

export class CommitFile {
  readonly #path: string;

  /** `path` is the file's path without the `.source` or `.target` extension. */
  constructor(path: string) {
    this.#path = path;
  }

  create(): Promise<void> {
    return this.#translateErrors(async () => {
      await fs.writeFile(`${this.#path}.source`, '', { flag: 'wx', flush: true });
      await syncDirectory(dirname(this.#path));
    });
  }

  /** Durably switches from the source to the target. The caller must have locked both logs. */
  commit(): Promise<void> {
    return this.#translateErrors(async () => {
      await retryIfOpen(() => fs.rename(`${this.#path}.source`, `${this.#path}.target`));
      await syncDirectory(dirname(this.#path));
    });
  }

  selects(side: Side): Promise<boolean> {
    return this.#translateErrors(async () => {
      try {
        await fs.access(`${this.#path}.${side}`);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
        throw error;
      }
      // Make the name durable before relying on it. The process that renamed the file may have
      // crashed before its fsync.
      await syncDirectory(dirname(this.#path));
      return true;
    });
  }

  removeIfSelects(side: Side): Promise<void> {
    return this.#translateErrors(() => fs.rm(`${this.#path}.${side}`, { force: true }));
  }

  #translateErrors<T>(run: () => Promise<T>): Promise<T> {
    return run().catch((cause: unknown) => {
      const problem = `cannot use the commit file of a migration (${String(cause)})`;
      const advice = `check that ${dirname(this.#path)} is a writable directory with free space`;
      throw new RslError('RSL_STORAGE_UNUSABLE', `${problem}; ${advice}`, { cause });
    });
  }
}
