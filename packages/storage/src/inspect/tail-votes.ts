/** For disaster recovery, tracks the values at the end of a log that may not be decided yet. */
import type { Ballot, Membership, Slot } from '@rsl/core';
import { valueKindOf } from '@rsl/core/protocol';
import type { InspectedRecord, InspectedValue } from './report.ts';

interface TailValue {
  /** Undefined for a decided value. */
  readonly ballot: Ballot | undefined;
  /** True if the value is a stop, which ends a configuration. */
  readonly isStop: boolean;
}

export class TailVotes {
  /** The newest value per slot, except that a vote never replaces a decided value. */
  readonly #values = new Map<Slot, TailValue>();
  readonly #configurations: Pick<Membership, 'firstSlot' | 'number'>[] = [];

  /** Applies a log record. Records must be applied in log order. */
  apply(record: InspectedRecord['record']): void {
    switch (record.kind) {
      case 'vote':
      case 'decided':
        if ('bytes' in record) this.#addValue(record);
        break;
      case 'decided-through':
        for (const slot of this.#values.keys()) if (slot <= record.slot) this.#values.delete(slot);
        break;
      case 'configuration':
        this.addConfiguration(record.membership);
        break;
      default:
    }
  }

  addConfiguration({ firstSlot, number }: Pick<Membership, 'firstSlot' | 'number'>): void {
    this.#configurations.push({ firstSlot, number });
  }

  /**
   * Returns the end of the unbroken run of usable values after `decidedThrough`. A vote from an
   * outdated configuration is unusable: if configuration 2 starts at slot 10, a vote cast in
   * configuration 1 is usable only up to slot 9. The run also ends at a stop, unless the next
   * configuration is known.
   */
  findLastContiguousSlot(decidedThrough: Slot): Slot {
    let slot = decidedThrough;
    while (!this.#isStopWithoutNextConfiguration(slot) && this.#hasUsableValue(slot + 1)) slot += 1;
    return slot;
  }

  countAfter(slot: Slot): number {
    return [...this.#values.keys()].filter((other) => other > slot).length;
  }

  #addValue({ ballot, slot, value }: InspectedValue): void {
    const hasDecidedValue = this.#values.has(slot) && this.#values.get(slot)?.ballot === undefined;
    if (hasDecidedValue && ballot !== undefined) return;
    // `valueKindOf` ignores the checksum.
    const isStop = value !== undefined && valueKindOf({ bytes: value, checksum: 0 }) === 'stop';
    this.#values.set(slot, { ballot, isStop });
  }

  #isStopWithoutNextConfiguration(slot: Slot): boolean {
    if (this.#values.get(slot)?.isStop !== true) return false;
    return !this.#configurations.some(({ firstSlot }) => firstSlot === slot + 1);
  }

  #hasUsableValue(slot: Slot): boolean {
    const entry = this.#values.get(slot);
    if (entry === undefined) return false;
    const { ballot } = entry;
    if (ballot === undefined) return true;
    return !this.#configurations.some(
      ({ firstSlot, number }) => firstSlot <= slot && number > ballot.configuration,
    );
  }
}
