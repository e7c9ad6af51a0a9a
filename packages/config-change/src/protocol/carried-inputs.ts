/**
 * Each configuration has its own Paxos instance. This class carries pending reads and the disk-full
 * flag from one instance to the next.
 */
import type { Input, ReadId } from '@rsl/core/protocol';

export class CarriedInputs {
  readonly #pendingReads = new Set<ReadId>();
  #isDiskFull = false;

  record(input: Input): void {
    const { kind } = input;
    if (kind === 'read') this.#pendingReads.add(input.read);
    else if (kind === 'cancel-read') this.#pendingReads.delete(input.read);
    else if (kind === 'storage') this.#isDiskFull = input.isDiskFull;
  }

  onReadReady(read: ReadId): void {
    this.#pendingReads.delete(read);
  }

  /** The inputs to submit again. The new configuration must confirm each pending read itself. */
  *replay(): Iterable<Input> {
    if (this.#isDiskFull) yield { kind: 'storage', isDiskFull: true };
    for (const read of this.#pendingReads) yield { kind: 'read', read };
  }
}
