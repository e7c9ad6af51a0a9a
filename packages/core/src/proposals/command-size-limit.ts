/**
 * Limits the size of a replica's commands, to its own maximum and to the size that every member of
 * the group can handle. Until the latter is known, only `alwaysFitsBytes` is safe to send, because
 * every replica can replicate that size, whatever its limits.
 */
import { commandTooLargeError, type RslError } from '../errors/errors.ts';
import { alwaysFitsBytes } from '../limits.ts';

export class CommandSizeLimit {
  readonly #ownBytesMax: number;
  #groupBytesMax: number | undefined;
  #hasLargeCommand = false;

  constructor(ownBytesMax: number) {
    this.#ownBytesMax = ownBytesMax;
  }

  get bytesMax(): number {
    return Math.min(this.#ownBytesMax, this.#groupBytesMax ?? Infinity);
  }

  /** The limit on a run of commands. 0 while a large command is waiting for the group's limit. */
  get sendableBytesMax(): number {
    if (this.#groupBytesMax !== undefined) return Infinity;
    return this.#hasLargeCommand ? 0 : alwaysFitsBytes;
  }

  /** Returns false if the group's limit already had this value. */
  setGroupLimit(bytesMax: number): boolean {
    const isChanged = bytesMax !== this.#groupBytesMax;
    this.#groupBytesMax = bytesMax;
    return isChanged;
  }

  /** Throws RSL_COMMAND_TOO_LARGE if a new command of this size exceeds either limit. */
  check(bytes: number): void {
    if (bytes > this.#ownBytesMax) throw commandTooLargeError(bytes, this.#ownBytesMax);
    const error = this.#groupLimitError(bytes);
    if (error !== undefined) throw error;
  }

  onQueued(bytes: number): void {
    if (bytes > alwaysFitsBytes) this.#hasLargeCommand = true;
  }

  /** Returns the error for a command that is already queued, if the group cannot handle it. */
  errorForQueued(bytes: number): RslError | undefined {
    return bytes > alwaysFitsBytes ? this.#groupLimitError(bytes) : undefined;
  }

  #groupLimitError(bytes: number): RslError | undefined {
    const bytesMax = this.#groupBytesMax ?? Infinity;
    if (bytes <= bytesMax) return undefined;
    return commandTooLargeError(bytes, bytesMax, 'the size that every member can handle');
  }
}
