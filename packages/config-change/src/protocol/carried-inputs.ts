import type { Input, ReadId } from '@rsl/core/protocol';

/** What a host has said to the protocol of one configuration, and the next has to know as well. */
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

  /** For a protocol that begins: reads that are open are asked again in its configuration (R9). */
  *replay(): Iterable<Input> {
    if (this.#isFull) yield { kind: 'storage', isDiskFull: true };
    for (const read of this.#reads) yield { kind: 'read', read };
  }
}
