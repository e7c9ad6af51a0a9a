/** Fills, interrupts and checks migrations between any two stores. Usable without vitest. */
import assert from 'node:assert/strict';
import { type MigrateLogOptions, migrateLog, silentLogger } from '@rsl/core';
import * as fixture from '../../../testing/src/conformance/log-store-fixture.ts';
import { openEngineResources } from '../../src/engine/open-engine.ts';
import { createOpenContext } from '../../src/protocol.ts';
import type { Factory } from '../../src/index.ts';
import type { LogRecord, LogStore, Transport } from '../../src/protocol.ts';

export type Log = Factory<LogStore>;
export type Pair = Pick<MigrateLogOptions, 'directory' | 'from' | 'to'>;

const limits = { commandBytesMax: 4096, batchBytesMax: 4096 }; // Lets a log of 1 MiB open.
const replica = { group: 'test', self: 1, limits, logger: silentLogger };
export const context = createOpenContext(replica);
export const migrate = (pair: Pair) => migrateLog({ ...replica, ...pair });

const transport = { open: async () => ({ close: async () => {} }) as Transport };

/** Opens a log as a starting replica does. */
export const openAsReplica = (log: Log) =>
  openEngineResources({ log, transport, layers: [] }, context, {
    skip: new Set(),
    unskip: new Set(),
  });

export async function append(log: Log, records: readonly LogRecord[], firstSlot = 1) {
  const opened = await openAsReplica(log);
  opened.log.truncate(firstSlot);
  await fixture.appendRecords(opened.log, records);
  await opened.close();
}

/** Writes every kind of record, a truncated slot, a superseded vote and a gap. */
export async function fill(log: Log): Promise<void> {
  await append(log, fixture.sampleRecords);
  const records: LogRecord[] = [
    { kind: 'lease', leaseMs: 100 },
    { kind: 'divergence', difference: { suspectAfter: 1, slot: 2, subject: 'state' } },
    fixture.voteRecord(4, 7),
    fixture.voteRecord(4, 8),
    fixture.decidedRecord(9),
    { kind: 'decided-through', slot: 3 },
    { kind: 'promise', ballot: fixture.ballotOf(9) },
  ];
  await append(log, records, 2);
}

/** Returns all that a replica finds in the log, or undefined if it refuses the log. */
export async function stateOf(log: Log) {
  const opened = await openAsReplica(log).catch((error: { code?: string }) => {
    if (error.code !== 'RSL_WRONG_STORE') throw error;
  });
  if (opened === undefined) return undefined;
  const { info, migration: _, ...recovered } = opened.recovered;
  const { firstSlot, lastSlot, lostTail, position, store } = info;
  const values = await fixture.readValues(opened.log, firstSlot, lastSlot, 2 ** 30);
  assert.equal(opened.log.info().store, store);
  assert.ok(opened.log.info().position >= position);
  await opened.close();
  return { ...recovered, firstSlot, lastSlot, lostTail, position, store, values };
}

/** Calls `onStep` before each open and each append. An append is named after its first record. */
export function withSteps({ directory, from, to }: Pair, onStep: (name: string) => void): Pair {
  const wrap = (factory: Log): Log => ({
    ...factory,
    async open(openContext) {
      onStep('open');
      const log = await factory.open(openContext);
      const original = log.append.bind(log);
      log.append = (records, done) => {
        const [first] = records;
        onStep(first?.kind === 'migration' ? first.migration.phase : String(first?.kind));
        original(records, done);
      };
      return log;
    },
  });
  return { directory, from: wrap(from), to: wrap(to) };
}

/** Stops before the step with this name or number. Returns false if there was no such step. */
export async function interrupt(pair: Pair, step: number | string): Promise<boolean> {
  const crash = new Error('crash');
  let count = 0;
  try {
    await migrate(
      withSteps(pair, (name) => {
        count += 1;
        if (step === count || step === name) throw crash;
      }),
    );
    return false;
  } catch (error) {
    if (error !== crash) throw error;
    return true;
  }
}

type State = Awaited<ReturnType<typeof stateOf>>;

/** Checks that exactly one log is the acceptor, votes in that log, and returns its new state. */
export async function voteInUsableLog({ from, to }: Pair, expected: State): Promise<State> {
  const states = [await stateOf(from), await stateOf(to)];
  assert.deepEqual(
    states.filter((state) => state !== undefined && state.startCount + state.lastSlot > 0),
    [expected],
  );
  const usable = states[0] === undefined ? to : from;
  const count = (expected?.startCount ?? 0) + 1;
  await append(usable, [{ kind: 'start', count, nonce: 5 }, fixture.voteRecord(4, 10 + count)]);
  return stateOf(usable);
}

export async function checkRerun(pair: Pair, expected: State): Promise<void> {
  assert.equal((await migrate(pair)).store, expected?.store);
  assert.deepEqual([await stateOf(pair.from), await stateOf(pair.to)], [undefined, expected]);
}

/** Interrupts a migration at each step, and then the migration back. Returns the step count. */
export async function checkEveryStep(createPair: () => Pair, useIn: 'back' | 'forth') {
  for (let step = 1; ; step += 1) {
    const forth = createPair();
    const back = { ...forth, from: forth.to, to: forth.from };
    await fill(forth.from);
    let expected = await stateOf(forth.from);
    for (const [direction, pair] of Object.entries({ forth, back })) {
      if (!(await interrupt(pair, step)) && pair === forth) return step - 1;
      // In one direction a replica runs before the rerun, and in the other it does not.
      if (direction === useIn) expected = await voteInUsableLog(pair, expected);
      await checkRerun(pair, expected);
    }
  }
}
