/** Remembers the engine inputs that must carry over to the next configuration's protocol. */
import type { Input, ReadId } from '@rsl/core/protocol';

export class CarriedInputs {
  readonly #reads = new Set<ReadId>();
  #isFull = false;

  record(input: Input): void {
    if (input.kind === 'read') this.#reads.add(input.read);
    else if (input.kind === 'cancel-read') this.#reads.delete(input.read);
    else if (input.kind === 'storage') this.#isFull = input.isDiskFull;
  }

  onReadReady(read: ReadId): void {
    this.#reads.delete(read);
  }

  /** Open reads must be confirmed by the new configuration, so they are submitted again. */
  *replay(): Iterable<Input> {
    if (this.#isFull) yield { kind: 'storage', isDiskFull: true };
    for (const read of this.#reads) yield { kind: 'read', read };
  }
}
