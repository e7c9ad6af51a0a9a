/** Property test of crash recovery in a shared log, after random histories of several groups. */
import fs from 'node:fs';
import type { LogRecord, LogStore, StoredValue } from '@rsl/core/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CrashFileSystem, type SurvivalPredicate } from '../../crash-file-system.ts';
import { propertyTimeoutMs, runParameters } from '../../properties/runs.ts';
import {
  append,
  decidedRecord,
  KiB,
  range,
  seededRandom,
  formatRecord,
  smallOptions,
  createTempDirectory,
  vote,
} from '../../fixture.ts';
import { openGroup, recoverGroup, createSharedLog } from '../../shared/fixture.ts';

const groups = ['a', 'b', 'c'] as const;
type Group = (typeof groups)[number];
const slotMax = 20;

type Action =
  | {
      readonly kind: 'append';
      readonly group: Group;
      readonly values: readonly (readonly [slot: number, round: number, length: number])[];
      readonly decidedThrough: number;
    }
  | { readonly kind: 'truncate' | 'renew' | 'reopen'; readonly group: Group; readonly by: number }
  /** An extra group fills segments, which forces the others' records to be copied forward. */
  | { readonly kind: 'fill'; readonly slots: number }
  | { readonly kind: 'restart' };

const groupArbitrary = fc.constantFrom(...groups);
const valuesArbitrary = fc.array(
  fc.tuple(
    fc.integer({ min: 1, max: slotMax }),
    fc.nat({ max: 4 }),
    fc.oneof(fc.nat({ max: 200 }), fc.nat({ max: 12_000 })),
  ),
  { maxLength: 4 },
);
const actionArbitrary: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      group: groupArbitrary,
      values: valuesArbitrary,
      decidedThrough: fc.nat({ max: slotMax }),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom('truncate' as const, 'renew' as const, 'reopen' as const),
      group: groupArbitrary,
      by: fc.integer({ min: 1, max: 3 }),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('fill' as const),
      slots: fc.integer({ min: 8, max: 40 }),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: 'restart' as const }) },
);

interface ExpectedValue {
  readonly isDecided: boolean;
  readonly formatted: string;
}

/** The expected state of a group after an append or a renewal. */
class GroupState {
  readonly store: string;
  readonly count: number;
  readonly decidedThrough: number;
  readonly values: ReadonlyMap<number, ExpectedValue>;

  constructor(
    store: string,
    count = 0,
    decidedThrough = 0,
    values: ReadonlyMap<number, ExpectedValue> = new Map(),
  ) {
    this.store = store;
    this.count = count;
    this.decidedThrough = decidedThrough;
    this.values = values;
  }

  after(records: readonly LogRecord[]): GroupState {
    const values = new Map(this.values);
    let { count, decidedThrough } = this;
    for (const record of records) {
      if (record.kind === 'start') count = record.count;
      if (record.kind === 'decided-through') decidedThrough = Math.max(decidedThrough, record.slot);
      if (record.kind !== 'vote' && record.kind !== 'decided') continue;
      const isDecided = record.kind === 'decided';
      if (isDecided || values.get(record.slot)?.isDecided !== true) {
        values.set(record.slot, { isDecided, formatted: formatRecord(record) });
      }
    }
    return new GroupState(this.store, count, decidedThrough, values);
  }

  /** A renewal retains only decided values. */
  renewed(store: string): GroupState {
    const retained = [...this.values].filter(
      ([slot, { isDecided }]) => isDecided || slot <= this.decidedThrough,
    );
    return new GroupState(store, this.count, this.decidedThrough, new Map(retained));
  }
}

const formatStoredValue = ({ slot, ballot, value }: StoredValue): string =>
  formatRecord(
    ballot === undefined
      ? { kind: 'decided', slot, value }
      : { kind: 'vote', slot, vote: { ballot, value } },
  );

/** Drives one group, and records every state that it could recover to after a crash. */
class GroupRunner {
  readonly states: GroupState[];
  log: LogStore;
  firstSlot = 1;
  /** The index in `states` of the last acknowledged state. */
  durable = 0;

  constructor(log: LogStore) {
    this.log = log;
    this.states = [new GroupState(log.info().store)];
  }

  get last(): GroupState {
    return this.states.at(-1) as GroupState;
  }

  async append({ values, decidedThrough }: Extract<Action, { kind: 'append' }>) {
    const records: LogRecord[] = [{ kind: 'start', count: this.last.count + 1, nonce: 1 }];
    for (const [slot, round, length] of values) {
      records.push(round === 0 ? decidedRecord(slot, length) : vote(slot, round, length));
    }
    if (decidedThrough > 0) records.push({ kind: 'decided-through', slot: decidedThrough });
    this.states.push(this.last.after(records));
    await append(this.log, records);
    this.durable = this.states.length - 1;
  }

  async renew(): Promise<void> {
    const store = await this.log.changeStoreId();
    this.states.push(this.last.renewed(store));
    this.durable = this.states.length - 1;
  }
}

interface Recording {
  readonly files: CrashFileSystem;
  readonly runners: ReadonlyMap<Group, GroupRunner>;
  /** Each group's `durable` index, by note. */
  readonly notes: readonly ReadonlyMap<Group, number>[];
}

