import { expect, test } from 'vitest';
import {
  SharedStatusReader,
  allocateSharedStatus,
  SharedStatusWriter,
  type StatusUpdate,
} from './shared-status.ts';

const lockWord = 5;
const notice = (resetCount: number): StatusUpdate =>
  ({ resetCount, status: { state: 'leader' } }) as StatusUpdate;

function stage() {
  const memory = allocateSharedStatus(3);
  return { memory, reader: new SharedStatusReader(memory), writer: new SharedStatusWriter(memory) };
}

test('the newest outlook is seen, with every ballot there may be', () => {
  const { reader, writer } = stage();
  expect(reader.readLeaderInfo()).toEqual({ ballot: undefined, refusesCommands: false });
  const ballot = { configuration: 2 ** 32 - 1, round: 2 ** 32 - 1, proposer: 65_535 };
  writer.writeLeaderInfo({
    ballot: { configuration: 1, round: 1, proposer: 1 },
    refusesCommands: false,
  });
  writer.writeLeaderInfo({ ballot, refusesCommands: true });
  expect(reader.readLeaderInfo()).toEqual({ ballot, refusesCommands: true });
  writer.writeLeaderInfo({ ballot: undefined, refusesCommands: false });
  expect(reader.readLeaderInfo()).toEqual({ ballot: undefined, refusesCommands: false });
});

test('an outlook that is being written is not taken for a whole one', () => {
  const { memory, reader, writer } = stage();
  writer.writeLeaderInfo({
    ballot: { configuration: 1, round: 1, proposer: 1 },
    refusesCommands: false,
  });
  const seen = reader.readLeaderInfo();
  const words = new Int32Array(memory);
  words[0] = (words[0] ?? 0) + 1;
  words[3] = 9;
  expect(reader.readLeaderInfo()).toEqual(seen);
  words[0] = (words[0] ?? 0) + 1;
  expect(reader.readLeaderInfo().ballot?.round).toBe(9);
});

test('nobody waits for the other: the writer tries again, the reader has the last one', () => {
  const { memory, reader, writer } = stage();
  expect(reader.readStatus()).toBeUndefined();
  writer.tryWriteStatus(notice(1));
  expect(reader.readStatus()).toEqual(notice(1));
  const words = new Int32Array(memory);
  words[lockWord] = 1;
  expect(writer.tryWriteStatus(notice(2))).toBe(false);
  expect(reader.readStatus()).toEqual(notice(1));
  words[lockWord] = 0;
  expect(writer.tryWriteStatus(notice(2))).toBe(true);
  expect(reader.readStatus()).toEqual(notice(2));
});
