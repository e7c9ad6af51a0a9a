import { type LogRecord, type Membership, type Slot, sealStop } from '@rsl/core/protocol';
import { describe, expect, test } from 'vitest';
import { survivingLog } from '../../src/inspect/index.ts';
import { openAndRecover, append, decidedRecord, range, vote } from '../fixture.ts';
import { createClosedLog, fingerprintDirectory } from './fixture.ts';

const through = (slot: Slot): LogRecord => ({ kind: 'decided-through', slot });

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

const stop = sealStop({ members: [member], nextLeader: 1, cookie: undefined });

/** A vote in that configuration. */
function voteIn(number: number, slot: Slot, value?: typeof stop): LogRecord {
  const record = vote(slot);
  if (record.kind !== 'vote') throw new Error('a vote is a vote');
  const ballot = { ...record.vote.ballot, configuration: number };
  return { ...record, vote: { ballot, value: value ?? record.vote.value } };
}

const votes = (from: Slot, to: Slot): LogRecord[] => range(from, to).map((slot) => vote(slot));

/** Known, taken in, and left out. */
async function countedIn(
  records: readonly LogRecord[],
  given?: Parameters<typeof survivingLog>[1],
): Promise<readonly number[]> {
  const { decidedThrough, knownThrough, omittedSlots } = await survivingLog(
    await createClosedLog(records),
    given,
  );
  return [knownThrough, decidedThrough, omittedSlots];
}

describe('the log of a survivor', () => {
  test('has its newest vote of each slot behind what is known to be decided', async () => {
    const late = vote(6, 9);
    const directory = await createClosedLog([...votes(1, 6), through(4)], [late]);
    const before = fingerprintDirectory(directory);
    const log = await survivingLog(directory);
    expect(log).toMatchObject({ knownThrough: 4, decidedThrough: 6, omittedSlots: 0 });
    const sums: number[] = [];
    await log.read(5, 6, (_, { checksum }) => void sums.push(checksum));
    const given = [vote(5), late].map((each) => (each.kind === 'vote' ? each.vote.value : stop));
    expect(sums).toEqual(given.map(({ checksum }) => checksum));
    expect(fingerprintDirectory(directory)).toEqual(before);
  });

  test('ends before the first slot that has nothing: what follows may rest on it', async () => {
    expect(await countedIn([...votes(1, 5), through(3), ...votes(7, 9)])).toEqual([3, 5, 3]);
    expect(await countedIn([...votes(1, 3), through(3)])).toEqual([3, 3, 0]);
  });

  test('goes over what was learned out of order', async () => {
    expect(await countedIn([...votes(1, 3), through(2), decidedRecord(4), vote(5)])).toEqual([
      2, 5, 0,
    ]);
  });

  test('ends with a stop: whatever was voted for behind it is void', async () => {
    const ended = [vote(1), voteIn(1, 2, stop), vote(3), vote(4)];
    expect(await countedIn(ended)).toEqual([0, 2, 2]);
    const { value } = (ended[1] as LogRecord & { kind: 'vote' }).vote;
    const learned = [vote(1), vote(3), { kind: 'decided', slot: 2, value }] as const;
    expect(await countedIn(learned)).toEqual([0, 2, 1]);
  });

  test('goes on behind a stop with the votes of the next configuration only', async () => {
    const ended = [vote(1), voteIn(1, 2, stop), vote(3), vote(4), configuration(2, 3)];
    expect(await countedIn([...ended, voteIn(2, 3)])).toEqual([0, 3, 1]);
    expect(await countedIn([...ended, through(2)])).toEqual([2, 2, 2]);
  });

  test('keeps to what was learned, whatever was voted for later', async () => {
    const begun = [vote(1), voteIn(1, 2, stop), configuration(2, 3)];
    expect(await countedIn([...begun, decidedRecord(3), vote(3)])).toEqual([0, 3, 0]);
  });

  test('begins behind a snapshot that the log does not reach', async () => {
    const log = [...votes(1, 3), through(3), ...votes(8, 9)];
    const snapshot = { slot: 7, membership: membership(1, 1) };
    expect(await countedIn(log, { snapshot })).toEqual([7, 9, 0]);
    const cut = await survivingLog(await createClosedLog(log), { snapshot });
    await expect(cut.read(3, 9, () => {})).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
    // It went on in a later configuration, of which the log has not heard.
    const later = { slot: 7, membership: membership(2, 6) };
    expect(await countedIn(log, { snapshot: later })).toEqual([7, 7, 2]);
  });

  test('counts votes that it cast under a former name: others may have counted them', async () => {
    const directory = await createClosedLog([...votes(1, 5), through(3)]);
    const { log } = await openAndRecover(directory);
    await log.renew();
    await append(log, [{ kind: 'start', count: 2, nonce: 7 }]);
    await log.close();
    expect(await survivingLog(directory)).toMatchObject({ knownThrough: 3, decidedThrough: 5 });
  });
});
