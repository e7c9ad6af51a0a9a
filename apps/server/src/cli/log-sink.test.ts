/** Tests that a blocked or failing log destination costs only lines, and that they are counted. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LogSink, queuedLogBytesMax } from './log-sink.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** The destination takes `room` bytes. Then it blocks, or fails if `fails` is set. */
function createFixture() {
  const destination = { room: 0, fails: false, failsOnce: false, text: '' };
  const write = (line: Uint8Array, offset: number): number => {
    if (destination.failsOnce) {
      destination.failsOnce = false;
      throw new Error('EIO');
    }
    if (destination.room === 0 && destination.fails) throw new Error('ENOSPC');
    const taken = line.subarray(offset, offset + destination.room);
    destination.room -= taken.length;
    destination.text += Buffer.from(taken).toString();
    return taken.length;
  };
  const formatNotice = (count: number): string => `dropped ${count}`;
  return { destination, sink: new LogSink({ destination: () => ({ write }), formatNotice }) };
}

test('keeps a bounded number of lines for a blocked destination, and reports the others', () => {
  const { destination, sink } = createFixture();
  const line = 'x'.repeat(1_023);
  const kept = queuedLogBytesMax / 1_024;
  destination.room = 10;
  for (let i = 0; i < kept + 7; i += 1) sink.write(line);
  expect(sink.droppedLines).toBe(7);
  destination.room = Infinity;
  vi.advanceTimersByTime(1_000);
  expect(destination.text === `${line}\n`.repeat(kept).concat('dropped 7\n')).toBe(true);
  expect(vi.getTimerCount()).toBe(0);
});

test('counts the lines that a failing destination loses, and resumes on a new line', () => {
  const { destination, sink } = createFixture();
  Object.assign(destination, { room: 3, fails: true });
  sink.write('first');
  sink.write('second');
  vi.advanceTimersByTime(5_000);
  expect(sink.droppedLines).toBe(2);
  destination.room = Infinity;
  vi.advanceTimersByTime(1_000);
  sink.write('third');
  expect(destination.text).toBe('fir\ndropped 2\nthird\n');
});

test('starts a new line after a torn line, even if the next line was already queued', () => {
  const { destination, sink } = createFixture();
  destination.room = 3;
  sink.write('first');
  sink.write('second');
  Object.assign(destination, { room: Infinity, failsOnce: true });
  vi.advanceTimersByTime(1_000);
  expect(destination.text).toBe('fir\nsecond\ndropped 1\n');
});
