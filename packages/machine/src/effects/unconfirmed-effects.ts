/**
 * Keeps effects from a leader's queues until the slots that recorded them are confirmed (see
 * `Replica.confirm`), because an attempt reveals the payload. All that arrive during one
 * confirmation share the next one. An instance serves one leadership, which a loaded snapshot ends.
 */
import type { Replica } from '@rsl/core';
import type { WorkItem } from '../work/work-item.ts';

interface UnconfirmedEffectsOptions {
  readonly replica: Pick<Replica, 'confirm'>;
  /** False once the leadership has ended. */
  readonly isNeeded: () => boolean;
  /** Waits after a failed confirmation, and at least while a snapshot loads. Must not reject. */
  readonly recover: () => Promise<void>;
  /** Called when `take` has more effects. */
  readonly onConfirmed: () => void;
}

export class UnconfirmedEffects {
  readonly #options: UnconfirmedEffectsOptions;
  readonly #added: WorkItem[] = [];
  #confirmed: WorkItem[] = [];
  #isConfirming = false;

  constructor(options: UnconfirmedEffectsOptions) {
    this.#options = options;
  }

  add(effect: WorkItem): void {
    this.#added.push(effect);
  }

  /** Removes the effects that may be queued. Do not call this while a slot executes. */
  take(): readonly WorkItem[] {
    const confirmed = this.#confirmed.splice(0);
    if (this.#isConfirming || this.#added.length === 0) return confirmed;
    const added = this.#added.splice(0);
    const confirmation = this.confirm();
    if (confirmation === undefined) return confirmed.concat(added);
    this.#isConfirming = true;
    void confirmation.then(() => {
      this.#isConfirming = false;
      if (!this.#options.isNeeded()) return;
      this.#confirmed = added;
      this.#options.onConfirmed();
    });
    return confirmed;
  }

  /** Like `Replica.confirm`, but tries again until it succeeds or the leadership has ended. */
  confirm(): Promise<void> | undefined {
    try {
      return this.#options.replica.confirm()?.catch(() => this.#retry());
    } catch {
      return this.#retry();
    }
  }

  async #retry(): Promise<void> {
    const { isNeeded, recover, replica } = this.#options;
    for (await recover(); isNeeded(); await recover()) {
      try {
        return await replica.confirm();
      } catch {
        // The replica's alarms and log say why.
      }
    }
  }
}
