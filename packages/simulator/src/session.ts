/** A simulated client's session, which continues when the client switches to another replica. */
import type { SessionId } from '@rsl/core';
import { check } from './checkers/check.ts';

export interface UnansweredCommand {
  readonly sequence: number;
  readonly commandId: number;
  readonly bytes: Uint8Array;
  attempts: number;
  /** How many of the attempts have failed with the outcome `not-executed`. */
  notExecutedAttempts: number;
  /** An attempt has failed with RSL_RESULT_GONE. Another may still return the result. */
  wasGone?: true;
}

export class SimSession {
  id: SessionId | undefined;
  readonly #unanswered = new Map<number, UnansweredCommand>();
  readonly #results = new Map<number, Uint8Array>();
  #nextSequence = 1;
  #acknowledgedThrough = 0;
  /** The number of commands that succeeded after more than one attempt. */
  retried = 0;

  get unanswered(): readonly UnansweredCommand[] {
    return [...this.#unanswered.values()];
  }

  /** Every command up to this sequence number has a result, or was refused. */
  get acknowledgedThrough(): number {
    return this.#acknowledgedThrough;
  }

  /** Switches to a new session and abandons the unanswered commands of the old one. */
  begin(id: SessionId): void {
    this.id = id;
    this.#unanswered.clear();
    this.#results.clear();
    this.#nextSequence = 1;
    this.#acknowledgedThrough = 0;
  }

  enqueue(commandId: number, bytes: Uint8Array): void {
    const sequence = this.#nextSequence++;
    this.#unanswered.set(sequence, {
      sequence,
      commandId,
      bytes,
      attempts: 0,
      notExecutedAttempts: 0,
    });
  }

  /**
   * Records a result, and returns true if it is the command's first. Checks that any later result
   * equals the first.
   */
  onResult({ commandId, sequence, attempts }: UnansweredCommand, result: Uint8Array): boolean {
    const previous = this.#results.get(commandId);
    if (previous !== undefined) {
      check(Buffer.compare(previous, result) === 0, () => {
        return `command ${commandId} has two results: ${hex(previous)} and ${hex(result)}`;
      });
      return false;
    }
    this.#results.set(commandId, result);
    if (attempts > 1) this.retried += 1;
    this.remove(sequence);
    return true;
  }

  /** Stops resending a command. */
  remove(sequence: number): void {
    this.#unanswered.delete(sequence);
    const [firstUnanswered] = this.#unanswered.keys();
    this.#acknowledgedThrough = (firstUnanswered ?? this.#nextSequence) - 1;
  }
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
