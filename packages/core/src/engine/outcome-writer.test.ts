/** Tests when the engine appends `outcomes` records, and how long a closing replica waits. */
import { expect, test } from 'vitest';
import { RslError } from '../errors/errors.ts';
import type { LogRecord, OutcomesRecord } from '../paxos/log-record.ts';
import type { Protocol } from '../paxos/protocol.ts';
import { OutcomeWriter } from './outcome-writer.ts';

const failure = new RslError('RSL_INCOMPATIBLE', 'a failure');

type Deps = ConstructorParameters<typeof OutcomeWriter>[0];
const decidedThrough: LogRecord = { kind: 'decided-through', slot: 1 };

/** The log has votes through slot 5. `written` lists the slots of the appended records. */
function createFixture(view: object = { role: 'follower', leader: 2 }) {
  const pending: OutcomesRecord[] = [];
  const written: number[] = [];
  const progress = { executedThrough: 0 };
  const disk = { isLow: false };
  const probation = { isActive: false };
  const onDurable: (() => void)[] = [];
  const protocol = { view } as Protocol;
  const lifecycle = { isRolledBack: false, protocol };
  let nowMs = 0;
  const writer = new OutcomeWriter({
    application: {
      progress: progress as Deps['application']['progress'],
      get hasOutcomes() {
        return pending.length > 0;
      },
      get outcomesThrough() {
        return progress.executedThrough;
      },
      takeOutcomes: () => pending.splice(0),
    },
    inbox: { scheduleTurn() {} },
    probation,
    clock: { nowMs: () => nowMs } as Deps['clock'],
    timings: { heartbeatMs: 100 } as Deps['timings'],
    log: { info: () => ({ lastSlot: 5 }) } as Deps['log'],
    lifecycle,
    disk,
    groupCommit: {
      add: ([record]) => void written.push((record as OutcomesRecord).slot),
      whenDurable: (run) => void onDurable.push(run),
    },
    persist: (record) => void written.push((record as OutcomesRecord).slot),
  });
  const execute = (): void => {
    pending.push({ kind: 'outcomes', slot: (progress.executedThrough += 1), bytes: Buffer.of() });
  };
  /** Ends a turn at `ms` that wrote `records`. After 0 ms, a turn without records is a tick. */
  const turn = (ms: number, ...records: LogRecord[]): number[] => {
    nowMs = ms;
    writer.onPersist(records);
    writer.onTurnEnd(protocol, /* isTick */ ms > 0 && records.length === 0);
    return written.splice(0);
  };
  return { writer, execute, turn, written, progress, disk, lifecycle, probation, onDurable };
}

const isSettled = (promise: Promise<void>): Promise<boolean> =>
  Promise.race([promise, Promise.resolve('pending')]).then((result) => result !== 'pending');

test('writes the records of the replay in the first turn', () => {
  // They may supersede a diverged replica's records, so they must precede the end of its alarm.
  const { execute, turn } = createFixture();
  execute();
  expect(turn(0)).toEqual([1]);
});

test('joins the write of a decided-through record, but not of every one', () => {
  const { execute, turn } = createFixture();
  turn(0);
  execute();
  expect(turn(0, { kind: 'skipped-slots', slots: [] })).toEqual([]);
  expect(turn(1, decidedThrough)).toEqual([1]);
  execute();
  expect(turn(40, decidedThrough)).toEqual([]);
  expect(turn(41)).toEqual([]);
  expect(turn(41, decidedThrough)).toEqual([2]);
});

test('writes a record alone after 75 ms, and is not idle until then', () => {
  const { execute, turn, writer } = createFixture();
  turn(0);
  execute();
  expect([turn(1_000), turn(1_074), writer.isIdle]).toEqual([[], [], false]);
  expect([turn(1_075), writer.isIdle]).toEqual([[1], true]);
});

test('defers the records while disk space is low, and then resumes', () => {
  const { disk, execute, turn, writer } = createFixture();
  disk.isLow = true;
  execute();
  expect([turn(0, decidedThrough), writer.isIdle]).toEqual([[], true]);
  disk.isLow = false;
  execute();
  expect(turn(50, decidedThrough)).toEqual([1, 2]);
});

test('writes a requested slot in the turn that executes it, and reports it once durable', () => {
  const { execute, onDurable, turn, writer } = createFixture();
  writer.recordThrough(1);
  expect(turn(0)).toEqual([]);
  execute();
  expect([turn(0), writer.recordedThrough]).toEqual([[1], 0]);
  for (const run of onDurable) run();
  expect(writer.recordedThrough).toBe(1);
});

test('writes no record on probation, not even on request or at a close', () => {
  const { execute, probation, turn, writer, written } = createFixture();
  probation.isActive = true;
  execute();
  writer.recordThrough(1);
  expect(turn(0, decidedThrough)).toEqual([]);
  writer.close(undefined);
  expect(written).toEqual([]);
  probation.isActive = false;
  expect(turn(0)).toEqual([1]);
});

test.each([
  ['a normal close', [1]],
  ['a failure', []],
  ['low disk space', []],
  ['a rollback', []],
])('the final records after %s are %j', (circumstance, expected) => {
  const { disk, execute, lifecycle, writer, written } = createFixture();
  disk.isLow = circumstance === 'low disk space';
  lifecycle.isRolledBack = circumstance === 'a rollback';
  execute();
  writer.close(circumstance === 'a failure' ? failure : undefined);
  expect(written).toEqual(expected);
});

test.each(['it has executed its votes', 'two heartbeats have passed', 'it stops'])(
  'a closing follower waits until %s',
  async (condition) => {
    const { progress, turn, writer } = createFixture();
    const prepared = writer.prepareToClose();
    progress.executedThrough = 4;
    turn(199);
    expect([await isSettled(prepared), writer.isIdle]).toEqual([false, false]);
    if (condition === 'it has executed its votes') progress.executedThrough = 5;
    if (condition === 'it stops') writer.close(failure);
    else turn(condition === 'two heartbeats have passed' ? 200 : 199);
    expect(await isSettled(prepared)).toBe(true);
  },
);

test.each([{ role: 'leader', leader: 1 }, { role: 'follower' }])(
  'a closing replica with the view %j waits for one turn only',
  async (view) => {
    const { turn, writer } = createFixture(view);
    const prepared = writer.prepareToClose();
    expect(await isSettled(prepared)).toBe(false);
    turn(0);
    expect(await isSettled(prepared)).toBe(true);
  },
);

test('a closing leader waits until it has executed its decided slots', async () => {
  const { progress, turn, writer } = createFixture({ role: 'phase2', dispatchedThrough: 3 });
  const prepared = writer.prepareToClose();
  turn(0);
  expect(await isSettled(prepared)).toBe(false);
  progress.executedThrough = 3;
  turn(1);
  expect(await isSettled(prepared)).toBe(true);
});
