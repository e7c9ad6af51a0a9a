/** The log records that must survive truncation: all but votes, decided values and `outcomes`. */
import type { Ballot, Slot } from '@rsl/core';
import { compareBallots, type LogRecord } from '@rsl/core/protocol';

type RecordOf<K extends LogRecord['kind']> = Extract<LogRecord, { kind: K }>;

export class MetadataRecords {
  #promise: Ballot | undefined;
  #configuration: RecordOf<'configuration'> | undefined;
  #creation: RecordOf<'creation'> | undefined;
  #start: RecordOf<'start'> | undefined;
  #storeVersions: RecordOf<'store-versions'> | undefined;
  #decidedThrough: RecordOf<'decided-through'> | undefined;
  #lease: RecordOf<'lease'> | undefined;
  #skippedSlots: RecordOf<'skipped-slots'> | undefined;
  #divergence: RecordOf<'divergence'> | undefined;

  /** The highest ballot that the replica has promised or voted in. */
  get promise(): Ballot | undefined {
    return this.#promise;
  }

  /** The last slot of the decided prefix, or 0 if no slot is known to be decided. */
  get decidedThrough(): Slot {
    return this.#decidedThrough?.slot ?? 0;
  }

  /** The duration of the longest lease, or 0 if there is none. */
  get leaseMs(): number {
    return this.#lease?.leaseMs ?? 0;
  }

  /**
   * Raises the promised ballot to at least `ballot`. Call this for votes too: a vote implies a
   * promise, which must outlive the vote's record.
   */
  raisePromise(ballot: Ballot): void {
    if (this.#promise === undefined || compareBallots(ballot, this.#promise) > 0) {
      this.#promise = ballot;
    }
  }

  /** Forgets the promise. Only for a replica that starts over with a new acceptor identity. */
  clearPromise(): void {
    this.#promise = undefined;
  }

  /** Updates the metadata from `record`. Ignores the kinds that truncation discards. */
  apply(record: LogRecord): void {
    switch (record.kind) {
      case 'promise':
        this.raisePromise(record.ballot);
        break;
      case 'configuration':
        this.#configuration = record;
        break;
      case 'creation':
        this.#creation = record;
        break;
      case 'start':
        this.#start = record;
        break;
      case 'store-versions':
        this.#storeVersions = record;
        break;
      case 'decided-through':
        if (record.slot >= this.decidedThrough) this.#decidedThrough = record;
        break;
      case 'lease':
        if (record.leaseMs >= this.leaseMs) this.#lease = record;
        break;
      case 'skipped-slots':
        this.#skippedSlots = record;
        break;
      case 'divergence':
        this.#divergence = record;
        break;
      default:
    }
  }

  /** Returns the records that must be rewritten before older parts of the log can be deleted. */
  records(): LogRecord[] {
    const records: LogRecord[] = [];
    if (this.#promise !== undefined) records.push({ kind: 'promise', ballot: this.#promise });
    if (this.#configuration !== undefined) records.push(this.#configuration);
    if (this.#creation !== undefined) records.push(this.#creation);
    if (this.#start !== undefined) records.push(this.#start);
    if (this.#storeVersions !== undefined) records.push(this.#storeVersions);
    if (this.#decidedThrough !== undefined) records.push(this.#decidedThrough);
    if (this.#lease !== undefined) records.push(this.#lease);
    if (this.#skippedSlots !== undefined) records.push(this.#skippedSlots);
    if (this.#divergence !== undefined) records.push(this.#divergence);
    return records;
  }
}
