/** Tests the seqlock and the non-blocking lock of the shared status. */
import { expect, test } from 'vitest';
import {
  SharedStatusReader,
  allocateSharedStatus,
  SharedStatusWriter,
  type StatusUpdate,
} from './shared-status.ts';

const lockWord = 5;
const update = (resetCount: number): StatusUpdate =>
  ({ resetCount, status: { state: 'leader' } }) as StatusUpdate;

function createFixture() {
  const memory = allocateSharedStatus(3);
  return { memory, reader: new SharedStatusReader(memory), writer: new SharedStatusWriter(memory) };
}

test('reads the latest leader info, including the largest possible ballot', () => {
  const { reader, writer } = createFixture();
  expect(reader.readLeaderInfo()).toEqual({ ballot: undefined, isBlockedByFullLog: false });
  const ballot = { configuration: 2 ** 32 - 1, round: 2 ** 32 - 1, proposer: 65_535 };
  writer.writeLeaderInfo({
    ballot: { configuration: 1, round: 1, proposer: 1 },
    isBlockedByFullLog: false,
  });
  writer.writeLeaderInfo({ ballot, isBlockedByFullLog: true });
  expect(reader.readLeaderInfo()).toEqual({ ballot, isBlockedByFullLog: true });
  writer.writeLeaderInfo({ ballot: undefined, isBlockedByFullLog: false });
  expect(reader.readLeaderInfo()).toEqual({ ballot: undefined, isBlockedByFullLog: false });
});

test('ignores leader info that is only partly written', () => {
  const { memory, reader, writer } = createFixture();
  writer.writeLeaderInfo({
    ballot: { configuration: 1, round: 1, proposer: 1 },
    isBlockedByFullLog: false,
  });
  const seen = reader.readLeaderInfo();
  const words = new Int32Array(memory);
  words[0] = (words[0] ?? 0) + 1;
  words[3] = 9;
  expect(reader.readLeaderInfo()).toEqual(seen);
  words[0] = (words[0] ?? 0) + 1;
  expect(reader.readLeaderInfo().ballot?.round).toBe(9);
});

test('holds the status of 31 members with the longest addresses, their health and a cookie', () => {
  const memory = allocateSharedStatus(31);
  const text = (seed: string, length: number): string => seed.padEnd(length, '€');
  const activity = { slot: 2 ** 52, ageMs: 2 ** 40 };
  const members = Array.from({ length: 31 }, (_, id) => ({
    id,
    addresses: Object.fromEntries(
      Array.from({ length: 16 }, (_, i) => [text(`${i}`, 512), text(`${id}`, 1_024)]),
    ),
    lastError: text('', 1_000),
    health: {
      connectionFailures: 2 ** 40,
      lastFailureAgeMs: 2 ** 40,
      queuedBytes: 2 ** 32,
      slotsOutstanding: 2 ** 32,
      lastSend: { ...activity },
      lastVote: { ...activity },
      executedThrough: 2 ** 52,
      votePayload: `${2n ** 64n - 1n}`,
    },
  }));
  const large = { status: { leaderCookie: text('', 1_024), members } } as unknown as StatusUpdate;
  expect(new SharedStatusWriter(memory).tryWriteStatus(large)).toBe(true);
  expect(new SharedStatusReader(memory).readStatus()).toEqual(large);
});

test('never blocks on the lock: a write fails and a read returns the last status', () => {
  const { memory, reader, writer } = createFixture();
  expect(reader.readStatus()).toBeUndefined();
  writer.tryWriteStatus(update(1));
  expect(reader.readStatus()).toEqual(update(1));
  const words = new Int32Array(memory);
  words[lockWord] = 1;
  expect(writer.tryWriteStatus(update(2))).toBe(false);
  expect(reader.readStatus()).toEqual(update(1));
  words[lockWord] = 0;
  expect(writer.tryWriteStatus(update(2))).toBe(true);
  expect(reader.readStatus()).toEqual(update(2));
});
