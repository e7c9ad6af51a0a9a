/**
 * Brings replicated time up to date for reads such as TTL. That time advances only when a slot
 * executes, so the server proposes a TIME command and then runs the reads on its own state. All
 * connections share these proposals, so reads add at most a few bytes to the log per round trip.
 */
import { isRslError, type Replica } from '@rsl/core';
import { encodeServerBundle } from '../bundle/server-bundle.ts';
import type { StateCommand } from '../state-commands/command.ts';
import { stateCommandByName } from '../state-commands/state-commands.ts';

const timeCommand = stateCommandByName.get('time') as StateCommand;

export class TimeRefresher {
  readonly #replica: Replica;
  readonly #timeoutMs: number;
  /** Resolves when the latest proposal has ended, whatever its outcome. */
  #idle: Promise<unknown> = Promise.resolve();
  /** The proposal that has not been made yet. One in flight may have too early a timestamp. */
  #next: Promise<void> | undefined;

  constructor(replica: Replica, timeoutMs: number) {
    this.#replica = replica;
    this.#timeoutMs = timeoutMs;
  }

  /** Resolves once this replica has executed a slot that was proposed after the call. */
  refresh(): Promise<void> {
    if (this.#next !== undefined) return this.#next;
    const deadlineMs = performance.now() + this.#timeoutMs;
    const next = this.#idle.then(() => {
      this.#next = undefined;
      return this.#propose(deadlineMs);
    });
    this.#idle = next.catch(() => {});
    return (this.#next = next);
  }

  async #propose(deadlineMs: number): Promise<void> {
    for (;;) {
      try {
        const timeoutMs = Math.max(1, Math.ceil(deadlineMs - performance.now()));
        await this.#replica.propose(encodeServerBundle(timeCommand, []), { timeoutMs });
        return;
      } catch (error) {
        // Repeat the proposal after a leader change. It does no harm if it executes twice.
        const hasTimeLeft = performance.now() + 1 < deadlineMs;
        if (!isRslError(error, 'RSL_OUTCOME_UNKNOWN') || !hasTimeLeft) throw error;
      }
    }
  }
}