async function recordHistory(actions: readonly Action[]): Promise<Recording> {
  const directory = createTempDirectory();
  const files = new CrashFileSystem(directory);
  let shared = createSharedLog(directory, smallOptions, files);
  const runners = new Map<Group, GroupRunner>();
  for (const name of groups)
    runners.set(name, new GroupRunner((await recoverGroup(shared, name)).log));
  let filler = await openGroup(shared, 'filler');
  const notes: ReadonlyMap<Group, number>[] = [];
  const note = () =>
    files.note(notes.push(new Map([...runners].map(([name, { durable }]) => [name, durable]))) - 1);
  note();
  const reopen = async (name: Group, runner: GroupRunner) => {
    const { log, records } = await recoverGroup(shared, name);
    runner.log = log;
    await expectRecoveredState(log, records, runner, runner.states.length - 1);
  };
  for (const action of actions) {
    if (action.kind === 'fill') {
      for (const _ of range(1, action.slots)) {
        const slot = filler.info().lastSlot + 1;
        await append(filler, [vote(slot, 1, 9 * KiB)]);
        filler.truncate(slot);
      }
    } else if (action.kind === 'restart') {
      for (const { log } of runners.values()) await log.close();
      await filler.close();
      shared = createSharedLog(directory, smallOptions, files);
      for (const [name, runner] of runners) await reopen(name, runner);
      filler = await openGroup(shared, 'filler');
    } else {
      const runner = runners.get(action.group) as GroupRunner;
      if (action.kind === 'append') await runner.append(action);
      else if (action.kind === 'renew') await runner.renew();
      else if (action.kind === 'reopen') {
        await runner.log.close();
        await reopen(action.group, runner);
      } else {
        runner.firstSlot += action.by;
        runner.log.truncate(runner.firstSlot);
      }
    }
    note();
  }
  for (const { log } of runners.values()) await log.close();
  await filler.close();
  fs.rmSync(directory, { recursive: true });
  return { files, runners, notes };
}

/** Checks that the log matches one of the group's states, no older than index `durable`. */
async function expectRecoveredState(
  log: LogStore,
  records: readonly LogRecord[],
  { states, firstSlot: requestedFirstSlot }: GroupRunner,
  durable: number,
): Promise<void> {
  const { store, firstSlot, damaged } = log.info();
  const counts = records.map((record) => (record.kind === 'start' ? record.count : 0));
  const count = Math.max(0, ...counts);
  const index = states.findLastIndex((state) => state.store === store && state.count === count);
  expect(index, 'the recovered state').toBeGreaterThanOrEqual(durable);
  expect(firstSlot).toBeLessThanOrEqual(requestedFirstSlot);
  expect(damaged.size).toBe(0);
  const { values, decidedThrough } = states[index] as GroupState;
  for (let slot = firstSlot; slot <= slotMax; slot++) {
    const stored = (await log.read(slot, slot, 1e9)).map(formatStoredValue);
    const expected = values.get(slot)?.formatted;
    expect(stored, `slot ${slot}`).toEqual(expected === undefined ? [] : [expected]);
    // Replay must agree: the slot's last decided value wins, or else its last vote.
    const visited = records.filter((r) => 'slot' in r && r.slot === slot && 'kind' in r);
    const slotRecords = visited.filter((r) => r.kind === 'vote' || r.kind === 'decided');
    const newest = slotRecords.findLast((r) => r.kind === 'decided') ?? slotRecords.at(-1);
    expect(newest && formatRecord(newest), `replayed slot ${slot}`).toBe(expected);
  }
  const decidedSlots = records.map((r) => (r.kind === 'decided-through' ? r.slot : 0));
  expect(Math.max(0, ...decidedSlots)).toBe(decidedThrough);
}

async function checkCrashImage(
  { files, runners, notes }: Recording,
  crashStep: number,
  randomlyLost: SurvivalPredicate,
) {
  const directory = createTempDirectory();
  const lastNote = files.writeCrashImage(directory, crashStep, randomlyLost, randomlyLost) ?? 0;
  for (const _ of range(1, 2)) {
    // A group whose store did not survive the crash is created again, empty.
    const shared = createSharedLog(directory, smallOptions);
    const logs: LogStore[] = [];
    for (const [name, runner] of runners) {
      const { log, records } = await recoverGroup(shared, name);
      logs.push(log);
      if (log.info().created) expect(records).toEqual([]);
      else if (lastNote > 0 || runner.states.some(({ store }) => store === log.info().store)) {
        await expectRecoveredState(log, records, runner, notes[lastNote]?.get(name) ?? 0);
      }
    }
    for (const log of logs) await log.close();
  }
  fs.rmSync(directory, { recursive: true });
}

test(
  'recovers each group after any crash during appends, truncations, renewals and compaction',
  async () => {
    const seeds = fc.nat({ max: 2 ** 31 });
    await fc.assert(
      fc.asyncProperty(
        fc.array(actionArbitrary, { minLength: 5, maxLength: 30, size: 'max' }),
        seeds,
        async (actions, seed) => {
          const recording = await recordHistory(actions);

          const random = seededRandom(seed);
          const randomlyLost: SurvivalPredicate = () => random.nextInt(2) === 0;
          for (let i = 0; i < 12; i++) {
            await checkCrashImage(
              recording,
              random.nextInt(recording.files.steps.length),
              randomlyLost,
            );
          }
        },
      ),
      { ...runParameters(403, 3), endOnFailure: true },
    );
  },
  propertyTimeoutMs,
);
