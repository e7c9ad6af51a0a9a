/** Tests `openSurvivorLog`, which salvages a replica's log after a permanent loss of quorum. */
import { createStopValue } from '@rsl/core/internal';
import type { Membership, Slot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { openSurvivorLog } from '../../src/inspect/index.ts';
import { openAndRecover, append, decidedRecord, range, vote } from '../fixture.ts';
import { createClosedLog, fingerprintDirectory } from './fixture.ts';

const decidedThroughRecord = (slot: Slot): LogRecord => ({ kind: 'decided-through', slot });

const member = { id: 1, store: '0123456789abcdef', role: 'voter', addresses: {} } as const;

const membership = (number: number, firstSlot: Slot): Membership => ({
  group: 'feedfacefeedface',
  number,
  firstSlot,
  members: [member],
  previous: [],
});

const configuration = (number: number, firstSlot: Slot): LogRecord => ({
  kind: 'configuration',
  membership: membership(number, firstSlot),
});

const stop = createStopValue({ members: [member], nextLeader: 1, cookie: undefined });

/** Returns a vote cast in configuration `number`. */
function voteIn(number: number, slot: Slot, value?: typeof stop): LogRecord {
  const record = vote(slot);
  if (record.kind !== 'vote') throw new Error('expected a vote');
  const ballot = { ...record.vote.ballot, configuration: number };
  return { ...record, vote: { ballot, value: value ?? record.vote.value } };
}

const votes = (from: Slot, to: Slot): LogRecord[] => range(from, to).map((slot) => vote(slot));

/** Returns `[knownThrough, decidedThrough, omittedSlots]` for a log with these records. */
async function salvage(
  records: readonly LogRecord[],
  options?: Parameters<typeof openSurvivorLog>[1],
): Promise<readonly number[]> {
  const { decidedThrough, knownThrough, omittedSlots } = await openSurvivorLog(
    await createClosedLog(records),
    options,
  );
  return [knownThrough, decidedThrough, omittedSlots];
}

describe('openSurvivorLog', () => {
  test('includes the newest vote of each slot after the last known decision', async () => {
    const late = vote(6, 9);
    const directory = await createClosedLog([...votes(1, 6), decidedThroughRecord(4)], [late]);
    const before = fingerprintDirectory(directory);
    const log = await openSurvivorLog(directory);
    expect(log).toMatchObject({ knownThrough: 4, decidedThrough: 6, omittedSlots: 0 });
    const checksums: number[] = [];
    await log.read(5, 6, (_, { checksum }) => void checksums.push(checksum));
    const values = [vote(5), late].map((record) =>
      record.kind === 'vote' ? record.vote.value : stop,
    );
    expect(checksums).toEqual(values.map(({ checksum }) => checksum));
    expect(fingerprintDirectory(directory)).toEqual(before);
  });

  test('ends at the first gap, because later slots may depend on the missing one', async () => {
    expect(await salvage([...votes(1, 5), decidedThroughRecord(3), ...votes(7, 9)])).toEqual([
      3, 5, 3,
    ]);
    expect(await salvage([...votes(1, 3), decidedThroughRecord(3)])).toEqual([3, 3, 0]);
  });

  test('includes values that were learned out of order', async () => {
    expect(
      await salvage([...votes(1, 3), decidedThroughRecord(2), decidedRecord(4), vote(5)]),
    ).toEqual([2, 5, 0]);
  });

  test('ends at a stop command, and omits the votes after it', async () => {
    const stopped = [vote(1), voteIn(1, 2, stop), vote(3), vote(4)];
    expect(await salvage(stopped)).toEqual([0, 2, 2]);
    const { value } = (stopped[1] as LogRecord & { kind: 'vote' }).vote;
    const learned = [vote(1), vote(3), { kind: 'decided', slot: 2, value }] as const;
    expect(await salvage(learned)).toEqual([0, 2, 1]);
  });

  test("continues after a stop command only with the next configuration's votes", async () => {
    const stopped = [vote(1), voteIn(1, 2, stop), vote(3), vote(4), configuration(2, 3)];
    expect(await salvage([...stopped, voteIn(2, 3)])).toEqual([0, 3, 1]);
    expect(await salvage([...stopped, decidedThroughRecord(2)])).toEqual([2, 2, 2]);
  });

  test('prefers a learned value to a later vote', async () => {
    const reconfigured = [vote(1), voteIn(1, 2, stop), configuration(2, 3)];
    expect(await salvage([...reconfigured, decidedRecord(3), vote(3)])).toEqual([0, 3, 0]);
  });

  test('starts after a snapshot that is ahead of the decided slots', async () => {
    const log = [...votes(1, 3), decidedThroughRecord(3), ...votes(8, 9)];
    const snapshot = { slot: 7, membership: membership(1, 1) };
    expect(await salvage(log, { snapshot })).toEqual([7, 9, 0]);
    const surviving = await openSurvivorLog(await createClosedLog(log), { snapshot });
    await expect(surviving.read(3, 9, () => {})).rejects.toMatchObject({
      code: 'RSL_LOG_TRUNCATED',
    });
    // The snapshot is from a later configuration, so the log's votes no longer count.
    const later = { slot: 7, membership: membership(2, 6) };
    expect(await salvage(log, { snapshot: later })).toEqual([7, 7, 2]);
  });

  test('includes votes from before a renewal, which a quorum may have counted', async () => {
    const directory = await createClosedLog([...votes(1, 5), decidedThroughRecord(3)]);
    const { log } = await openAndRecover(directory);
    await log.changeStoreId();
    await append(log, [{ kind: 'start', count: 2, nonce: 7 }]);
    await log.close();
    expect(await openSurvivorLog(directory)).toMatchObject({ knownThrough: 3, decidedThrough: 5 });
  });
});
