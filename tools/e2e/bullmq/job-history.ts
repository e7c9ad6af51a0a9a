/** Records what a BullMQ application was told about its jobs, and checks it against the queue. */

export interface JobVerdict {
  /** The jobs whose `add` resolved. */
  readonly acknowledged: number;
  /** Acknowledged jobs that no worker ever ran. */
  readonly lost: number;
  /** Acknowledged jobs that ran, but of which the queue has no record in the end. */
  readonly forgotten: number;
  /** Jobs whose completion was acknowledged twice, or acknowledged but missing in the end. */
  readonly undone: number;
  /** Jobs that ran more than once, which BullMQ permits. */
  readonly duplicated: number;
  /** Jobs that ended in the state `failed`, although the processor never throws. */
  readonly failed: number;
}

/** The IDs of the finished jobs, read from the queue when it has no others. */
export interface FinishedJobs {
  readonly completed: ReadonlySet<string>;
  readonly failed: ReadonlySet<string>;
}

export class JobHistory {
  readonly #acknowledged = new Set<string>();
  readonly #runCounts = new Map<string, number>();
  readonly #completionCounts = new Map<string, number>();

  onAcknowledged(id: string): void {
    this.#acknowledged.add(id);
  }

  onRun(id: string): void {
    this.#runCounts.set(id, (this.#runCounts.get(id) ?? 0) + 1);
  }

  onCompleted(id: string): void {
    this.#completionCounts.set(id, (this.#completionCounts.get(id) ?? 0) + 1);
  }

  check({ completed, failed }: FinishedJobs): JobVerdict {
    const ran = [...this.#acknowledged].filter((id) => this.#runCounts.has(id));
    const undone = [...this.#completionCounts].filter(([id, n]) => n > 1 || !completed.has(id));
    return {
      acknowledged: this.#acknowledged.size,
      lost: this.#acknowledged.size - ran.length,
      forgotten: ran.filter((id) => !completed.has(id) && !failed.has(id)).length,
      undone: undone.length,
      duplicated: [...this.#runCounts.values()].filter((count) => count > 1).length,
      failed: failed.size,
    };
  }
}

/** Whether everything that was acknowledged has held. */
export const isDurable = ({ lost, forgotten, undone }: JobVerdict): boolean =>
  lost + forgotten + undone === 0;
