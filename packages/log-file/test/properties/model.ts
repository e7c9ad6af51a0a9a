/** A reference model of a log, for the property tests. */
import { crc32 } from 'node:zlib';
import type { Ballot } from '@rsl/core';
import type { LogRecord, StoredValue, Value } from '@rsl/core/protocol';
import { expect } from 'vitest';
import { formatRecords } from '../fixture.ts';

type SlotRecord = Extract<LogRecord, { kind: 'vote' | 'decided' }>;

export const isSlotRecord = (record: LogRecord): record is SlotRecord =>
  record.kind === 'vote' || record.kind === 'decided';

const formatSlotValue = (
  slot: number,
  ballot: Ballot | undefined,
  { bytes, checksum }: Value,
): string => `${slot} ${ballot?.round ?? 'decided'} ${bytes.length} ${checksum} ${crc32(bytes)}`;

export const formatValue = ({ slot, ballot, value }: StoredValue): string =>
  formatSlotValue(slot, ballot, value);

/** Stores every append, and derives the expected state from that list alone. */
export class LogModel {
  readonly groups: (readonly LogRecord[])[] = [];
  /** The number of groups acknowledged as durable. */
  durable = 0;
  firstSlot = 1;
  /** The value of `firstSlot` when each group was appended. */
  readonly #firstSlots: number[] = [];

  append(group: readonly LogRecord[]): void {
    this.groups.push(group);
    this.#firstSlots.push(this.firstSlot);
  }

  truncate(before: number): void {
    this.firstSlot = Math.max(this.firstSlot, before);
  }

  /** Discards all but the first `groupCount` groups, as a crash does. */
  rollBackTo(groupCount: number, firstSlot: number): void {
    this.groups.length = groupCount;
    this.#firstSlots.length = groupCount;
    this.durable = groupCount;
    this.firstSlot = firstSlot;
  }

  copyFrom(source: LogModel): void {
    this.groups.push(...source.groups);
    this.#firstSlots.push(...source.#firstSlots);
    this.durable = source.durable;
    this.firstSlot = source.firstSlot;
  }

  get promisedRound(): number {
    return highestRoundOf(this.groups.flat());
  }

  /** Returns the slot's newest decided value, or else its newest vote. */
  value(slot: number): string | undefined {
    const slotRecords = this.groups
      .flat()
      .filter((r): r is SlotRecord => isSlotRecord(r) && r.slot === slot);
    const record = slotRecords.findLast((r) => r.kind === 'decided') ?? slotRecords.at(-1);
    if (record === undefined || slot < this.firstSlot) return undefined;
    return record.kind === 'decided'
      ? formatSlotValue(slot, undefined, record.value)
      : formatSlotValue(slot, record.vote.ballot, record.vote.value);
  }

  /** Returns the values of `from` … `to`, stopping at the first missing slot. */
  values(from: number, to: number): readonly string[] {
    const values: string[] = [];
    for (let slot = from; slot <= to; slot += 1) {
      const value = this.value(slot);
      if (value === undefined) break;
      values.push(value);
    }
    return values;
  }

  /** Each group begins with a start record whose count is the group's number. */
  static countRecoveredGroups(records: readonly LogRecord[]): number {
    return Math.max(0, ...records.map((r) => (r.kind === 'start' ? r.count : 0)));
  }

  /** Checks that no extra slots were truncated, and that truncations before durable groups hold. */
  expectFirstSlot(firstSlot: number, durable: number): void {
    expect(firstSlot).toBeLessThanOrEqual(this.firstSlot);
    expect(firstSlot).toBeGreaterThanOrEqual(this.#firstSlots[durable - 1] ?? 1);
  }

  /** Checks that `records` match the first `groupCount` groups, from `firstSlot` on. */
  expectRecovered(records: readonly LogRecord[], firstSlot: number, groupCount: number): void {
    const appended = this.groups.slice(0, groupCount).flat();
    expect(highestRoundOf(records), 'the promise').toBe(highestRoundOf(appended));
    this.expectRecoveredExceptPromise(records, firstSlot, appended);
  }

  /** Like `expectRecovered`, but skips the promise, which a lost vote also raises. */
  expectRecoveredExceptPromise(
    records: readonly LogRecord[],
    firstSlot: number,
    appended: readonly LogRecord[],
  ): void {
    const formatSlotRecords = (list: readonly LogRecord[]) =>
      formatRecords(list.filter((r) => isSlotRecord(r) && r.slot >= firstSlot));
    expect(formatSlotRecords(records)).toEqual(formatSlotRecords(appended));
    expect(records.filter((r) => isSlotRecord(r) && r.slot < firstSlot)).toEqual([]);
    for (const kind of ['start', 'configuration', 'creation'] as const) {
      const newest = (list: readonly LogRecord[]) => list.findLast((r) => r.kind === kind);
      expect(newest(records), `the newest ${kind}`).toEqual(newest(appended));
    }
    expect(decidedThroughOf(records), 'decided-through').toBe(decidedThroughOf(appended));
    // Every other record must have been appended. A promise may instead come from a truncated vote.
    const appendedJson = new Set(appended.map((r) => JSON.stringify(r)));
    for (const record of records) {
      if (isSlotRecord(record) || record.kind === 'promise') continue;
      expect(appendedJson).toContain(JSON.stringify(record));
    }
  }
}

/** Returns the promised round. Votes count, because a vote implies a promise. */
export const highestRoundOf = (records: readonly LogRecord[]): number =>
  Math.max(
    0,
    ...records.map((r) =>
      r.kind === 'promise' ? r.ballot.round : r.kind === 'vote' ? r.vote.ballot.round : 0,
    ),
  );

const decidedThroughOf = (records: readonly LogRecord[]): number =>
  Math.max(0, ...records.map((r) => (r.kind === 'decided-through' ? r.slot : 0)));
