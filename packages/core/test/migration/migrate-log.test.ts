/** Tests the safety checks of `migrateLog` with logs in memory. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { MemoryDisk, memoryLog } from '@rsl/testing';
import {
  ballotOf,
  storedVote,
  voteRecords,
} from '../../../testing/src/conformance/log-store-fixture.ts';
import { append, checkEveryStep, checkRerun, fill, interrupt, migrate } from './scenario.ts';
import { openAsReplica, stateOf, voteInUsableLog, withSteps } from './scenario.ts';

function createDirectory(): string {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-migration-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  return directory;
}

async function setUp() {
  const [source, target] = [new MemoryDisk(), new MemoryDisk()];
  const from = { ...memoryLog({ disk: source }), location: 'A' };
  const to = { ...memoryLog({ disk: target }), location: 'B' };
  await fill(from);
  const pair = { from, to, directory: createDirectory() };
  return { source, target, from, to, pair, expected: await stateOf(from) };
}

/** The number of the step that reopens the source for the comparison. */
const reopenStep = 9;

test.each(['forth', 'back'] as const)(
  'exactly one log is usable after a crash at any step (%s)',
  async (useIn) => {
    const directory = createDirectory();
    const createPair = () => ({ from: memoryLog(), to: memoryLog(), directory });
    expect(await checkEveryStep(createPair, useIn)).toBe(12);
    expect(fs.readdirSync(directory)).toEqual([]);
  },
);

test('an unusable log says where to continue', async () => {
  const { from, pair, to } = await setUp();
  await interrupt(pair, reopenStep);
  await expect(openAsReplica(to)).rejects.toThrow(/run it again .* use the log in A$/);
  await interrupt(pair, 'retired');
  await expect(openAsReplica(from)).rejects.toThrow(/run it again .* use the log in B$/);
  await migrate(pair);
  await expect(openAsReplica(from)).rejects.toThrow('the log in A was migrated to B');
});

test('only one of two targets becomes usable', async () => {
  const { expected, pair, to } = await setUp();
  await interrupt(pair, reopenStep);
  const other = { ...pair, to: memoryLog() };
  await interrupt(other, 'outgoing');
  await checkRerun(other, expected);
  await expect(migrate(pair)).rejects.toThrow('was migrated to');
  await expect(migrate({ ...pair, from: to, to: memoryLog() })).rejects.toThrow('did not finish');
  expect(await stateOf(to)).toBeUndefined();
});

test.each([reopenStep, 'retired'])('finishes without the commit file (step %s)', async (step) => {
  const { expected, from, pair, to } = await setUp();
  await interrupt(pair, step);
  fs.rmSync(path.join(pair.directory, String(fs.readdirSync(pair.directory))));
  expect([await stateOf(from), await stateOf(to)]).toEqual([undefined, undefined]);
  await checkRerun(pair, expected);
});

