import { expect, test } from 'vitest';
import { expectedResultOf, ChecksumStateMachine } from '../checksum-state-machine.ts';
import { RandomCommands } from './random-commands.ts';
import { LatencyHistogram } from './latency-histogram.ts';

test('each command has a result of its own', () => {
  const commands = new RandomCommands(64);
  const { commands: taken, from } = commands.take(100);
  const answers = taken.map((bytes) => {
    const answer = Buffer.alloc(4);
    answer.writeUInt32LE(expectedResultOf(Buffer.from(bytes).readUInt32LE(0)));
    return new Uint8Array(answer);
  });
  expect(new Set(answers.map(String)).size).toBe(100);
  expect(answers.every((answer, i) => commands.isExpectedResult(from + i, answer))).toBe(true);
  expect(commands.isExpectedResult(from, answers[1] as Uint8Array)).toBe(false);
  expect(commands.isExpectedResult(from, new Uint8Array(0))).toBe(false);
});

test('commands come round again, and none is left out', () => {
  const commands = new RandomCommands(8);
  let seen = 0;
  for (; seen < 16_384; ) {
    const { commands: taken, from } = commands.take(1_000);
    expect(from).toBe(seen);
    seen += taken.length;
  }
  expect(commands.take(1).from).toBe(0);
});

test('large commands are fewer, and still more than may be on their way', () => {
  const { commands } = new RandomCommands(1_048_576).take(1_000);
  expect(commands).toHaveLength(64);
}, 30_000);

test('latencies of several processes are those of all their commands', () => {
  const [quick, slow] = [new LatencyHistogram(), new LatencyHistogram()];
  quick.record(0.1, 98);
  slow.record(5);
  slow.record(70_000);
  const all = LatencyHistogram.merge([quick.encoded, slow.encoded]);
  expect(all.count).toBe(100);
  expect(all.percentile(50)).toBe(100);
  expect(all.percentile(99)).toBeGreaterThanOrEqual(5_000);
  expect(all.percentile(99)).toBeLessThan(5_010);
  // As long as the scale is: it never looks better than that.
  expect(all.max).toBeGreaterThanOrEqual(59_900_000);
});

test('the state depends on every command, and on their order', async () => {
  const stateAfter = (words: readonly number[]): Buffer => {
    const tally = new ChecksumStateMachine();
    const bytes = new Uint8Array(new Uint32Array(words).buffer);
    const places = { start: (i: number) => 4 * i, end: (i: number) => 4 * i + 4 };
    const moment = { slot: 1, timeMs: 0, live: true, session: () => undefined };
    const batch = { ...moment, ...places, bytes, count: words.length };
    tally.execute(batch, { isWanted: () => true, push: () => {} });
    return Buffer.concat(tally.save());
  };
  expect(stateAfter([1, 2]).equals(stateAfter([2, 1]))).toBe(false);
  expect(stateAfter([1, 2]).equals(stateAfter([1, 2]))).toBe(true);
});
