/** Tests the generated commands, the latency histogram and the checksum state machine. */
import { expect, test } from 'vitest';
import { ChecksumStateMachine, expectedResultOf } from '../../../src/checksum-state-machine.ts';
import { LatencyHistogram } from '../../../src/load/latency-histogram.ts';
import { RandomCommands } from '../../../src/load/random-commands.ts';

test('each command has a distinct expected result', () => {
  const commands = new RandomCommands(64);
  const { commands: taken, from } = commands.nextBatch(100);
  const results = taken.map((bytes) => {
    const result = Buffer.alloc(4);
    result.writeUInt32LE(expectedResultOf(Buffer.from(bytes).readUInt32LE(0)));
    return new Uint8Array(result);
  });
  expect(new Set(results.map(String)).size).toBe(100);
  expect(results.every((result, i) => commands.isExpectedResult(from + i, result))).toBe(true);
  expect(commands.isExpectedResult(from, results[1] as Uint8Array)).toBe(false);
  expect(commands.isExpectedResult(from, new Uint8Array(0))).toBe(false);
});

test('cycles through all commands without skipping any', () => {
  const commands = new RandomCommands(8);
  let count = 0;
  for (; count < 16_384;) {
    const { commands: taken, from } = commands.nextBatch(1_000);
    expect(from).toBe(count);
    count += taken.length;
  }
  expect(commands.nextBatch(1).from).toBe(0);
});

test('generates fewer large commands, but more than can be in flight', () => {
  const { commands } = new RandomCommands(1_048_576).nextBatch(1_000);
  expect(commands).toHaveLength(64);
}, 30_000);

test('a merged histogram covers the commands of all processes', () => {
  const [fast, slow] = [new LatencyHistogram(), new LatencyHistogram()];
  fast.record(0.1, 98);
  slow.record(5);
  slow.record(70_000);
  const merged = LatencyHistogram.merge([fast.encoded, slow.encoded]);
  expect(merged.count).toBe(100);
  expect(merged.percentileUs(50)).toBe(100);
  expect(merged.percentileUs(99)).toBeGreaterThanOrEqual(5_000);
  expect(merged.percentileUs(99)).toBeLessThan(5_010);
  // A latency beyond the range is recorded as the maximum, not dropped.
  expect(merged.maxUs).toBeGreaterThanOrEqual(59_900_000);
});

test('the state depends on every command and on their order', async () => {
  const stateAfter = (commandIds: readonly number[]): Buffer => {
    const machine = new ChecksumStateMachine();
    const bytes = new Uint8Array(new Uint32Array(commandIds).buffer);
    const offsets = { start: (i: number) => 4 * i, end: (i: number) => 4 * i + 4 };
    const slotContext = { slot: 1, timeMs: 0, version: 1, live: true, session: () => undefined };
    const batch = {
      ...slotContext,
      ...offsets,
      bytes,
      count: commandIds.length,
      memoryBytesMax: 2 ** 30,
      requestSnapshot: () => {},
    };
    machine.execute(batch, { isWanted: () => true, push: () => {}, recordError: () => {} });
    return Buffer.concat(machine.save());
  };
  expect(stateAfter([1, 2]).equals(stateAfter([2, 1]))).toBe(false);
  expect(stateAfter([1, 2]).equals(stateAfter([1, 2]))).toBe(true);
});