test('refuses a running replica, an empty source, and a target that is the source', async () => {
  const { from, pair } = await setUp();
  await expect(migrate({ ...pair, to: { ...from } })).rejects.toThrow('the same store');
  await expect(migrate({ ...pair, from: memoryLog() })).rejects.toThrow('is empty');
  await openAsReplica(from);
  await expect(migrate(pair)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
});

test('does not overwrite another log', async () => {
  const { pair, to } = await setUp();
  await fill(to);
  const before = await stateOf(to);
  await expect(migrate(pair)).rejects.toThrow('is not empty');
  expect(await stateOf(to)).toEqual(before);
});

test('does not overwrite the target with an old image of the source', async () => {
  const { pair, source } = await setUp();
  const from = memoryLog({ disk: source.copy() });
  await migrate(pair);
  await expect(migrate({ ...pair, from })).rejects.toThrow('is not empty');
});

test.each(['source', 'target'] as const)('refuses a %s that was copied', async (side) => {
  const setup = await setUp();
  await interrupt(setup.pair, reopenStep);
  setup[side].copyStatus = 'copied';
  await expect(migrate(setup.pair)).rejects.toThrow('was copied or restored');
});

test('a copy of a migrated log becomes a new acceptor', async () => {
  const { expected, pair, target, to } = await setUp();
  await migrate(pair);
  target.copyStatus = 'copied';
  expect((await stateOf(to))?.store).toBe(target.store);
  expect(target.store).not.toBe(expected?.store);
});

const outcomesBatches = 2;
const outcomes = Array.from({ length: 100 }, (_, i) => ({
  kind: 'outcomes' as const,
  slot: 1_000 + (i % 3),
  bytes: Uint8Array.of(i),
}));

test('copies each outcomes record once, even if the migration starts over', async () => {
  const { from, pair, source, target } = await setUp();
  source.persist([...outcomes, ...outcomes]);
  await interrupt(pair, reopenStep + outcomesBatches);
  await stateOf(from); // Using the source invalidates the first copy.
  await migrate(pair);
  expect(target.records.filter(({ kind }) => kind === 'outcomes')).toEqual(outcomes);
});

test('refuses a target that has lost an outcomes record', async () => {
  const { pair, source, target } = await setUp();
  source.persist(outcomes);
  await interrupt(pair, reopenStep + outcomesBatches);
  target.records = target.records.filter((record) => record !== outcomes[1]);
  await expect(migrate(pair)).rejects.toThrow('the outcomes record of slot 1001 differs');
});

test('refuses a source with a corrupt vote', async () => {
  const { pair, source } = await setUp();
  source.damage(4);
  await expect(migrate(pair)).rejects.toThrow('the value of slot 4 is corrupt (1 in total)');
});

test('the replica still abstains in the slots of a lost tail', async () => {
  const { from, pair, source } = await setUp();
  source.loseTail(4);
  const expected = await stateOf(from);
  expect(expected?.restored.lost.get(4)).toEqual(ballotOf(8));
  await checkRerun(pair, expected);
});

test('the position never decreases, although the target has had fewer writes', async () => {
  const { from, pair, source } = await setUp();
  source.position = 1_000_000;
  const expected = await stateOf(from);
  await checkRerun(pair, expected);
  expect((await voteInUsableLog(pair, expected))?.position).toBeGreaterThan(1_000_000);
});

test.each([10, 10_000])('a target of %i bytes leaves the source usable', async (bytes) => {
  const { expected, from, pair, target } = await setUp();
  target.capacityBytes = bytes;
  await expect(migrate(pair)).rejects.toThrow('B is too small');
  expect(await stateOf(from)).toEqual(expected);
  target.capacityBytes = Infinity;
  await checkRerun(pair, expected);
});

test.each<[string, (disk: MemoryDisk) => unknown]>([
  ['value of slot 4', (disk) => disk.values.set(4, storedVote(4, 7))],
  ['ballot of slot 4', (disk) => disk.values.set(4, { ...storedVote(4, 8), ballot: ballotOf(1) })],
  ['promise', (disk) => (disk.records = disk.records.filter(({ kind }) => kind !== 'promise'))],
  ['lease record', (disk) => (disk.records = disk.records.filter(({ kind }) => kind !== 'lease'))],
])('does not commit a copy with the wrong %s', async (name, damage) => {
  const { expected, pair, target } = await setUp();
  await interrupt(pair, reopenStep);
  damage(target);
  await expect(migrate(pair)).rejects.toThrow(`the ${name} differs`);
  expect([await stateOf(pair.to), await stateOf(pair.from)]).toEqual([undefined, expected]);
});

test('copies in batches, and resumes after the last decided one', async () => {
  const { from, pair } = await setUp();
  await append(from, [...voteRecords(10, 19, 100_000), { kind: 'decided-through', slot: 19 }], 10);
  const expected = await stateOf(from);
  let batchCount = 0;
  await interrupt(pair, 7); // Two of the five batches are copied.
  await migrate(withSteps(pair, (name) => void (batchCount += Number(name === 'vote'))));
  expect(batchCount).toBe(3);
  await checkRerun(pair, expected);
});

test.each([4, 7, reopenStep, 'retired', 'active'])(
  'a log moves twice around three stores, with a crash in each move (step %s)',
  async (step) => {
    const setup = await setUp();
    let { expected } = setup;
    let [from, to, third] = [setup.from, setup.to, { ...memoryLog(), location: 'C' }];
    for (let move = 0; move < 6; move += 1) {
      const pair = { ...setup.pair, from, to };
      expect(await interrupt(pair, step)).toBe(true);
      expected = await voteInUsableLog(pair, expected);
      // A migration that has passed its commit point is left unfinished.
      if (typeof step === 'number') await checkRerun(pair, expected);
      if (move > 0) expect(await stateOf(third)).toBeUndefined();
      [from, to, third] = [to, third, from];
    }
  },
);
