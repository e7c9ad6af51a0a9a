/** Compares an NVM log with an in-memory model. */
import { crc32 } from 'node:zlib';
import { compareBallots, type LogRecord, type LogStore, noOp } from '@rsl/core/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { append, MiB, openLog, recoverRecords, createTempFilePath, vote } from '../fixture.ts';

/** A minimal in-memory log that serves as the reference. */
class Model {
  records: LogRecord[] = [];
  firstSlot = 1;
  /** The highest round voted in since the last renewal, including truncated votes. */
  round = 0;

  append(records: readonly LogRecord[]): void {
    this.records.push(...records);
    for (const record of records) {
      if (record.kind === 'vote') this.round = Math.max(this.round, record.vote.ballot.round);
    }
  }

  /** A renewal retains only decided values. */
  renew(): void {
    const decidedThrough = this.records.reduce(
      (slot, record) => (record.kind === 'decided-through' ? Math.max(slot, record.slot) : slot),
      0,
    );
    this.records = this.records.filter((r) => r.kind !== 'vote' || r.slot <= decidedThrough);
    this.round = 0;
  }

  slotRecords(): LogRecord[] {
    return this.records.filter(
      (r) => (r.kind === 'vote' || r.kind === 'decided') && r.slot >= this.firstSlot,
    );
  }

  /** Returns the checksum of the slot's decided value, or else of its newest vote. */
  value(slot: number): number | undefined {
    const values = this.slotRecords().filter((r) => 'slot' in r && r.slot === slot);
    const newest = values.findLast(({ kind }) => kind === 'decided') ?? values.at(-1);
    if (newest?.kind === 'vote') return crc32(newest.vote.value.bytes);
    return newest?.kind === 'decided' ? crc32(newest.value.bytes) : undefined;
  }
}

/** Formats a record for cheap comparison, with the checksum of its actual bytes. */
function formatRecord(record: LogRecord): string {
  if (record.kind === 'decided') return `decided ${record.slot} ${crc32(record.value.bytes)}`;
  if (record.kind !== 'vote') return record.kind;
  const { ballot, value } = record.vote;
  return `vote ${record.slot} ${ballot.round} ${value.bytes.length} ${crc32(value.bytes)}`;
}

type Step =
  | { readonly kind: 'append'; readonly votes: readonly (readonly [number, number, number])[] }
  | { readonly kind: 'decide' | 'truncate' | 'read'; readonly by: number }
  | { readonly kind: 'restart' | 'renew' };

const by = fc.integer({ min: 0, max: 9 });
const votes = fc.array(
  fc.tuple(by, fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 60_000 })),
  { minLength: 1, maxLength: 5 },
);
const stepsArbitrary: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    { weight: 12, arbitrary: fc.record({ kind: fc.constant('append' as const), votes }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('decide' as const), by }) },
    { weight: 6, arbitrary: fc.record({ kind: fc.constant('truncate' as const), by }) },
    { weight: 4, arbitrary: fc.record({ kind: fc.constant('read' as const), by }) },
    { weight: 2, arbitrary: fc.constant({ kind: 'restart' as const }) },
    { weight: 1, arbitrary: fc.constant({ kind: 'renew' as const }) },
  ),
  { minLength: 20, maxLength: 120 },
);

/** Applies steps to a log and to the model. Slots in steps are relative to `firstSlot`. */
class StepRunner {
  readonly #file = createTempFilePath();
  readonly #model = new Model();
  readonly #assumePmem: boolean;
  log!: LogStore;

  constructor(assumePmem: boolean) {
    this.#assumePmem = assumePmem;
  }

  async open(): Promise<void> {
    this.log = await openLog(this.#file, { bytes: MiB, assumePmem: this.#assumePmem });
    const records = await recoverRecords(this.log);
    const slotRecords = records.filter(({ kind }) => kind === 'vote' || kind === 'decided');
    expect(slotRecords.map(formatRecord)).toEqual(this.#model.slotRecords().map(formatRecord));
    const promised = records.reduce(
      (ballot, r) =>
        r.kind === 'promise' && compareBallots(r.ballot, ballot) > 0 ? r.ballot : ballot,
      { configuration: 1, round: 0, proposer: 0 },
    );
    const votedRounds = slotRecords.map((r) => (r.kind === 'vote' ? r.vote.ballot.round : 0));
    expect(Math.max(promised.round, ...votedRounds)).toBeGreaterThanOrEqual(this.#model.round);
  }

  async step(step: Step): Promise<void> {
    const model = this.#model;
    if (step.kind === 'append') {
      await this.#append(
        step.votes.map(([slot, round, length]) => vote(model.firstSlot + slot, round, length)),
      );
    } else if (step.kind === 'decide') {
      const slot = model.firstSlot + step.by;
      await this.#append([{ kind: 'decided', slot, value: noOp }]);
    } else if (step.kind === 'truncate') {
      model.firstSlot += step.by;
      this.log.truncate(model.firstSlot);
    } else if (step.kind === 'read') {
      const from = model.firstSlot + step.by;
      const values = await this.log.read(from, from + 3, 1e9);
      const expected = [0, 1, 2, 3].map((i) => model.value(from + i));
      const count = expected.includes(undefined) ? expected.indexOf(undefined) : expected.length;
      expect(values.map(({ value }) => crc32(value.bytes))).toEqual(expected.slice(0, count));
    } else if (step.kind === 'renew') {
      await this.log.changeStoreId();
      model.renew();
    } else {
      await this.log.close();
      await this.open();
    }
    expect(this.log.info().firstSlot).toBe(model.firstSlot);
  }

  /** An append is either stored completely or rejected because the log is full. */
  async #append(records: readonly LogRecord[]): Promise<void> {
    try {
      await append(this.log, records);
      this.#model.append(records);
    } catch (error) {
      expect(error).toMatchObject({ code: 'RSL_STORAGE_FULL' });
    }
  }
}

test.each([true, false])(
  'matches an in-memory model for any sequence of operations (assumePmem: %s)',
  async (assumePmem) => {
    await fc.assert(
      fc.asyncProperty(stepsArbitrary, async (steps) => {
        const runner = new StepRunner(assumePmem);
        await runner.open();
        for (const step of steps) await runner.step(step);
        await runner.step({ kind: 'restart' });
        await runner.log.close();
      }),
      { numRuns: 30, endOnFailure: true },
    );
  },
  120_000,
);
