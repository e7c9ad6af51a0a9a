/** Prints what the archiver does to stdout, and its problems to stderr, without repeating them. */
import { isRslError } from '@rsl/core';
import { describeError } from '../common/failure.ts';
import { toPrintable } from '../common/format.ts';
import { printMessage, printToStderr, programName } from '../common/output.ts';
import { SourceError } from './source.ts';

const repeatIntervalMs = 60_000;

export const isArchiveFull = (error: unknown): boolean =>
  isRslError(error, 'RSL_STORAGE_FULL') ||
  ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException | undefined)?.code ?? '');

export class Reporter {
  readonly #directory: string;
  /** The last problem that was printed for each task that is failing. */
  readonly #problems = new Map<string, { readonly kind: unknown; readonly atMs: number }>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  say(message: string): void {
    printMessage(message);
  }

  warn(message: string): void {
    printToStderr(`${programName}: ${toPrintable(message)}`);
  }

  /** `task` follows the word "cannot". */
  fail(task: string, error: unknown): void {
    const cause = error instanceof SourceError ? error.cause : error;
    const kind = isRslError(cause) ? cause.code : String(cause);
    const [last, atMs] = [this.#problems.get(task), performance.now()];
    if (last?.kind === kind && atMs - last.atMs < repeatIntervalMs) return;
    this.#problems.set(task, { kind, atMs });
    const reason = isArchiveFull(error)
      ? `RSL_STORAGE_FULL: the disk of ${this.#directory} is full. Free up space, or lower --keep.`
      : describeError(cause);
    this.warn(`cannot ${task}, and will try again: ${reason}`);
  }

  clear(task: string): void {
    if (this.#problems.delete(task)) this.say(`able to ${task} again`);
  }
}
