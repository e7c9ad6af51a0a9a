/** The values at the end of a log that it does not know to be decided (S9). */
import { type Ballot, valueKindOf, type Membership, type Slot } from '@rsl/core/protocol';
import type { InspectedRecord, InspectedValue } from './report.ts';

interface Held {
  /** Undefined: it was learned as decided. */
  readonly ballot: Ballot | undefined;
  readonly isStop: boolean;
}

export class TailVotes {
  /** Of each slot the newest, but over one that was learned only another one counts (P11). */
  readonly #held = new Map<Slot, Held>();
  readonly #configurations: Pick<Membership, 'firstSlot' | 'number'>[] = [];

  /** In the order they were stored. */
  apply(record: InspectedRecord['record']): void {
    switch (record.kind) {
      case 'vote':
      case 'decided':
        if ('bytes' in record) this.#hold(record);
        break;
      case 'decided-through':
        for (const slot of this.#held.keys()) if (slot <= record.slot) this.#held.delete(slot);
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
   * How far values follow each other behind the last slot that is known. A vote beyond the end of
   * its configuration is void (R9), and behind a stop nothing counts but what the next one has.
   */
  findLastContiguousSlot(known: Slot): Slot {
    let slot = known;
    while (!this.#isEnd(slot) && this.#counts(slot + 1)) slot += 1;
    return slot;
  }

  /** How many slots behind this one have a value. */
  countAfter(slot: Slot): number {
    return [...this.#held.keys()].filter((each) => each > slot).length;
  }

  #hold({ ballot, slot, value }: InspectedValue): void {
    const isLearned = this.#held.has(slot) && this.#held.get(slot)?.ballot === undefined;
    if (isLearned && ballot !== undefined) return;
    const isStop = value !== undefined && valueKindOf({ bytes: value, checksum: 0 }) === 'stop';
    this.#held.set(slot, { ballot, isStop });
  }

  #isEnd(slot: Slot): boolean {
    if (this.#held.get(slot)?.isStop !== true) return false;
    return !this.#configurations.some(({ firstSlot }) => firstSlot === slot + 1);
  }

  #counts(slot: Slot): boolean {
    const held = this.#held.get(slot);
    if (held === undefined) return false;
    const { ballot } = held;
    if (ballot === undefined) return true;
    return !this.#configurations.some(
      ({ firstSlot, number }) => firstSlot <= slot && number > ballot.configuration,
    );
  }
}
