/** Adds to the log what only this replica knows about handlers that have failed. */
import type { SlotWatchdog } from '@rsl/core';
import type { PendingWork } from '../work/pending-work.ts';
import { updateKinds } from '../work/work-commands.ts';
import type { Reporter } from './reporter.ts';

type Watchdog = Pick<SlotWatchdog, 'unfinished'>;

export class FailureReports {
  readonly #work: PendingWork;
  readonly #reporter: Reporter;
  readonly #watchdog: Watchdog | undefined;
  #hasBlamed = false;

  constructor(work: PendingWork, reporter: Reporter, watchdog: Watchdog | undefined) {
    this.#work = work;
    this.#reporter = reporter;
    this.#watchdog = watchdog;
  }

  /**
   * Names the handler in which an earlier process has ended, once its slot is skipped. Any replica
   * does this, because the leader may never have reached the slot.
   */
  reportGuiltyHandler(): void {
    const { handler = '', slot = 0 } = this.#watchdog?.unfinished ?? {};
    if (this.#hasBlamed || handler === '' || !this.#work.hasSuspectsIn(slot)) return;
    this.#hasBlamed = true;
    this.#reporter.add([updateKinds.blamed, slot, handler]);
  }

  /** Replicates this replica's messages of errors, so that they outlast it. */
  reportMessages(): void {
    for (const [id, message] of this.#work.localMessages) {
      if (message.isReported) continue;
      message.isReported = true;
      this.#reporter.add([updateKinds.described, id, this.#reporter.fitText(message.text)]);
    }
  }
}
